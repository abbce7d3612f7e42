"""A member of the cluster, and the people who act for it."""

from datetime import date, datetime, timedelta
from typing import Any, Self

import pghistory
import pgtrigger
from django.apps import apps
from django.conf import settings
from django.contrib.postgres.indexes import GinIndex
from django.contrib.postgres.search import SearchVectorField
from django.db import models
from django.db.models import CheckConstraint, Exists, OuterRef, Q, UniqueConstraint, Value
from django.db.models.expressions import Combinable
from django.utils import timezone
from django.utils.translation import gettext_lazy as _
from phonenumber_field.modelfields import PhoneNumberField

from cluster_portal.base.addresses import address
from cluster_portal.base.dates import day_until_now, year_until_now
from cluster_portal.base.slugs import PageSlugField, free_slug
from cluster_portal.base.text import rendering
from cluster_portal.base.text.cleaning import AddressField, LineField, LongTextField
from cluster_portal.base.uploads.files import RowImageField
from cluster_portal.country.lt.names import LEGAL_FORMS
from cluster_portal.country.lt.search import SearchQuerySet, bare, search_name_field
from cluster_portal.country.lt.sorting import sort_key_field
from members.models.organisation import Organisation
from members.models.people import User

# What a member may lack, as the desk's filter calls it (see `MemberQuerySet.lacking`).
LACKS = {
    "english": _("an English summary"),
    "logo": _("a logo"),
    "owner": _("a main representative"),
    "voter": _("a voter (founders)"),
    "confirmation": _("a yearly confirmation"),
}


class MemberQuerySet(SearchQuerySet):
    corrections = "member_words"
    title_field = "search_name"

    def public(self) -> Self:
        """Those that the directory shows: all but former and suspended ones."""
        return self.filter(status="active")

    def unmerged(self) -> Self:
        return self.exclude(status="merged")

    def called(self, name: str) -> Self:
        """Those that have the name, in any case and with or without diacritics."""
        return self.unmerged().annotate(bare_name=bare("name")).filter(bare_name=bare(Value(name)))

    def named(self, text: str) -> Self:
        """Those with the text in a name that they have or had, in any case and with or without diacritics, or as
        company code.
        """
        typed = bare(Value(text))
        return self.alias(former=bare("former_names")).filter(
            Q(search_name__contains=typed) | Q(former__contains=typed) | Q(company_code=text)
        )

    def sought(self, text: str) -> Self:
        """At the desk: those `named` so, and those whose contact person has the text in the name or the
        email address.
        """
        person = Q(person__contains=bare(Value(text))) | Q(contact_email__icontains=text)
        return self.named(text) | self.alias(person=bare("contact_name")).filter(person)

    def founders(self) -> Self:
        return self.public().filter(is_founder=True)

    def on(self, day: date | Combinable) -> Self:
        """Those that were members on that day, suspended ones too; where the day of joining is not known, by when the
        member was entered.
        """
        entered = Q(created_at__date__lte=day)
        present = Q(joined_on__lte=day) | Q(joined_on=None) & entered
        left = Q(steps__joined_on__lte=day) | Q(steps__joined_on=None) & entered
        return self.filter(
            present & Q(status__in=["active", "suspended"]) | left & Q(steps__kind="end", steps__day__gt=day)
        ).distinct()

    def joined(self, first: date, last: date) -> Self:
        """Those whose membership began in these days, also if it has ended since; of a record merged into the member
        only where that was none by then.
        """
        day_before = OuterRef("steps__joined_on") - timedelta(days=1)
        ended = Q(steps__kind="end", steps__joined_on__range=(first, last))
        began = ended & ~Exists(Member.objects.on(day_before).filter(pk=OuterRef("pk")))
        return self.unmerged().filter(Q(joined_on__range=(first, last)) | began).distinct()

    def left(self, first: date, last: date) -> Self:
        """Those whose membership ended in these days, and who were no members on that day: an end may have
        been undone.
        """
        there = Member.objects.on(OuterRef("steps__day")).filter(pk=OuterRef("pk"))
        ended = Q(steps__kind="end", steps__day__range=(first, last))
        return self.unmerged().filter(ended, ~Exists(there)).distinct()

    def lacking(self, what: str) -> Self:
        """Those without something that most members have: a key of LACKS."""
        acting = Representative.objects.filter(member=OuterRef("pk"), user__is_active=True)
        if what == "english":
            return self.filter(summary_en="").exclude(summary_lt="")
        if what == "logo":
            return self.filter(logo="")
        if what == "confirmation":
            year_ago = timezone.now() - timedelta(days=365)
            return self.filter(created_at__lte=year_ago).exclude(confirmed_on__gt=year_ago.date())
        if what == "owner":
            return self.exclude(Exists(acting.filter(role=Representative.Role.OWNER)))
        return self.filter(is_founder=True).exclude(Exists(acting.filter(role=Representative.Role.VOTER)))

    def rewrite_tags(self, names: list[str]) -> None:
        """Let the database's trigger put the tags' present names in place of `names`, which members carry."""
        self.filter(Q(offers__overlap=names) | Q(seeks__overlap=names)).update(search_vector=None)


class _WithoutMistakes(models.Manager["Member"]):
    """Leaves out the records that were entered by mistake, so that no query has to remember them."""

    def get_queryset(self) -> models.QuerySet["Member"]:
        return super().get_queryset().exclude(status="mistake")


MemberManager = _WithoutMistakes.from_queryset(MemberQuerySet)


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(),
    exclude=[
        "search_vector",
        "search_name",
        "former_names",
        "key_name",
        "sort_key",
        "updated_at",
        "edited_at",
        "confirmed_on",
        "contact_name",
        "contact_email",
        "contact_phone",  # a person's, which must be erasable
    ],
    obj_field=pghistory.ObjForeignKey(related_name="events"),
)
class Member(Organisation):
    """An organisation admitted to the cluster. Founders are members."""

    class Status(models.TextChoices):
        ACTIVE = "active", _("active")
        SUSPENDED = "suspended", _("suspended")
        FORMER = "former", _("former")
        MERGED = "merged", _("merged into another")
        MISTAKE = "mistake", _("entered by mistake")

    slug = PageSlugField(_("address in the directory"), max_length=80, unique=True)
    number = models.PositiveIntegerField(_("member number"), unique=True)
    status = models.CharField(_("status"), max_length=10, choices=Status, default=Status.ACTIVE)
    is_founder = models.BooleanField(_("founder"), default=False)
    is_coordinator = models.BooleanField(_("coordinator"), default=False)
    merged_into = models.ForeignKey("self", models.PROTECT, null=True, editable=False, related_name="merged")
    email = AddressField(_("public email"), blank=True)
    phone = PhoneNumberField(_("public phone"), blank=True)
    summary_en = LineField(_("summary (English)"), max_length=200, blank=True)
    description_en = LongTextField(_("description (English)"), max_length=5000, blank=True)
    founded = models.PositiveSmallIntegerField(_("year founded"), null=True, blank=True, validators=[year_until_now])
    employees = models.PositiveIntegerField(_("employees"), null=True, blank=True)
    joined_on = models.DateField(_("joined on"), null=True, blank=True, validators=[day_until_now])
    logo = RowImageField(_("logo"), upload_to="logos/", blank=True)
    takes_messages = models.BooleanField(_("takes messages through the portal"), default=True, db_default=True)
    created_at = models.DateTimeField(_("created"), auto_now_add=True)
    updated_at = models.DateTimeField(_("changed"), auto_now=True)
    edited_at = models.DateTimeField(_("changed by its representatives"), null=True, editable=False)
    confirmed_on = models.DateField(  # by its representatives, yearly
        _("data confirmed on"), null=True, editable=False, validators=[day_until_now]
    )
    sort_key = sort_key_field("name", LEGAL_FORMS)
    search_name = search_name_field()
    # One a line, by the trigger of this name: those of its history, and of the records merged into it.
    former_names = models.TextField(default="", db_default="", editable=False)
    # Written by the database's trigger `member_lay_out`, whoever writes.
    search_vector = SearchVectorField(null=True, editable=False)

    SLUG = "narys"  # of a name without a letter of the alphabet

    objects = MemberManager()
    with_mistakes = MemberQuerySet.as_manager()
    events: Any  # its history, made by pghistory

    class Meta:
        verbose_name = _("member")
        verbose_name_plural = _("members")
        ordering = ["sort_key", "pk"]
        constraints = [
            UniqueConstraint(
                fields=["company_code"],
                condition=~Q(company_code=""),
                name="member_company_code_unique",
                violation_error_message=_("Another member has this company code."),
            ),
            UniqueConstraint(
                fields=["is_coordinator"],
                condition=Q(is_coordinator=True),
                name="one_coordinator",
                violation_error_message=_("The cluster already has a coordinator."),
            ),
            CheckConstraint(condition=Q(is_coordinator=False) | Q(is_founder=True), name="coordinator_is_founder"),
            CheckConstraint(
                condition=Q(status__in=["active", "suspended", "former", "merged", "mistake"]),
                name="member_status_known",
            ),
            CheckConstraint(
                condition=Q(status="merged", merged_into__isnull=False) | ~Q(status="merged") & Q(merged_into=None),
                name="merged_into_another",
            ),
            CheckConstraint(condition=Q(kind__in=["company", "institution", "other"]), name="member_kind_known"),
        ]
        indexes = [
            *Organisation.Meta.indexes,
            GinIndex(fields=["search_vector"], name="member_search"),
            GinIndex(fields=["offers"], name="member_offers"),
            GinIndex(fields=["seeks"], name="member_seeks"),
        ]
        triggers = [
            pgtrigger.Trigger(
                name="address_kept",
                when=pgtrigger.After,
                operation=pgtrigger.Insert | pgtrigger.UpdateOf("slug"),
                func="""
                    IF NOT EXISTS (SELECT FROM members_memberaddress WHERE slug = NEW.slug AND member_id = NEW.id) THEN
                        INSERT INTO members_memberaddress (slug, member_id) VALUES (NEW.slug, NEW.id);
                    END IF;
                    RETURN NULL;
                """,
            ),
            # Triggers fire in the order of their names: this one after `member_lay_out`.
            pgtrigger.Trigger(
                name="former_names",
                when=pgtrigger.Before,
                operation=pgtrigger.Update,
                func="""
                    SELECT coalesce(string_agg(former, chr(10) ORDER BY is_legal, latest DESC), '') INTO NEW.former_names
                    FROM (
                        SELECT former, bool_and(is_legal) AS is_legal, max(latest) AS latest
                        FROM (
                            SELECT name, legal_name, max(pgh_id) AS latest FROM members_memberevent
                            WHERE pgh_obj_id = ANY (NEW.id || ARRAY(SELECT id FROM members_member WHERE merged_into_id = NEW.id))
                            GROUP BY name, legal_name
                        ) AS edition, LATERAL (VALUES (name, FALSE), (legal_name, TRUE)) AS called (former, is_legal)
                        WHERE position(bare(former) IN bare(NEW.name || ' ' || NEW.legal_name)) = 0
                        GROUP BY former
                    ) AS known;
                    NEW.search_vector := NEW.search_vector || setweight(words_of(NEW.former_names), 'A');
                    RETURN NEW;
                """,  # noqa: E501
            ),
            # The day of joining is another one: a correction, unless the member has come back.
            pgtrigger.Trigger(
                name="joining_corrected",
                when=pgtrigger.After,
                operation=pgtrigger.UpdateOf("joined_on"),
                condition=pgtrigger.Condition(
                    "OLD.joined_on IS DISTINCT FROM NEW.joined_on AND OLD.status = NEW.status"
                ),
                func="""
                    UPDATE members_membershipstep SET joined_on = LEAST(NEW.joined_on, day)
                    WHERE member_id = NEW.id AND joined_on IS NOT DISTINCT FROM OLD.joined_on;
                    RETURN NULL;
                """,
            ),
        ]

    def get_absolute_url(self) -> str:
        return address("members:detail", self.slug)

    @property
    def is_active_founder(self) -> bool:
        """Whether it may vote now; on a ballot, where it is entitled as well."""
        return self.is_founder and self.status == Member.Status.ACTIVE

    @property
    def initials(self) -> str:
        """What stands in for a missing logo: the first letters of the name's first two words, without its legal form
        and „“.
        """
        words = [word for word in ("".join(filter(str.isalnum, part)) for part in self.name.split()) if word]
        words = [word for word in words if word.lower() not in LEGAL_FORMS] or words
        return "".join(word[0] for word in words[:2]).upper()

    @property
    def beginning(self) -> str:
        """Of its description, for whoever shares its page."""
        return rendering.beginning(rendering.render(self.description, rendering.PLAIN))

    @property
    def logo_url(self) -> str:
        return logo_url(self.logo.name)

    def owners(self) -> models.QuerySet[User]:
        """Its main representatives whose accounts are open."""
        roles = self.representatives.filter(role=Representative.Role.OWNER)
        return User.objects.filter(pk__in=roles.values("user"), is_active=True)

    @staticmethod
    def free_slug(name: str, used: set[str] | None = None) -> str:
        """An address for `name` that no member has or had."""
        return free_slug(apps.get_model("members.MemberAddress"), name, Member.SLUG, used)


def logo_url(logo: str | None) -> str:
    """The address on this site of a logo by its file's name, or an empty string."""
    return address("media", logo) if logo else ""


MadeByDjango: Any = Member.areas.through


# By statement: an import writes many rows at once.
@pghistory.track(pghistory.InsertEvent(), pghistory.DeleteEvent(), obj_field=None, level=pghistory.Statement)
class MemberArea(MadeByDjango):
    """A member's area of activity, named here for its history."""

    class Meta:
        proxy = True


@pghistory.track(
    pghistory.InsertEvent(),
    pghistory.UpdateEvent(),
    pghistory.DeleteEvent(),
    obj_field=pghistory.ObjForeignKey(related_name="events"),
)
# A founder's voters, whoever appoints or removes them: others are told (see `people/voters.py`).
@pghistory.track(
    pghistory.InsertEvent("appointed", condition=pgtrigger.Q(new__role="voter")),
    pghistory.UpdateEvent(
        "appointed", condition=pgtrigger.Condition("NEW.role = 'voter' AND OLD.* IS DISTINCT FROM NEW.*")
    ),
    pghistory.UpdateEvent(
        "removed",
        condition=pgtrigger.Condition(
            "OLD.role = 'voter'"
            " AND (OLD.member_id, OLD.user_id, OLD.role) IS DISTINCT FROM (NEW.member_id, NEW.user_id, NEW.role)"
        ),
        row=pghistory.Old,
    ),
    pghistory.DeleteEvent("removed", condition=pgtrigger.Q(old__role="voter")),
    fields=["member", "user", "votes_from"],
    obj_field=pghistory.ObjForeignKey(related_name="voter_events"),
    model_name="VoterEvent",
)
class Representative(models.Model):
    """A person acting for a member in one role."""

    class Role(models.TextChoices):
        OWNER = "owner", _("main representative")
        EDITOR = "editor", _("editor")
        VOTER = "voter", _("voter")

    member = models.ForeignKey(Member, models.CASCADE, related_name="representatives", verbose_name=_("member"))
    user = models.ForeignKey(
        settings.AUTH_USER_MODEL, models.CASCADE, related_name="representations", verbose_name=_("person")
    )
    role = models.CharField(_("role"), max_length=8, choices=Role)
    # Written by the trigger `voter_waits`; empty for other roles, and for voters from before there was a wait.
    votes_from = models.DateTimeField(_("may vote from"), null=True, blank=True, editable=False)
    voter_events: Any  # made by pghistory

    class Meta:
        verbose_name = _("representative")
        verbose_name_plural = _("representatives")
        constraints = [
            UniqueConstraint(fields=["member", "user", "role"], name="representative_once"),
            UniqueConstraint(fields=["user"], condition=Q(role="voter"), name="voter_of_one_founder"),
            CheckConstraint(condition=Q(role__in=["owner", "editor", "voter"]), name="representative_role_known"),
        ]
        triggers = [
            # Whoever else is put into the row, or gets another founder's vote by it, waits again; nothing shortens a
            # wait.
            pgtrigger.Trigger(
                name="voter_waits",
                when=pgtrigger.Before,
                operation=pgtrigger.Insert | pgtrigger.Update,
                func="""
                    IF NEW.role <> 'voter' THEN
                        NEW.votes_from := NULL;
                    ELSIF TG_OP = 'INSERT' THEN
                        NEW.votes_from := COALESCE(NEW.votes_from, NOW() + INTERVAL '24 hours');
                    ELSIF (NEW.member_id, NEW.user_id, NEW.role) IS DISTINCT FROM (OLD.member_id, OLD.user_id, OLD.role) THEN
                        NEW.votes_from := NOW() + INTERVAL '24 hours';
                    ELSE
                        NEW.votes_from := GREATEST(OLD.votes_from, NEW.votes_from);
                    END IF;
                    RETURN NEW;
                """,  # noqa: E501
            )
        ]

    def __str__(self) -> str:
        return f"{self.user} – {self.member} ({self.get_role_display()})"

    @property
    def waits_until(self) -> datetime | None:
        """When a newly appointed voter may vote for the first time; None for who may vote now, and who is no voter."""
        return self.votes_from if self.votes_from and self.votes_from > timezone.now() else None


class VoterNotice(models.Model):
    """That people have been told of a change of a founder's voters."""

    event = models.OneToOneField("members.VoterEvent", models.CASCADE, primary_key=True, related_name="notice")

    def __str__(self) -> str:
        return str(self.pk)
