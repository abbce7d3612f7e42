"""Making one member of two records of the same organisation.

The record that goes stays as a record of what was: it has the status "merged", and leads to the one that stays.
"""

import json
from collections.abc import Callable
from typing import Any

from django import forms
from django.contrib.postgres.search import TrigramSimilarity
from django.db import models, transaction
from django.db.models import Exists, OuterRef
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from pghistory.models import Event

from cluster_portal.base.dates import short_date
from cluster_portal.base.forms.changes import in_words, own_field, values
from cluster_portal.base.forms.editing import digests
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.steps import Preview, Step, StepRefused
from members.certificates import revoke
from members.directory.export import PRIVATE_COLUMNS
from members.models import (
    Certificate,
    Departure,
    Mailing,
    Member,
    MemberAccessRequest,
    MemberInvitation,
    RecordChange,
    User,
    YearlyConfirmation,
)
from members.organisation.forms import TAGS_MAX, refuse_joining_too_late
from members.people.shutting_out import contact_replaced

FIELDS = (
    "name",
    "legal_name",
    "kind",
    "company_code",
    "vat_code",
    "municipality",
    "address",
    "website",
    "email",
    "phone",
    *PRIVATE_COLUMNS,
    "areas",
    "summary_lt",
    "summary_en",
    "description_lt",
    "description_en",
    "offers",
    "seeks",
    "founded",
    "employees",
    "joined_on",
    "logo",
)
LISTS = ("areas", "offers", "seeks")
# What the apps above ask before a merge (see `contents.py`): given the member that stays and the one that goes, why
# they cannot be merged now, or an empty string.
OBSTACLES: list[Callable[[Member, Member], str]] = []
# What they do first, given the same two, where a member has only one of something
PREPARATIONS: list[Callable[[Member, Member], None]] = []


def obstacles(kept: Member, other: Member) -> list[str]:
    """Why `other` cannot be merged into `kept` now; empty when nothing is in the way."""
    names = {"name": other}
    found = []
    if other.is_founder and not kept.is_founder:
        found.append(_("“%(name)s” is a founder: let it be the one that stays.") % names)
    elif other.is_coordinator:
        found.append(_("“%(name)s” coordinates the cluster: let it be the one that stays.") % names)
    elif other.status == Member.Status.ACTIVE and kept.status != Member.Status.ACTIVE:
        found.append(_("“%(name)s” is an active member and the other is not: let it be the one that stays.") % names)
    leaving = Departure.waiting_of(other)
    if leaving and leaving.confirmed_day:
        words = _(
            "“%(name)s” leaves the cluster from %(day)s: let it be the one that stays, or merge the two after it has"
            " left."
        )
        found.append(words % {**names, "day": short_date(leaving.confirmed_day)})
    elif leaving or RecordChange.waiting_of(other):
        found.append(_("The representatives of “%(name)s” have asked for a change: answer that first.") % names)
    return [*found, *filter(None, (obstacle(kept, other) for obstacle in OBSTACLES))]


def similar(others: models.QuerySet[Member], member: Member) -> models.QuerySet[Member]:
    """Those of the others whose names are much like the member's, the most alike first."""
    likeness = TrigramSimilarity("search_name", member.search_name)
    return others.annotate(likeness=likeness).filter(likeness__gt=0.3).order_by("-likeness", "pk")


def referring() -> list[Any]:
    """The relations by which records of all apps refer to a member, but for histories, which stay as they are."""
    return [
        relation
        for relation in Member._meta.related_objects
        if relation.one_to_many and not issubclass(relation.related_model, Event)
    ]


def moved(other: Member) -> list[str]:
    """What moves from the record that goes, counted."""
    counts = {
        str(capfirst(relation.related_model._meta.verbose_name_plural)): relation.related_model._base_manager.filter(
            **{relation.field.name: other}
        ).count()
        for relation in referring()
    }
    return [f"{name}: {count}" for name, count in counts.items() if count]


def revoked(kept: Member, other: Member) -> models.QuerySet[Certificate]:
    """The certificates that end with the merge: a member has one that is valid."""
    valid = Certificate.objects.filter(revoked_at=None)
    return valid.filter(member=other) if valid.filter(member=kept).exists() else valid.none()


class Merge(Step):
    """Of each field in which the two differ: whose value stays; of lists also both together. The address names the
    `other`.
    """

    title, button = gettext_lazy("Merge two records"), gettext_lazy("Merge the two records")
    done = gettext_lazy("The records have been merged.")
    stale = gettext_lazy(
        "One of the two records has been changed since you opened this page. Look at the values again."
    )
    template = "admin/members/member/merge.html"
    is_final = True
    from_address = ("other",)

    def __init__(self, *args: Any, record: Member, initial: dict[str, Any]) -> None:
        self.other = Member.objects.get(pk=initial["other"])
        stored = self.stored = {"kept": values(record, FIELDS), "other": values(self.other, FIELDS)}
        super().__init__(*args, record=record)
        has_contact = any(stored["kept"][name] for name in PRIVATE_COLUMNS)
        self.sides: dict[str, dict[str, Any]] = {}  # by field: what it is with each choice
        for name in FIELDS:
            field, sides = own_field(Member, name), {side: record[name] for side, record in stored.items()}
            mine, theirs = sides.values()
            if mine == theirs or not (mine or theirs):
                continue
            choices = [(side, in_words(field, value) or "–") for side, value in sides.items()]
            is_lacking = not (has_contact if name in PRIVATE_COLUMNS else mine)  # nobody gets another's number
            usual = "other" if is_lacking else "kept"
            if name in LISTS:
                both = [*mine, *(value for value in theirs if value not in mine)]
                if both == theirs:
                    usual = "other"
                elif both != mine and len(both) <= TAGS_MAX:
                    usual, sides["both"] = "both", both
                    choices.append(("both", _("Both: %(values)s") % {"values": in_words(field, both)}))
            self.sides[name] = sides
            self.fields[name] = forms.ChoiceField(
                label=capfirst(field.verbose_name),
                choices=choices,
                initial=usual,
                widget=forms.RadioSelect,
                error_messages={"required": _("Choose what stays.")},
            )

    def state(self) -> str:
        return json.dumps(digests(self.stored))

    def clean_joined_on(self) -> str:
        side: str = self.cleaned_data["joined_on"]
        if side == "other":
            refuse_joining_too_late(self.other.joined_on, self.record, self.record.joined_on)
        return side

    def chosen(self) -> dict[str, Any]:
        """The values that the valid form takes from the other record, or from both, by field."""
        return {name: self.sides[name][side] for name, side in self.cleaned_data.items() if side != "kept"}

    def preview(self) -> Preview:
        kept, other = self.record, self.other
        if found := obstacles(kept, other):
            raise StepRefused(" ".join(found))
        address, numbers = {"address": other.get_absolute_url()}, {"kept": kept.number, "other": other.number}
        sentences = [
            _("The address %(address)s leads to the member that stays.") % address,
            _("The other record is no longer in any list; its history can still be read. This cannot be undone."),
            _("The member number is %(kept)s; number %(other)s is no longer anybody’s.") % numbers,
        ]
        for certificate in revoked(kept, other):
            words = _("Both have a valid certificate: no. %(number)s will be revoked.")
            sentences.append(words % {"number": certificate.number})
        if "contact_email" in self.fields:
            sentences.append(
                _(
                    "A contact person whose address does not stay loses access, and places at events that admit no"
                    " guests."
                )
            )
        if counts := moved(other):
            sentences.append(" ".join([_("These will move to the remaining member:"), "; ".join(counts)]))
        return Preview(sentences)

    def take(self, by: User) -> Any:
        self.preview()
        consequences = merge(self.record, self.other, self.chosen(), by)
        return " ".join([str(self.done), *consequences])


def merge(kept: Member, other: Member, chosen: dict[str, Any], by: User) -> list[str]:
    """Make `other` a part of `kept`, which gets the `chosen` values and all that referred to the other; all or nothing.

    The caller has locked the tables of members and roles before it read the two, and found no obstacles. Returns what
    became of a contact person who did not stay.
    """
    contacts = [(member.contact_email, member.contact_name) for member in (kept, other)]
    with transaction.atomic():
        # What only one may have goes first. No file is touched: the logo may be the one that stays.
        logo = {"logo": ""} if "logo" in chosen else {}
        now = timezone.now()
        Member.objects.filter(pk=other.pk).update(
            status=Member.Status.MERGED,
            merged_into=kept,
            company_code="",
            vat_code="",
            is_founder=False,
            edited_at=None,
            updated_at=now,
            **logo,
        )
        same = kept.representatives.filter(user=OuterRef("user"), role=OuterRef("role"))
        other.representatives.filter(Exists(same)).delete()
        MemberInvitation.objects.filter(organisation=other, accepted_at=None, revoked_at=None).update(
            revoked_at=now, revoked_by=by
        )
        asking = MemberAccessRequest.objects.filter(answered_at=None)
        asking.filter(organisation=other, person__in=asking.filter(organisation=kept).values("person")).delete()
        YearlyConfirmation.objects.open().filter(member=other).delete()
        for certificate in revoked(kept, other):
            revoke(certificate, by)
        for prepare in PREPARATIONS:
            prepare(kept, other)
        for relation in referring():
            name = relation.field.name
            relation.related_model._base_manager.filter(**{name: other}).update(**{name: kept})
        for model in (Note, Task):
            model.objects.about(other).update(object_id=kept.pk)
        for mailing in Mailing.objects.filter(members=other, sent_at=None):
            mailing.members.remove(other)
            mailing.members.add(kept)
        areas = chosen.pop("areas", None)
        for name, value in chosen.items():
            setattr(kept, own_field(kept, name).attname, value)
        kept.save()
        if areas is not None:
            kept.areas.set(areas)
        return [sentence for address, name in contacts for sentence in contact_replaced(kept, address, name)]
