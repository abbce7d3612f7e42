"""What the log tells of members and people."""

from collections.abc import Callable
from operator import methodcaller
from typing import Any

from django.db.models import Q
from django.utils.text import capfirst
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.dates import short_date
from cluster_portal.base.history import KNOWN
from cluster_portal.desk.log import Trail, Words, edited, history_of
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
    MembershipStep,
    RecordChange,
    RepresentativeEvent,
    Tag,
    Transfer,
    User,
    YearlyConfirmation,
)


def said(sentence: Any, **details: Callable[[Any], Any]) -> Callable[[Any, Any], Words]:
    """The words about a row: the sentence, with the `details` that it names."""
    return lambda row, before: (sentence % {name: tell(row) for name, tell in details.items()}, [])


def done(
    verb: str, table: Any, about: dict[Any, str], words: Callable[[Any, Any], Words], only: Q | None = None
) -> Trail:
    """What people did with the rows of a table, which have it in `<verb>_at` and `<verb>_by`."""
    return Trail(table, about, words, f"{verb}_at", f"{verb}_by", ~Q(**{f"{verb}_at": None}) & (only or Q()))


def area_words(row: Any, before: None) -> Words:
    is_new = row.pgh_label == "insert"
    words = _("Area of activity added: %(area)s") if is_new else _("Area of activity removed: %(area)s")
    return words % {"area": row.area}, []


def role_words(row: Any, before: Any) -> Words:
    """A role is given, changed or taken away; the person is called as now, for no history keeps names."""
    who = {"person": row.user, "role": row.get_role_display()}
    if row.pgh_label == "delete":
        return _("No longer represented by %(person)s (%(role)s)") % who, []
    if row.pgh_label == "insert":
        return _("Represented by %(person)s (%(role)s)") % who, []
    return str(row.user), edited(row, before)[1]


def log_in_words(log_in: LogIn, before: None) -> Words:
    if log_in.refusal:
        return _("Log-in refused: %(why)s") % {"why": log_in.get_refusal_display()}, []
    means = [log_in.get_means_display(), log_in.second_factor and log_in.get_second_factor_display()]
    return _("Logged in (%(means)s)") % {"means": ", ".join(filter(None, map(str, means)))}, []


def listed(mark: str, *details: Callable[[Any], Any]) -> Callable[[Any, Any], Words]:
    """The words about a row: the `details` of it, as far as there is something, with the mark between."""
    return lambda row, before: (mark.join(filter(None, (str(tell(row)) for tell in details))), [])


def trails_of(invitations: type[Invitation], requests: type[AccessRequest], organisation: type[Any]) -> list[Trail]:
    """What is done with invitations and requests for access to a kind of organisation; the roles that they give have
    other trails.
    """
    about, role = {organisation: "organisation"}, methodcaller("get_role_display")

    def invited(verb: str, sentence: Any) -> Trail:
        return done(verb, invitations, about, said(sentence, who=str, role=role))

    def asked(sentence: Any) -> Callable[[Any, Any], Words]:
        return said(sentence, who=lambda request: request.person, role=role)

    return [
        invited("invited", _("Invited: %(who)s (%(role)s)")),
        invited("accepted", _("Invitation accepted: %(who)s (%(role)s)")),
        invited("revoked", _("Invitation revoked: %(who)s (%(role)s)")),
        Trail(requests, about, asked(_("Access asked for by %(who)s")), "asked_at", "person"),
        done("answered", requests, about, asked(_("Access given to %(who)s (%(role)s)")), ~Q(role="")),
        done("answered", requests, about, asked(_("Access declined to %(who)s")), Q(role="")),
    ]


OF_MEMBER: dict[Any, str] = {Member: "member"}
TRAILS = [
    history_of(Member),
    Trail(MemberAreaEvent, {Member: "member", Area: "area"}, area_words),
    Trail(MembershipStep, OF_MEMBER, listed(": ", str, lambda step: step.reason), "made_at", "by"),
    done("asked", RecordChange, OF_MEMBER, said(_("Its representatives ask to change: %(fields)s"), fields=str)),
    done(
        "decided",
        RecordChange,
        OF_MEMBER,
        listed(" – ", lambda change: f"{change}: {change.get_outcome_display()}", lambda change: change.answer),
    ),
    done("asked", Departure, OF_MEMBER, said(_("Announced that it leaves: %(about)s"), about=str)),
    done(
        "confirmed",
        Departure,
        OF_MEMBER,
        said(
            _("Confirmed that it leaves from %(day)s: %(reason)s"),
            day=lambda notice: short_date(notice.confirmed_day),
            reason=lambda notice: notice.confirmed_reason,
        ),
    ),
    done("decided", Departure, OF_MEMBER, said(_("It stays: the notice was withdrawn.")), Q(outcome="taken-back")),
    done("confirmed", YearlyConfirmation, OF_MEMBER, said(_("The data were confirmed for the year."))),
    Trail(RepresentativeEvent, {Member: "member", User: "user"}, role_words),
    done("issued", Certificate, OF_MEMBER, said(_("Certificate no. %(number)s is issued."), number=str)),
    done("revoked", Certificate, OF_MEMBER, said(_("Certificate no. %(number)s is revoked."), number=str)),
    Trail(
        Transfer,
        {Transfer: "pk"},
        listed(": ", lambda file: f"{capfirst(file.get_what_display())}, {file.rows}", lambda file: file.details),
        "at",
        "person",
        has_page=False,
    ),
    history_of(User),
    Trail(LogIn, {User: "user"}, log_in_words, "at", "user", Q(user__desk_areas__len__gt=0)),
    history_of(Area),
    history_of(Tag, only=~Q(pgh_label=KNOWN)),
    *trails_of(MemberInvitation, MemberAccessRequest, Member),
]
