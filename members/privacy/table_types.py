"""The classes that describe a table for the data download and the erasure, and the filters that find a user's rows."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from allauth.account.models import EmailAddress
from django.apps import apps
from django.contrib.contenttypes.models import ContentType
from django.db.models import Q, QuerySet
from django.db.models.functions import Lower

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.text.cleaning import unaccented_lower_words
from members.models import Member, User
from members.people.email_addresses import answers_by_old_address

# Common values of `PersonalDataTable.stays`.
BY_NUMBER = "The rows refer to the account by its primary key, which identifies nobody once the account is erased."
RECORD = "The cluster must be able to show who decided. The name is erased with the account."


@dataclass(frozen=True)
class DownloadTable:
    """The rows and columns of one table in the data download of a user or a member.

    - `key` names the table in the JSON file and must never change.
    - `model` is the model's label, and `title` is the heading in the PDF.
    - `fields` lists the columns, separated by spaces. Each is a field, a lookup path or a key of `worked_out`.
    - `of` selects the rows. It lists the fields that may refer to the user or member, separated by spaces. It can also
      be a function that takes the user or member and returns a Q object.
    - `worked_out` contains the expressions of computed columns.
    """

    key: str
    model: str
    title: LazyText
    fields: str
    of: str | Callable[[Any], Q] = "member"
    worked_out: Mapping[str, Any] = field(default_factory=dict)

    def rows(self, whose: User | Member) -> QuerySet:
        if callable(self.of):
            condition = self.of(whose)
        else:
            condition = Q()
            for name in self.of.split():
                condition |= Q(**{name: whose.pk})
        return apps.get_model(self.model)._base_manager.filter(condition).order_by("pk")


@dataclass(frozen=True)
class PersonalDataTable(DownloadTable):
    """A table with personal data, and what happens to its rows when the user is erased.

    By default the rows are deleted. If `erase` is given, it is called instead. If `stays` is given, the rows are left
    unchanged, and its text documents why. `effects` returns sentences for the preview of an erasure.
    """

    of: str | Callable[[User], Q] = "user"
    erase: Callable[[User], object] | None = None
    stays: str = ""
    effects: Callable[[User], list[str]] | None = None

    def erase_user_data(self, user: User) -> None:
        """Erase the user's personal data from this table.

        If the table has an `erase` function, call it. Otherwise delete the user's rows, unless `stays` gives a reason
        for keeping them.
        """
        if self.erase:
            self.erase(user)
        elif not self.stays:
            self.rows(user).order_by().delete()


def user_email_addresses(user: User) -> set[str]:
    """Return the user's primary and verified email addresses, in lower case.

    An additional address that was never verified may belong to a stranger, whose emails must not be shown or erased.
    The same holds for one that the user has left to colleagues.
    """
    confirmed = EmailAddress.objects.filter(user=user, verified=True).values_list(Lower("email"), flat=True)
    is_shared = answers_by_old_address(user)
    return {user.email.lower(), *(address for address in confirmed if not is_shared.get(address))}


def make_user_email_filter(name: str) -> Callable[[User], Q]:
    """Return a function that builds a filter for rows whose field `name` is one of a user's email addresses."""

    def condition_for(user: User) -> Q:
        condition = Q()
        for address in sorted(user_email_addresses(user)):
            condition |= Q(**{f"{name}__iexact": address})
        return condition

    return condition_for


def records_about_user_q(user: User) -> Q:
    """Return a filter for the notes, tasks or admin log entries whose subject is the user."""
    return Q(content_type=ContentType.objects.get_for_model(User), object_id=user.pk)


def invitations_to_user_q(user: User) -> Q:
    return make_user_email_filter("email")(user) | Q(accepted_by=user)


def user_is_public_contact_q(user: User) -> Q:
    """Return a filter for the members whose public contact person is the user.

    That field is free text, so it must contain the user's whole name. To spare namesakes, the user must also have
    represented the member at some time, or the member must have one of the user's email addresses.
    """
    name = set(unaccented_lower_words(user.get_full_name()))
    if not name:
        return Q(pk__in=[])
    represented = apps.get_model("members.RepresentativeEvent").objects.filter(user=user).values("member")
    by_role = Q(pk__in=represented) | Q(merged__in=represented)
    by_address = make_user_email_filter("contact_email")(user) | make_user_email_filter("email")(user)
    contacts = Member.objects.filter(by_role | by_address).values_list("pk", "public_contact")
    return Q(pk__in=[pk for pk, contact in contacts if name.issubset(unaccented_lower_words(contact))])
