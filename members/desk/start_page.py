"""What the start page of the desk shows of members and people: what waits, and what a search finds."""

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

PAGE = "admin:members_member_change"
LIST = "admin:members_member_changelist"
ERASE = "admin:members_user_anonymise"
END = "admin:members_member_end"

# Of a person who asks for it: the one open request is the only one that this condition lets through
ASKS = {"erasure_requests__isnull": False, "erasure_requests__ended_at": None}


def unreachable() -> QuerySet[BadAddress]:
    """Addresses of people and members that take no email."""
    people = User.objects.filter(is_active=True, email=OuterRef("address"))
    contact = Q(contact_email__iexact=OuterRef("address")) | Q(email__iexact=OuterRef("address"))
    return BadAddress.objects.filter(Exists(people) | Exists(Member.objects.public().filter(contact)))


def leaving(condition: Q) -> QuerySet[Member]:
    """Members that have announced that they leave; the condition is about the announcement."""
    return Member.objects.filter(condition, departures__outcome="waiting")


DATES = [
    Source(
        "erasures",
        _("Personal data must be erased"),
        lambda person: User.objects.filter(**ASKS),
        ERASE,
        label="email",
        moment="erasure_requests__due_on",
    ),
    Source(
        "departures",
        _("The membership ends"),
        lambda person: leaving(Q(departures__confirmed_day__gte=timezone.localdate())),
        END,
        moment="departures__confirmed_day",
    ),
]
WAITING = [
    Source(
        "erasures",
        _("People who ask for their data to be erased"),
        lambda person: User.objects.filter(**ASKS),
        ERASE,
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
        "record-changes",
        _("Members that ask to change their record"),
        lambda person: Member.objects.filter(recordchanges__outcome="waiting"),
        "admin:members_member_record_change",
        moment="recordchanges__asked_at",
        hint=_("Accept or refuse the new name, code, kind, municipality or logo"),
    ),
    Source(
        "departures",
        _("Members that leave"),
        lambda person: leaving(
            Q(departures__confirmed_day=None) | Q(departures__confirmed_day__lt=timezone.localdate())
        ),
        END,
        moment="departures__asked_at",
        hint=_("Confirm from which day the membership ends"),
    ),
    Source(
        "founders-without-voter",
        _("Founders without a voter"),
        lambda person: Member.objects.public().lacking("voter"),
        PAGE,
        hint=_("Appoint a representative who votes for the founder"),
        whole_list=f"{LIST}?status__exact=active&lacks=voter",
    ),
    Source(
        "addresses-bad",
        _("Addresses that do not accept email"),
        lambda person: unreachable(),
        "admin:members_user_address",
        label="address",
        moment="since",
        hint=_("Ask the person for another address, and change it"),
    ),
    Source(
        "members-edited",
        _("Changed by their representatives"),
        lambda person: Member.objects.exclude(edited_at=None),
        PAGE,
        moment="edited_at",
        hint=_("Look at the change in the member’s history"),
    ),
    Source(
        "members-without-owner",
        _("Members without a main representative"),
        lambda person: unrepresented(),
        PAGE,
        whole_list=f"{LIST}?status__exact=active&lacks=owner",
        step=_("Invite them or enter their addresses"),
        hint=_("Appoint a person who keeps the member’s page up to date"),
    ),
    Source(
        "members-access",
        _("Asking for access to a member"),
        lambda person: MemberAccessRequest.waiting_for_coordinator(),
        "access-request",
        label="organisation__name",
        moment="asked_at",
        hint=_("The member’s representatives have not answered: find out who it is, then answer"),
        area=DeskArea.MEMBERS,
    ),
    Source(
        "members-unconfirmed",
        _("Members whose main representatives have not confirmed their details"),
        lambda person: Member.objects.public().filter(confirmations__in=YearlyConfirmation.objects.silent()),
        PAGE,
        moment="confirmations__asked_at",
        hint=_("They were asked by email three times: call them, and ask them to save the page of the organisation"),
        whole_list=f"{LIST}?status__exact=active&lacks=confirmation",
    ),
    Source(
        "members-without-english",
        _("Members without an English summary"),
        lambda person: Member.objects.public().lacking("english"),
        PAGE,
        hint=_("English pages show the Lithuanian text until there is one"),
        whole_list=f"{LIST}?status__exact=active&lacks=english",
    ),
]

FOUNDERS = "admin:members_member_changelist?is_founder__exact=1"
FOUNDERS_CHECKLIST = [
    Item(
        _("The founders’ company codes"),
        _("The portal uses the code to recognise applicants that are already members."),
        lambda: ~Exists(Member.objects.founders().filter(company_code="")),
        FOUNDERS,
        DeskArea.MEMBERS,
    ),
    Item(
        _("A voter for each founder"),
        _("Founders decide on every application; one without a voter cannot vote."),
        lambda: ~Exists(Member.objects.founders().lacking("voter")),
        FOUNDERS,
        DeskArea.MEMBERS,
    ),
]
LOG_IN_CHECKLIST = [
    Item(
        _("Your two-factor authentication"),
        _("A stolen password is then not enough to log in."),
        lambda: Exists(Authenticator.objects.filter(user=OuterRef("pk"), type__in=FACTORS)),
        "mfa_index",
    ),
    Item(
        _("Your password or passkey"),
        _("You can then log in even if no email arrives."),
        lambda: (
            ~Q(password__startswith=UNUSABLE_PASSWORD_PREFIX)
            | Exists(Authenticator.objects.filter(user=OuterRef("pk"), type=Authenticator.Type.WEBAUTHN))
        ),
        "account_set_password",
    ),
]


def members_found(words: str) -> QuerySet:
    """Members, former ones too, as `sought`; `shown` says which names they had, if one of these is found."""
    typed = bare(Value(words))
    formerly_so = Q(former__contains=typed) & ~Q(search_name__contains=typed) & ~Q(company_code=words)
    former = Replace("former_names", Value("\n"), Value(", "), output_field=CharField())
    formerly = Value(_("formerly"), CharField())
    renamed = Concat("name", Value(" ("), formerly, Value(" "), former, Value(")"))
    found = Member.objects.unmerged().sought(words)
    return found.annotate(shown=Case(When(formerly_so, then=renamed), default=F("name")))


def people_found(words: str) -> QuerySet:
    """People with the words in their name or address; not those whose data were erased."""
    people = User.objects.exclude(email__endswith=f"@{erased.DOMAIN}").annotate(names=bare("first_name", "last_name"))
    return people.filter(names__contains=bare(Value(words))) | people.filter(email__icontains=words)


SEARCHED = [
    Source("members", _("Members"), members_found, PAGE, label="shown"),
    Source("people", _("People"), people_found, "admin:members_user_change", label="email", moment="date_joined"),
]
