"""Moves the notes and tasks of prospects and applications to the member that the organisation has become."""

from collections.abc import Sequence

from django.contrib.contenttypes.models import ContentType
from django.db.models import Exists, F, OuterRef, Q, QuerySet, Subquery, Value
from django.db.models.functions import Lower
from django.utils.translation import gettext as _

from applications.models import Application, Prospect
from applications.models.application import same_code_filter
from applications.prospects.linking import similar_name_filter
from cluster_portal.country.lt.search import key_name_expression
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.models import Member


def move_notes_and_tasks(records: Sequence[Application | Prospect], member: Member) -> None:
    """The caller must keep the member from being merged or removed, by locking the table of members."""
    for record in records:
        # A note that is being saved has a lock on its record. A later one waits, and is then refused.
        list(type(record).objects.select_for_update().filter(pk=record.pk).values_list("pk"))
        for model in (Note, Task):
            model.objects.about(record).update(
                content_type=ContentType.objects.get_for_model(Member), object_id=member.pk
            )


def describe_move(records: Sequence[Application | Prospect]) -> list[str]:
    """Name even a record without notes, because it may get one while the preview is open."""
    sentences = []
    for record in records:
        if isinstance(record, Application):
            message = _(
                "The notes and tasks about application no. %(number)s move to the member, where staff with the area"
                " “Members” read them."
            )
            sentences.append(message % {"number": record.reference})
        else:
            message = _(
                "The notes and tasks about the prospect “%(name)s” move to the member, where staff with the area"
                " “Members” read them."
            )
            sentences.append(message % {"name": record})
        for task in Task.objects.open().about(record).select_related("assignee"):
            if not works_on(task.assignee, DeskArea.MEMBERS):
                message = _("%(person)s lacks the area “Members”, so the task “%(task)s” will need to be reassigned.")
                sentences.append(message % {"person": task.assignee, "task": task})
    return sentences


def _current_members_for(user: Account) -> QuerySet[Member]:
    """Leave out former members, because she may keep a card in order to win one back."""
    if works_on(user, DeskArea.MEMBERS):
        return Member.objects.filter(status__in=[Member.Status.ACTIVE, Member.Status.SUSPENDED])
    return Member.objects.public()


def _address_fields_for(user: Account) -> list[str]:
    """Compare private addresses only for the staff who may read them, or a card would tell whose an address is."""
    if works_on(user, DeskArea.MEMBERS):
        return ["email", "contact_email", "representatives__user__email"]
    return ["email"]


def flag_possible_members(prospects: QuerySet[Prospect], user: Account) -> QuerySet[Prospect]:
    """Annotate the prospects with `resembles_member`, by the rule of `propose_members`."""
    members = _current_members_for(user)
    # The first filter is a looser one that can use the index of names.
    namesakes = members.filter(key_name__trigram_strict_word_similar=OuterRef("key_name"))
    condition = Q(Exists(namesakes.filter(similar_name_filter(OuterRef("key_name"), F("key_name")))))
    for field in _address_fields_for(user):
        condition |= Q(address__in=members.values_list(Lower(field))) & ~Q(email="")
    prospects = prospects.alias(key_name=key_name_expression("name"), address=Lower("email"))
    return prospects.annotate(resembles_member=condition)


def propose_members(record: Application | Prospect, user: Account) -> list[Member]:
    """Return the members to which the record's notes and tasks may belong. Only the coordinator can tell."""
    if isinstance(record, Prospect):
        if not record.is_linkable:
            return []
        key_name = Prospect.objects.filter(pk=record.pk).values_list(key_name_expression("name"))
        condition = similar_name_filter(Subquery(key_name), F("key_name"))
        address = record.email
    elif record.is_open or not (Note.objects.about(record).exists() or Task.objects.about(record).exists()):
        return []
    elif record.member:
        # Earlier versions left the application's own notes behind at the admission.
        return [record.member]
    else:
        condition = similar_name_filter(Value(record.key_name), F("key_name")) | same_code_filter(record)
        address = record.contact_email
    if address:
        for field in _address_fields_for(user):
            condition |= Q(**{f"{field}__iexact": address})
    return list(_current_members_for(user).filter(condition).distinct())
