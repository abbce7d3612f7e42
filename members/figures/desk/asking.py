"""The step that asks members for a year's figures, and later reminds those who have not answered."""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import cached_property

from django.db.models import Max
from django.http import QueryDict
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.desk.steps import Preview, Step
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import BadAddress
from cluster_portal.mail.outbox import (
    Letter,
    MailPreview,
    Recipient,
    batching_emails,
    deduplicate_recipients,
    queue_mails,
)
from members.figures.years import figures_by_member, table_url
from members.models import Member, Representative, User, YearlyFigures
from members.people.contact_persons import (
    Contacts,
    classify_contacts,
    describe_invitation_terms,
    fingerprint_contacts,
    render_example_invitations,
    send_invitations,
)
from members.people.emails import organisation_topic, roles_at, users_as_recipients


@dataclass
class MissingFigures:
    """The figures that a year's members have not given yet, sorted by whether the member can be emailed now."""

    to_email: list[tuple[YearlyFigures, list[Recipient]]] = field(default_factory=list)
    emailed_today: list[YearlyFigures] = field(default_factory=list)
    without_representative: list[YearlyFigures] = field(default_factory=list)
    # These are the contact persons of the members in `without_representative`.
    contacts: Contacts = field(default_factory=Contacts)
    refusing_emails: list[YearlyFigures] = field(default_factory=list)
    not_active: list[YearlyFigures] = field(default_factory=list)

    @property
    def reached_count(self) -> int:
        """Return how many members are emailed, through their main representatives or their contact person."""
        return len(self.to_email) + len(self.contacts.invitable)

    @property
    def unreachable_groups(self) -> list[tuple[str, list[Member]]]:
        """Return each group that cannot be emailed, after a sentence that says why and what to do."""
        groups = [
            (
                _("Emails to the main representative do not arrive. Correct the address, or ask by phone:"),
                self.refusing_emails,
            ),
            (
                _("The membership is suspended or has ended. If you know the figures, type them yourself:"),
                self.not_active,
            ),
        ]
        others = [(advice, [figures.member for figures in rows]) for advice, rows in groups if rows]
        return [*self.contacts.unreachable_groups, *others]


def classify_missing_figures(rows: list[YearlyFigures]) -> MissingFigures:
    """Sort the figures that have no answer. A member gets at most one email a day about them."""
    owners: dict[int, list[User]] = defaultdict(list)
    roles = Representative.objects.filter(role=Representative.Role.OWNER, user__is_active=True)
    for role in roles.select_related("user").order_by("pk"):
        owners[role.member_id].append(role.user)
    bad_addresses = set(BadAddress.objects.values_list("address", flat=True))

    found = MissingFigures()
    for figures in rows:
        if figures.answered_at:
            continue
        reachable = [owner for owner in owners[figures.member_id] if owner.email.lower() not in bad_addresses]
        if figures.member.status != Member.Status.ACTIVE:
            found.not_active.append(figures)
        elif not owners[figures.member_id]:
            found.without_representative.append(figures)
        elif not reachable:
            found.refusing_emails.append(figures)
        elif _was_asked_today(figures):
            found.emailed_today.append(figures)
        else:
            found.to_email.append((figures, users_as_recipients(reachable)))
    if found.without_representative:
        _add_contacts(found)
    return found


def _add_contacts(found: MissingFigures) -> None:
    """Find who can be asked where a member has no main representative. A corrected address need not wait a day."""
    by_member = {figures.member_id: figures for figures in found.without_representative}
    contacts = classify_contacts(Member.objects.filter(pk__in=by_member))
    found.contacts.left_out = contacts.left_out
    for contact in contacts.invitable:
        figures = by_member[contact.member.pk]
        if _was_asked_today(figures) and contact.was_invited_today:
            found.emailed_today.append(figures)
        else:
            found.contacts.invitable.append(contact)


def _was_asked_today(figures: YearlyFigures) -> bool:
    return figures.asked_at is not None and timezone.localdate(figures.asked_at) == timezone.localdate()


def _next_email_template(figures: YearlyFigures) -> str:
    if figures.asked_at:
        return "members/emails/figures_reminder"
    return "members/emails/figures_asked"


def _queue_request_or_reminder(
    figures: YearlyFigures, recipients: list[Recipient], put: Callable[..., None] = queue_mails
) -> None:
    """Queue the request or the reminder. Pass a `MailPreview` as `put` to render it without queuing it."""
    put(
        key=f"{organisation_topic(figures.member)}:figures:{figures.year}:{timezone.localdate()}",
        recipients=recipients,
        template=_next_email_template(figures),
        context={"member": figures.member, "year": figures.year},
        topic=organisation_topic(figures.member),
        roles=roles_at(figures.member, "owner"),
    )


class AskForFigures(Step[Identity]):
    """The step that emails the main representatives of each member that has not given the year's figures.

    Where there is none, it invites the contact person. For a submitted form, the caller must lock the tables of members
    and roles first.
    """

    title = gettext_lazy("Ask for yearly figures")
    button = gettext_lazy("Send the emails")
    template = "admin/members/figures/ask.html"

    def __init__(self, data: QueryDict | None, year: int) -> None:
        self.year = year
        super().__init__(data, record=identity())

    @cached_property
    def missing_figures(self) -> MissingFigures:
        return classify_missing_figures(figures_by_member(self.year))

    def state(self) -> str:
        """Return the year, the time of its last emails and who is invited. A new answer only spares an email."""
        last = YearlyFigures.objects.filter(year=self.year).aggregate(at=Max("asked_at"))["at"]
        return f"{self.year} {last} {fingerprint_contacts(self.missing_figures.contacts.invitable)}"

    def obstacles(self) -> list[str]:
        if self.missing_figures.reached_count:
            return []
        if self.missing_figures.emailed_today:
            return [_("The emails have been sent today. You can send a reminder from tomorrow.")]
        if self.missing_figures.unreachable_groups:
            return [_("None of the members that have not answered can be emailed.")]
        return [_("No member’s answer is missing.")]

    def preview(self) -> Preview:
        """Say how many members are asked and how many are reminded, and show the emails."""
        reminded = len([figures for figures, _recipients in self.missing_figures.to_email if figures.asked_at])
        contacts = self.missing_figures.contacts.invitable
        reminded += len([figures for figures in self._figures_of_invited() if figures.asked_at])
        asked = self.missing_figures.reached_count - reminded
        sentences = []
        if asked:
            message = ngettext(
                "%(count)d member is asked for its figures.", "%(count)d members are asked for their figures.", asked
            )
            sentences.append(message % {"count": asked})
        if reminded:
            message = ngettext(
                "%(count)d member that has not answered is reminded.",
                "%(count)d members that have not answered are reminded.",
                reminded,
            )
            sentences.append(message % {"count": reminded})
        if self.missing_figures.to_email:
            sentences.append(_("The email goes to main representatives."))
        if contacts:
            message = ngettext(
                "%(count)d of these members has no main representative. Its contact person is invited to be one.",
                "%(count)d of these members have no main representative. Each contact person is invited to be one.",
                len(contacts),
            )
            sentences.append(message % {"count": len(contacts)})
            sentences.append(describe_invitation_terms(self.user))
        if self.missing_figures.emailed_today:
            sentences.append(_("Those who have been emailed today get no second email."))
        if self.missing_figures.reached_count > 1:
            sentences.append(_("Each member gets its own email, like the example below."))
        invitations = render_example_invitations(contacts, self.user, year=self.year)
        return Preview(sentences, letters=[*self._render_example_emails(), *invitations])

    def _figures_of_invited(self) -> list[YearlyFigures]:
        """Return the missing figures of the members whose contact person is invited."""
        invited_pks = {contact.member.pk for contact in self.missing_figures.contacts.invitable}
        return [figures for figures in self.missing_figures.without_representative if figures.member_id in invited_pks]

    def _render_example_emails(self) -> list[Letter]:
        """Return one example of each kind of email in each language, addressed to everybody who gets one like it."""
        groups: dict[tuple[str, str], list[tuple[YearlyFigures, Recipient]]] = defaultdict(list)
        for figures, recipients in self.missing_figures.to_email:
            for recipient in recipients:
                groups[_next_email_template(figures), recipient.language].append((figures, recipient))
        letters = []
        for group in groups.values():
            figures, first = group[0]
            example = MailPreview()
            _queue_request_or_reminder(figures, [first], put=example)
            everybody = deduplicate_recipients(recipient for _figures, recipient in group)
            letters += [replace(letter, recipients=everybody) for letter in example.letters]
        return letters

    def take(self, by: User) -> str:
        """Queue the emails, and open the form to the members that could not be emailed as well."""
        asked = self._figures_of_invited()
        with batching_emails():
            for figures, recipients in self.missing_figures.to_email:
                _queue_request_or_reminder(figures, recipients)
                asked.append(figures)
        send_invitations(self.missing_figures.contacts.invitable, by, year=self.year)
        now = timezone.now()
        for figures in asked:
            figures.asked_at = now
        YearlyFigures.objects.bulk_create(
            asked, update_conflicts=True, unique_fields=["member", "year"], update_fields=["asked_at"]
        )
        # The coordinator may reach these members in another way, and they must then find the request.
        unreached = [*self.missing_figures.without_representative, *self.missing_figures.refusing_emails]
        YearlyFigures.objects.bulk_create(figures for figures in unreached if figures.pk is None)
        YearlyFigures.objects.filter(pk__in=[figures.pk for figures in unreached]).update(is_unasked=False)
        count = self.missing_figures.reached_count
        message = ngettext(
            "The email is on its way to %(count)d member.", "The email is on its way to %(count)d members.", count
        )
        return message % {"count": count}

    def back_url(self) -> str:
        return table_url(self.year)
