"""Moves the notes and tasks of prospects and applications to the member that the organisation has become."""

from collections.abc import Sequence

from django.contrib.contenttypes.models import ContentType
from django.db.models import F, Q, Subquery, Value
from django.db.models.expressions import Combinable
from django.utils.translation import gettext as _

from applications.models import Application, Prospect
from applications.models.application import same_code_filter
from applications.prospects.linking import similar_name_filter
from cluster_portal.country.lt.search import key_name_expression
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.models import Member

# Among hundreds of members, many share a word such as „pramonės“, so their names must be more alike than usual.
MEMBER_NAME_THRESHOLD = 0.75


def move_notes_and_tasks(records: Sequence[Application | Prospect], member: Member) -> None:
    """The caller must keep the member from being merged or removed meanwhile."""
    holders: list[Application | Prospect | Member] = [*records]
    for record in records:
        # A note that is being saved has a lock on its record. A later one waits, and is then refused.
        list(type(record).objects.select_for_update().filter(pk=record.pk).values_list("pk"))
        # A card's notes may have gone to a member that was entered by mistake.
        if isinstance(record, Prospect) and record.member and record.member.status == Member.Status.MISTAKE:
            holders.append(record.member)
    for holder in holders:
        for rows in (Note.objects.about(holder), Task.objects.about(holder)):
            rows.update(content_type=ContentType.objects.get_for_model(Member), object_id=member.pk)


def records_moved_at_admission(application: Application) -> list[Application | Prospect]:
    """Return the application, its cards, and the organisation's ended applications that have notes or tasks."""
    ended = Application.objects.filter(same_code_filter(application), submitted_at__isnull=False, member=None)
    ended = ended.exclude(pk__in=Application.objects.open()).exclude(pk=application.pk)
    return [application, *application.prospects.all(), *filter(_has_notes_or_tasks, ended)]


def _has_notes_or_tasks(application: Application) -> bool:
    return Note.objects.about(application).exists() or Task.objects.about(application).exists()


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


def propose_members(record: Application | Prospect, user: Account) -> list[Member]:
    """Return the members to which the record's notes and tasks may belong. Only the coordinator can tell."""
    if isinstance(record, Prospect):
        if not record.is_linkable:
            return []
        key_name = Subquery(Prospect.objects.filter(pk=record.pk).values_list(key_name_expression("name")))
        condition = _same_organisation_filter(key_name, record.email, user)
        if record.application:
            condition |= _applicant_filter(record.application, user)
    elif record.is_open or not _has_notes_or_tasks(record):
        return []
    elif record.member:
        # Earlier versions left the application's own notes behind at the admission.
        return [record.member]
    else:
        condition = _applicant_filter(record, user)
    members = Member.objects.public()
    # Former members are left out, because she may keep a card in order to win one back.
    if works_on(user, DeskArea.MEMBERS):
        members = Member.objects.filter(status__in=[Member.Status.ACTIVE, Member.Status.SUSPENDED])
    return list(members.filter(condition).distinct())


def _applicant_filter(application: Application, user: Account) -> Q:
    name = key_name_expression(Value(application.name))
    return same_code_filter(application) | _same_organisation_filter(name, application.contact_email, user)


def _same_organisation_filter(key_name: Combinable, address: str, user: Account) -> Q:
    """Return a filter for the members that have this address, or whose name has this one or is a part of it."""
    condition = similar_name_filter(key_name, F("key_name"), MEMBER_NAME_THRESHOLD)
    condition |= similar_name_filter(key_name_expression("name"), key_name, MEMBER_NAME_THRESHOLD)
    if address:
        condition |= Q(email__iexact=address)
    # For other staff, a card would otherwise tell whose a private address is.
    if address and works_on(user, DeskArea.MEMBERS):
        condition |= Q(contact_email__iexact=address) | Q(representatives__user__email__iexact=address)
    return condition
