"""Which tables, rows and fields move. Triggers rebuild their histories and the search."""

from collections import defaultdict

from django.db.models import F, Model, Q, QuerySet
from django.utils import timezone

from applications.models import AdmissionTerms, DecisionRule, FormQuestion, TermsFile
from cluster_portal.base.database import reserve_primary_keys
from cluster_portal.desk.models import Note, build_notes
from cluster_portal.identity.models import Identity, LaidOut
from cluster_portal.mail.models import Wording
from cluster_portal.operations.models import RetentionPeriod
from cluster_portal.reports.models import ReportIntroduction
from members.models import (
    Area,
    Billing,
    FeeClass,
    FeeSettings,
    Member,
    MemberAddress,
    MemberPhoto,
    MembershipStep,
    Tag,
    TagGroup,
    TagName,
    User,
)
from members.people.trial_people import describe_role_in_trial, roles_added_by_hand
from members.vocabulary.terms import TERMS
from news.models import CallPartner, Document, Picture, Post
from news.text import picture_names_in

# They are saved in this order, because their triggers read the earlier tables.
MOVING: list[type[Model]] = [
    Identity,
    LaidOut,
    Wording,
    RetentionPeriod,
    ReportIntroduction,
    DecisionRule,
    FormQuestion,
    AdmissionTerms,
    TermsFile,
    FeeSettings,
    FeeClass,
    Area,
    TagGroup,
    Tag,
    TagName,
    MemberAddress,
    Member,
    Member.areas.through,
    Billing,
    MemberPhoto,
    MembershipStep,
    Note,
    Picture,
    Post,
    Document,
    CallPartner,
]
# These fields record what happened in the trial, or are for the server to fill in.
STAYING_FIELDS: dict[type[Model], set[str]] = {
    Identity: {"small_picture", "totals_year", "sender_address", "second_factor"},
    FeeSettings: {"statement_until"},
    Member: {"search_vector", "former_names", "mistaken_names", "had_contact", "edited_at", "confirmed_on"},
    MemberPhoto: {"small"},
    MembershipStep: {"lowered_fees"},
    Note: {"content_type"},
    Picture: {"small"},
    Post: {"mailed_at", "waiting_list_of", "sequence"},
}


def moving_fields(model: type[Model]) -> set[str]:
    fields = [field for field in model._meta.fields if not field.generated and field.related_model is not User]
    return {field.name for field in fields} - STAYING_FIELDS.get(model, set())


def select_records(test_members: QuerySet[Member], test_posts: QuerySet[Post]) -> list[Model]:
    """Return all that moves. What belongs to a test member or a test post stays behind with it."""
    members = Member.objects.unmerged().exclude(pk__in=test_members)
    staying_members = Member.with_mistakes.exclude(pk__in=members)
    posts = Post.objects.exclude(pk__in=test_posts).exclude(member__in=test_members).select_related("member")
    for post in posts:
        # The post may be about a record that was entered by mistake.
        if post.member in staying_members:
            post.member = None
    pictures = picture_names_in(f"{post.body_lt} {post.body_en}" for post in posts)
    tags = Tag.objects.exclude(pk__in=_tags_only_of(staying_members, members))
    in_part: list[QuerySet] = [
        DecisionRule.objects.all()[:1],
        tags,
        TagName.objects.filter(tag__in=tags),
        MemberAddress.objects.filter(member__in=members),
        members,
        Member.areas.through.objects.filter(member__in=members),
        Billing.objects.filter(member__in=members),
        MemberPhoto.objects.filter(member__in=members),
        lasting_steps().filter(member__in=members),
        Note.objects.about_members().filter(object_id__in=members),
        Picture.objects.filter(file__in=pictures),
        posts,
        Document.objects.filter(post__in=posts),
        CallPartner.objects.filter(post__in=posts, member__in=members),
    ]
    tables = {model: model._default_manager.all() for model in MOVING} | {rows.model: rows for rows in in_part}
    return [record for rows in tables.values() for record in rows]


def build_notes_of_people(records: list[Model], test_people: QuerySet[User]) -> list[Note]:
    """Return unsaved notes that name the people of the members in `records`. Loading needs their keys and times."""
    lines: dict[Member, list[str]] = defaultdict(list)
    for role in roles_added_by_hand().exclude(user__in=test_people):
        if role.member in records:
            lines[role.member].append(describe_role_in_trial(role))
    notes = [note for member in lines for note in build_notes(member, lines[member])]
    for note, key in zip(notes, reserve_primary_keys(Note, len(notes)), strict=True):
        note.pk = key
        note.created_at = timezone.now()
    return notes


def lasting_steps() -> QuerySet[MembershipStep]:
    """Return the admissions and the changes of status, except those that have left an active member as it was."""
    is_same_membership = Q(joined_on=F("member__joined_on")) | Q(joined_on=None, member__joined_on=None)
    undone = MembershipStep.objects.filter(is_same_membership, member__status=Member.Status.ACTIVE)
    is_lasting_change = Q(kind__in=MembershipStep.OF_STATUS) & ~Q(pk__in=undone)
    return MembershipStep.objects.filter(Q(kind=MembershipStep.Kind.ADMIT) | is_lasting_change)


def _tags_only_of(staying: QuerySet[Member], moving: QuerySet[Member]) -> QuerySet[Tag]:
    """Return the tags that only the staying members use, except the vocabulary's and those placed at the desk."""
    names = _offers_and_needs(staying) - _offers_and_needs(moving)
    loaded = LaidOut.objects.filter(table=TERMS).values("record")
    return Tag.objects.filter(name_lt__in=names, is_placed_by_hand=False).exclude(pk__in=loaded)


def _offers_and_needs(members: QuerySet[Member]) -> set[str]:
    return {name for member in members for name in member.offers + member.seeks}
