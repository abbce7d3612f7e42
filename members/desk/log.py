"""The entries about members and people in the desk's log.

Each `Trail` names a table and a function that describes one of its rows. That function also receives the row's previous
revision, and returns a sentence and a list of changed fields.
"""

from collections.abc import Callable
from operator import attrgetter, methodcaller
from typing import Any

from django.db.models import Model, Q
from django.utils.text import capfirst
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.history import KNOWN
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.log.trails import Trail, Words, describe_history_row, history_table_trail
from members.models import (
    AccessRequest,
    Area,
    Certificate,
    Departure,
    Invitation,
    LogIn,
    Member,
    MemberAccessRequest,
    MemberAreaEvent,
    MemberInvitation,
    MemberPhotoEvent,
    MembershipStep,
    RecordChange,
    RepresentativeEvent,
    Tag,
    Transfer,
    User,
    YearlyConfirmation,
)
from members.organisation.history import PHOTO_SENTENCES
from members.vocabulary.loading import BY_LOADING

Describer = Callable[[Any, Any], Words]


def _make_message_describer(message: LazyText, **placeholders: Callable[[Any], object]) -> Describer:
    """Return a function that turns a database row into audit log text by filling in `message`.

    Each keyword argument is a function that computes the placeholder of that name from the row.
    """

    def describe(row: Model, before: Model | None) -> Words:
        """Return the message filled in from the row, and an empty list of changed fields."""
        values = {name: get_value(row) for name, get_value in placeholders.items()}
        return message % values, []

    return describe


def _define_action_trail(
    action: str, table: type[Model], about: dict[type[Model], str], describe: Describer, only: Q | None = None
) -> Trail:
    """Return a `Trail`, the definition of how the audit log shows one action on the rows of `table`.

    For the action "revoked", for example, the time is read from the field `revoked_at` and the user from `revoked_by`.
    Rows without that time are left out, as are those that do not match `only`. `about` maps each model that a row
    concerns to the foreign key that points to it. `describe` turns a row into text.
    """
    has_happened = ~Q(**{f"{action}_at": None})
    return Trail(table, about, describe, at=f"{action}_at", by=f"{action}_by", only=has_happened & (only or Q()))


def describe_area_change(row: MemberAreaEvent, before: None) -> Words:
    """Return (audit log sentence, []) for an area of activity that was added to a member or removed from it."""
    if row.pgh_label == "insert":
        message = _("Interest in the cluster added: %(area)s")
    else:
        message = _("Interest in the cluster removed: %(area)s")
    return message % {"area": row.area}, []


def describe_photo_change(row: MemberPhotoEvent, before: None) -> Words:
    """Return (audit log sentence, []) for a member's photograph that was added, changed or removed."""
    return str(PHOTO_SENTENCES[row.pgh_label]), []


def describe_role_change(row: RepresentativeEvent, before: RepresentativeEvent | None) -> Words:
    """Return (audit log text, changed fields) for a representative's role that was given, changed or removed.

    Only a role that moved, as in a merge, has changed fields. `before` is the previous history row.
    The text uses the person's current name, because history tables do not store people's names.
    """
    values = {"person": row.user, "role": row.get_role_display()}
    if row.pgh_label == "delete":
        return _("No longer represented by %(person)s (%(role)s)") % values, []
    if row.pgh_label == "insert":
        return _("Represented by %(person)s (%(role)s)") % values, []
    if before and before.role != row.role:
        values["old"] = before.get_role_display()
        return _("Role changed (%(person)s): %(old)s → %(role)s") % values, []
    _sentence, changes = describe_history_row(row, before)
    return str(row.user), changes


def _describe_rights_change(row: User, before: User | None) -> Words:
    """Describe a row of the history, which has an account's rights. A successor's account has them from the start."""
    if before is None and row.is_staff:
        return _("Given access to the desk"), []
    return describe_history_row(row, before)


def describe_log_in(log_in: LogIn, before: None) -> Words:
    """Return (audit log sentence, []) for a log-in. It says how the person logged in, or why they were refused."""
    if log_in.refusal:
        return _("Log-in refused: %(why)s") % {"why": log_in.get_refusal_display()}, []
    means = [log_in.get_means_display()]
    if log_in.second_factor:
        means.append(log_in.get_second_factor_display())
    return _("Logged in (%(means)s)") % {"means": _join_non_empty(", ", *means)}, []


def describe_membership_step(step: MembershipStep, before: None) -> Words:
    """Return (audit log sentence, []) for a change of membership, such as a suspension, including any reason."""
    return _join_non_empty(": ", str(step), step.reason), []


def describe_decided_change(change: RecordChange, before: None) -> Words:
    """Return (audit log sentence, []) for an accepted or refused request to change a member's data.

    The sentence includes the staff's reply if there is one.
    """
    return _join_non_empty(" – ", f"{change}: {change.get_outcome_display()}", change.answer), []


def _describe_import_or_download(transfer: Transfer, before: None) -> Words:
    """Return (audit log sentence, []) for an import or download, giving its kind, number of rows and details."""
    summary = _("%(what)s (rows: %(count)d)") % {"what": capfirst(transfer.get_what_display()), "count": transfer.rows}
    return _join_non_empty(": ", summary, transfer.details), []


def _join_non_empty(separator: str, *parts: str) -> str:
    return separator.join(part for part in parts if part)


def invitation_and_request_trails(
    invitations: type[Invitation], requests: type[AccessRequest], organisation: type[Model]
) -> list[Trail]:
    """Define the audit log entries for the invitations and access requests of a model such as `Member`.

    The entries say who was invited or asked for access, and what the answer was. The resulting roles are logged
    separately.
    """
    about = {organisation: "organisation"}

    def invitation_trail(action: str, message: LazyText) -> Trail:
        describe = _make_message_describer(message, who=str, role=methodcaller("get_role_display"))
        return _define_action_trail(action, invitations, about, describe)

    def request_text(message: LazyText) -> Describer:
        return _make_message_describer(message, who=attrgetter("person"), role=methodcaller("get_role_display"))

    def answer_trail(message: LazyText, only: Q) -> Trail:
        return _define_action_trail("answered", requests, about, request_text(message), only)

    return [
        invitation_trail("invited", _("Invited: %(who)s (%(role)s)")),
        invitation_trail("accepted", _("Invitation accepted: %(who)s (%(role)s)")),
        invitation_trail("revoked", _("Invitation revoked: %(who)s (%(role)s)")),
        Trail(requests, about, request_text(_("Access asked for by %(who)s")), at="asked_at", by="person"),
        answer_trail(_("Access given to %(who)s (%(role)s)"), ~Q(role="")),
        answer_trail(_("Access declined to %(who)s"), Q(role="")),
    ]


def _trail_about_member(
    action: str, table: type[Model], message: LazyText, only: Q | None = None, **placeholders: Callable[..., object]
) -> Trail:
    return _define_action_trail(action, table, ABOUT_MEMBER, _make_message_describer(message, **placeholders), only)


ABOUT_MEMBER: dict[type[Model], str] = {Member: "member"}
TRAILS = [
    history_table_trail(Member),
    Trail(MemberAreaEvent, {Member: "member", Area: "area"}, describe_area_change),
    Trail(MemberPhotoEvent, ABOUT_MEMBER, describe_photo_change),
    Trail(MembershipStep, ABOUT_MEMBER, describe_membership_step, at="made_at", by="by"),
    _trail_about_member("asked", RecordChange, _("Its representatives ask to change: %(fields)s"), fields=str),
    _define_action_trail("decided", RecordChange, ABOUT_MEMBER, describe_decided_change),
    _trail_about_member("asked", Departure, _("Announced that it leaves: %(about)s"), Q(is_by_letter=False), about=str),
    _trail_about_member(
        "confirmed",
        Departure,
        _("Confirmed that it leaves from %(day)s: %(reason)s"),
        day=lambda departure: short_date(departure.confirmed_day),
        reason=lambda departure: departure.confirmed_reason,
    ),
    _trail_about_member("decided", Departure, _("It stays: the notice was withdrawn."), Q(outcome="taken-back")),
    _trail_about_member("confirmed", YearlyConfirmation, _("The data were confirmed for the year.")),
    Trail(RepresentativeEvent, {Member: "member", User: "user"}, describe_role_change),
    _trail_about_member("issued", Certificate, _("Certificate no. %(number)s is issued."), number=str),
    _trail_about_member("revoked", Certificate, _("Certificate no. %(number)s is revoked."), number=str),
    Trail(Transfer, {Transfer: "pk"}, _describe_import_or_download, at="at", by="person", has_page=False),
    history_table_trail(User, words=_describe_rights_change),
    Trail(LogIn, {User: "user"}, describe_log_in, at="at", by="user", only=Q(user__desk_areas__len__gt=0)),
    history_table_trail(Area),
    history_table_trail(Tag, only=~Q(pgh_label=KNOWN) & ~BY_LOADING),
    *invitation_and_request_trails(MemberInvitation, MemberAccessRequest, Member),
]
