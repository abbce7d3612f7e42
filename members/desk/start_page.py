"""What members and people add to the desk's start page (dates, to-do lists, checklists) and to its search."""

from allauth.mfa.models import Authenticator
from django.contrib.auth.hashers import UNUSABLE_PASSWORD_PREFIX
from django.db.models import Case, CharField, Exists, F, OuterRef, Q, QuerySet, Value, When
from django.db.models.functions import Cast, Concat, Replace
from django.utils import timezone
from django.utils.translation import gettext_lazy as _

from cluster_portal.base import erased
from cluster_portal.country.lt.search import bare
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.desk.rows import Source
from cluster_portal.desk.start_page import Item
from cluster_portal.mail.models import BadAddress
from members.accounts.second_factor import FACTORS
from members.models import Member, MemberAccessRequest, User, YearlyConfirmation
from members.people.contact_persons import unrepresented

MEMBER_PAGE = "admin:members_member_change"
MEMBER_LIST = "admin:members_member_changelist"
FOUNDER_LIST = f"{MEMBER_LIST}?is_founder__exact=1"
ERASE_PERSON_PAGE = "admin:members_user_anonymise"
END_MEMBERSHIP_PAGE = "admin:members_member_end"


def people_requesting_erasure() -> QuerySet[User]:
    """Return the people with an open request to erase their data.

    A person has at most one open request, so later lookups on `erasure_requests` refer to that one.
    """
    return User.objects.filter(erasure_requests__isnull=False, erasure_requests__ended_at=None)


def undeliverable_addresses() -> QuerySet[BadAddress]:
    """Return the undeliverable email addresses that belong to an active user or an active member."""
    people = User.objects.filter(is_active=True, email=OuterRef("address"))
    contact = Q(contact_email__iexact=OuterRef("address")) | Q(email__iexact=OuterRef("address"))
    return BadAddress.objects.filter(Exists(people) | Exists(Member.objects.public().filter(contact)))


def leaving_members(condition: Q) -> QuerySet[Member]:
    """Return the members with a pending notice to leave the cluster, filtered by `condition`.

    `condition` may refer to that notice through `departures__…` lookups.
    """
    return Member.objects.filter(condition, departures__outcome="waiting")


DATES = [
    Source(
        name="erasures",
        title=_("Personal data must be erased"),
        records=lambda person: people_requesting_erasure(),
        page=ERASE_PERSON_PAGE,
        label="email",
        moment="erasure_requests__due_on",
    ),
    Source(
        name="departures",
        title=_("The membership ends"),
        records=lambda person: leaving_members(Q(departures__confirmed_day__gte=timezone.localdate())),
        page=END_MEMBERSHIP_PAGE,
        moment="departures__confirmed_day",
    ),
]
WAITING = [
    Source(
        name="erasures",
        title=_("People who ask for their data to be erased"),
        records=lambda person: people_requesting_erasure(),
        page=ERASE_PERSON_PAGE,
        label=Concat(
            "email",
            Value(" – "),
            Value(_("by"), CharField()),
            Value(" "),
            Cast("erasure_requests__due_on", CharField()),
        ),
        moment="erasure_requests__asked_at",
        hint=_("Within a month of the request, as the law asks"),
    ),
    Source(
        name="record-changes",
        title=_("Members that ask to change their record"),
        records=lambda person: Member.objects.filter(recordchanges__outcome="waiting"),
        page="admin:members_member_record_change",
        moment="recordchanges__asked_at",
        hint=_("Accept or refuse the new name, code, kind, municipality or logo"),
    ),
    Source(
        name="departures",
        title=_("Members that leave"),
        records=lambda person: leaving_members(
            Q(departures__confirmed_day=None) | Q(departures__confirmed_day__lt=timezone.localdate())
        ),
        page=END_MEMBERSHIP_PAGE,
        moment="departures__asked_at",
        hint=_("Confirm from which day the membership ends"),
    ),
    Source(
        name="founders-without-voter",
        title=_("Founders without a voter"),
        records=lambda person: Member.objects.public().lacking("voter"),
        page=MEMBER_PAGE,
        hint=_("Appoint a representative who votes for the founder"),
        whole_list=f"{MEMBER_LIST}?status__exact=active&lacks=voter",
    ),
    Source(
        name="addresses-bad",
        title=_("Addresses that do not accept email"),
        records=lambda person: undeliverable_addresses(),
        page="admin:members_user_address",
        label="address",
        moment="since",
        hint=_("Ask the person for another address, and change it"),
    ),
    Source(
        name="members-edited",
        title=_("Changed by their representatives"),
        records=lambda person: Member.objects.exclude(edited_at=None),
        page=MEMBER_PAGE,
        moment="edited_at",
        hint=_("Look at the change in the member’s history"),
    ),
    Source(
        name="members-without-owner",
        title=_("Members without a main representative"),
        records=lambda person: unrepresented(),
        page=MEMBER_PAGE,
        whole_list=f"{MEMBER_LIST}?status__exact=active&lacks=owner",
        step=_("Invite them or enter their addresses"),
        hint=_("Appoint a person who keeps the member’s page up to date"),
    ),
    Source(
        name="members-access",
        title=_("Asking for access to a member"),
        records=lambda person: MemberAccessRequest.waiting_for_coordinator(),
        page="access-request",
        label="organisation__name",
        moment="asked_at",
        hint=_("The member’s representatives have not answered: find out who it is, then answer"),
        area=DeskArea.MEMBERS,
    ),
    Source(
        name="members-unconfirmed",
        title=_("Members whose main representatives have not confirmed their details"),
        records=lambda person: Member.objects.public().filter(confirmations__in=YearlyConfirmation.objects.silent()),
        page=MEMBER_PAGE,
        moment="confirmations__asked_at",
        hint=_("They were asked by email three times: call them, and ask them to save the page of the organisation"),
        whole_list=f"{MEMBER_LIST}?status__exact=active&lacks=confirmation",
    ),
    Source(
        name="members-without-english",
        title=_("Members without an English summary"),
        records=lambda person: Member.objects.public().lacking("english"),
        page=MEMBER_PAGE,
        hint=_("English pages show the Lithuanian text until there is one"),
        whole_list=f"{MEMBER_LIST}?status__exact=active&lacks=english",
    ),
]

FOUNDERS_CHECKLIST = [
    Item(
        title=_("The founders’ company codes"),
        why=_("The portal uses the code to recognise applicants that are already members."),
        is_done=lambda: ~Exists(Member.objects.founders().filter(company_code="")),
        page=FOUNDER_LIST,
        area=DeskArea.MEMBERS,
    ),
    Item(
        title=_("A voter for each founder"),
        why=_("Founders decide on every application; one without a voter cannot vote."),
        is_done=lambda: ~Exists(Member.objects.founders().lacking("voter")),
        page=FOUNDER_LIST,
        area=DeskArea.MEMBERS,
    ),
]
LOG_IN_CHECKLIST = [
    Item(
        title=_("Your two-factor authentication"),
        why=_("A stolen password is then not enough to log in."),
        is_done=lambda: Exists(Authenticator.objects.filter(user=OuterRef("pk"), type__in=FACTORS)),
        page="mfa_index",
    ),
    Item(
        title=_("Your password or passkey"),
        why=_("You can then log in even if no email arrives."),
        is_done=lambda: (
            ~Q(password__startswith=UNUSABLE_PASSWORD_PREFIX)
            | Exists(Authenticator.objects.filter(user=OuterRef("pk"), type=Authenticator.Type.WEBAUTHN))
        ),
        page="account_set_password",
    ),
]


def search_members(text: str) -> QuerySet:
    """Search current and former members by name, company code or contact person.

    Each result is annotated with `shown`, the name to display. The member's former names are appended to it if the
    search matched only a former name.
    """
    bare_text = bare(Value(text))
    matches_former_name = Q(former__contains=bare_text) & ~Q(search_name__contains=bare_text) & ~Q(company_code=text)
    former_names = Replace("former_names", Value("\n"), Value(", "), output_field=CharField())
    formerly = Value(_("formerly"), CharField())
    with_former_names = Concat("name", Value(" ("), formerly, Value(" "), former_names, Value(")"))
    members = Member.objects.unmerged().sought(text)
    return members.annotate(shown=Case(When(matches_former_name, then=with_former_names), default=F("name")))


def search_people(text: str) -> QuerySet:
    """Search people by name or email address. People whose data were erased are left out."""
    people = User.objects.exclude(email__endswith=f"@{erased.DOMAIN}").annotate(names=bare("first_name", "last_name"))
    return people.filter(names__contains=bare(Value(text))) | people.filter(email__icontains=text)


SEARCHED = [
    Source(name="members", title=_("Members"), records=search_members, page=MEMBER_PAGE, label="shown"),
    Source(
        name="people",
        title=_("People"),
        records=search_people,
        page="admin:members_user_change",
        label="email",
        moment="date_joined",
    ),
]
