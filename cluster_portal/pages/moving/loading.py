"""Sets an empty portal up from a trial's file."""

from zipfile import ZipFile

from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.serializers.base import DeserializedObject
from django.db import DataError, IntegrityError, connection, transaction
from django.db.models import Model
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.database import lock_table, reserve_primary_keys
from cluster_portal.base.text.shortening import shorten
from cluster_portal.desk.models import Note
from cluster_portal.identity.models import LaidOut
from cluster_portal.pages.moving.checking import check_upload, check_values
from cluster_portal.pages.moving.file import DAMAGED, FILE_NAME, TrialFile, open_temporary_file, uploads_of
from cluster_portal.pages.moving.tables import MOVING
from members.models import Member, Tag, TagName, Transfer, User
from members.vocabulary.loading import add_new_default_terms, marking_history_as_loaded
from news.models import Post

# These tables have thousands of rows, and triggers that run after each statement.
VOCABULARY: list[type[Model]] = [LaidOut, Tag, TagName]
# These keep each statement within STATEMENT_TIMEOUT.
ROWS_AT_ONCE = 100
KEYS_AT_ONCE = 100_000


def refuse_unless_empty() -> None:
    if any(model._base_manager.exists() for model in MOVING):
        raise ValidationError(_("This portal has already been set up. Only an empty one can take a trial’s file."))


def load(file: TrialFile, by: User) -> None:
    """Save all records and email nobody, or raise ValidationError and save nothing. The notes get `by` as author."""
    # The uploads are checked before the lock is taken, and wait on the disk.
    with open_temporary_file() as temporary, ZipFile(temporary, "w") as checked_uploads:
        try:
            for record in file.records:
                _check_record(record, file, checked_uploads)
                _adapt_to_server(record, by)
            _save_records(file.records, checked_uploads, by)
        except (DataError, IntegrityError, TypeError, ValueError) as error:
            raise ValidationError(DAMAGED) from error


def _check_record(record: Model, file: TrialFile, checked_uploads: ZipFile) -> None:
    contents = [(upload, file.read(str(upload))) for upload in uploads_of(record)]
    try:
        check_values(record)
        for upload, content in contents:
            for field_name, checked in check_upload(upload, content).items():
                checked_uploads.writestr(str(checked.name), checked.read())
                setattr(record, field_name, checked.name)
    except ValidationError as error:
        # Some records' own labels would query for a member that is not saved yet.
        name = getattr(record, "name", "") or getattr(record, "title_lt", "") or record._meta.verbose_name
        message = _("Correct “%(name)s” in the trial, and download the file again.") % {"name": shorten(str(name), 80)}
        raise ValidationError([message, *error.messages]) from error


def _adapt_to_server(record: Model, by: User) -> None:
    if isinstance(record, Note):
        record.content_type = ContentType.objects.get_for_model(Member)
        record.author = by
    elif isinstance(record, Post) and arrives_as_draft(record):
        record.status = Post.Status.DRAFT
    elif isinstance(record, Post):
        record.is_mailed = False
        record.mailed_at = timezone.now()


def arrives_as_draft(post: Post) -> bool:
    """Return whether members have yet to hear of the post, so that it must be published on the server."""
    return post.is_hidden or post.kind.is_inviting


@transaction.atomic
def _save_records(records: list[Model], checked_uploads: ZipFile, by: User) -> None:
    lock_table(LaidOut)
    refuse_unless_empty()
    for record in records:
        for upload in uploads_of(record):
            name = str(upload)
            # An attempt that was killed may have left this file, and the storage would then choose another name.
            upload.storage.delete(upload.field.generate_filename(record, name))
            upload.save(name, ContentFile(checked_uploads.read(name)), save=False)
    with marking_history_as_loaded():
        for model in MOVING:
            _insert_rows(model, [record for record in records if type(record) is model])
    connection.check_constraints()
    add_new_default_terms()
    Transfer.objects.create(person=by, what=Transfer.What.IMPORT, file=FILE_NAME, rows=Member.objects.count())


def _insert_rows(model: type[Model], records: list[Model]) -> None:
    if records and model._meta.auto_field:
        _advance_sequence(model, max(record.pk for record in records))
    if model in VOCABULARY:
        model._base_manager.bulk_create(records, batch_size=ROWS_AT_ONCE)
        return
    for record in records:
        # Unlike `save` and `bulk_create`, this keeps the times at which the record was created and changed.
        DeserializedObject(record).save(force_insert=True)


def _advance_sequence(model: type[Model], highest_key: int) -> None:
    """Use up the primary keys until this one, because the portal's role may not set a sequence."""
    [last_key] = reserve_primary_keys(model, 1)
    while last_key < highest_key:
        last_key = max(reserve_primary_keys(model, min(highest_key - last_key, KEYS_AT_ONCE)))
