"""A person whom staff name by an email address, and who may have no account yet."""

from dataclasses import dataclass

from allauth.account.models import EmailAddress
from django.conf import settings
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import clean_email_address, clean_line
from members.models import Member, MemberInvitation, Representative, User
from members.people.email_addresses import delete_unverified_address, users_with_address


def split_job_title(text: str) -> tuple[str, str]:
    """Split "Rūta Žukienė, direktorė" into the name and the job title. "Žukienė, Rūta" is only a name.

    Capitalised words after the comma may be a person's name, so such a text is not split either.
    """
    name, _comma, title = (part.strip() for part in text.partition(","))
    may_be_person = " " in title and title.istitle()
    if (" " in name and not may_be_person) or title[:1].islower():
        return name, title
    return text, ""


@dataclass(frozen=True)
class EnteredPerson:
    """The details that staff have entered, with the account that has the address, if there is one."""

    email: str
    name: str = ""
    phone: str = ""
    account: User | None = None

    def __str__(self) -> str:
        if self.name and self.email:
            return f"{self.name} ({self.email})"
        return self.name or self.email or self.phone

    @classmethod
    def find(cls, email: str, name: str = "", phone: str = "") -> EnteredPerson:
        """Look up the address. An account supplies its primary address, and its name if none was entered.

        Raises ValidationError if the account is closed.
        """
        email = clean_email_address(email).lower()
        name = clean_line(name)
        account = users_with_address(email).first()
        if account is None:
            return cls(email, name, phone)
        if not account.is_active:
            raise ValidationError(_("The account of %(email)s is closed. Enter another address.") % {"email": email})
        return cls(account.email, name or account.get_full_name(), phone, account)

    def validate_as_voter(self, founder: Member) -> None:
        """Raise ValidationError if the person cannot become a voter of this founder."""
        appointment = MemberInvitation(organisation=founder, role=Representative.Role.VOTER)
        if self.account and (obstacle := appointment.obstacle(self.account)):
            raise ValidationError(obstacle)

    def get_or_create_account(self, language: str = settings.LANGUAGE_CODE) -> User:
        """Return the existing account unchanged, or create one that has this language and no password."""
        if self.account:
            return self.account
        name, job_title = split_job_title(self.name)
        first_name, _space, last_name = name.partition(" ")
        delete_unverified_address(self.email)
        account = User.objects.create_user(
            self.email,
            first_name=first_name,
            last_name=last_name,
            job_title=job_title[: User._meta.get_field("job_title").max_length],
            phone=self.phone,
            language=language,
        )
        EmailAddress.objects.create(user=account, email=account.email, primary=True)
        return account
