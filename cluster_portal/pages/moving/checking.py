"""Checks the records of a trial's file, and treats their pictures and documents as new uploads."""

import re
from base64 import b64decode
from pathlib import PurePath
from uuid import uuid4

from django.conf import settings
from django.core.exceptions import ValidationError
from django.core.files.base import ContentFile
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db.models import Model
from django.db.models.fields.files import FieldFile

from cluster_portal.base.uploads.attachments import validate_attachment
from cluster_portal.base.uploads.kept import KeptFile
from cluster_portal.base.uploads.photos import resize_photo, small_copy_name
from cluster_portal.identity import logo
from cluster_portal.identity.models import Identity
from cluster_portal.pages.moving.file import DAMAGED, moving_uploads
from members.models import Member, MemberPhoto, Tag
from members.organisation.logo import resize_to_png
from news.models import Picture

# These models have a photograph, and this field for its small copy.
SMALL_COPIES: dict[type[Model], str] = {Identity: "small_picture", MemberPhoto: "small", Picture: "small"}
PHOTO_NAME = r"[0-9a-f]{16}-[1-9]\d{0,3}x[1-9]\d{0,3}\.webp"
# Loading takes about this long on 2 cores. nginx waits for 60 seconds, which leaves room for a slower server.
SECONDS_PER_ROW: dict[type[Model], float] = {Member: 0.1, Tag: 0.015}
SECONDS_PER_UPLOAD = 0.3
SECONDS_PER_PHOTO = 1.5
REQUEST_SECONDS_MAX = 40
# The compressed rows of a file that is quick enough for a request take less than this.
ROWS_BYTES = 1024**2


def fits_one_request(records: list[Model], upload_bytes: int) -> bool:
    seconds = sum(SECONDS_PER_ROW.get(type(record), 0) for record in records)
    for upload in moving_uploads(records):
        seconds += SECONDS_PER_PHOTO if upload.field.model in SMALL_COPIES else SECONDS_PER_UPLOAD
    return seconds <= REQUEST_SECONDS_MAX and upload_bytes + ROWS_BYTES <= settings.PICTURE_MAX_BYTES


def check_values(record: Model) -> None:
    unchecked = []
    for field in record._meta.fields:
        # The portal itself leaves some texts empty that a form requires, but never a slug or a choice.
        may_be_empty = not (field.choices or field.name == "slug")
        # The database checks the relations.
        if not field.generated and (field.is_relation or (may_be_empty and getattr(record, field.name) == "")):
            unchecked.append(field.name)
    record.clean_fields(exclude=unchecked)
    if isinstance(record, Identity):
        if embedded := logo.PICTURE.fullmatch(record.mark):
            record.mark = logo.logo_svg_from_upload(b64decode(embedded["png"]))
        record.clean()


def check_upload(upload: FieldFile, content: bytes) -> dict[str, ContentFile]:
    """Return the checked files to store, by the record's field. A document's record gets its real type and size."""
    record = upload.instance
    if isinstance(record, Member):
        return {"logo": resize_to_png(ContentFile(content))}
    if isinstance(record, KeptFile):
        checked = validate_attachment(SimpleUploadedFile(record.name, content), takes_office=True)
        record.name, record.content_type, document, record.inner_files = checked
        record.size = document.size
        document.name = uuid4().hex + PurePath(record.name).suffix
        return {"file": document}
    # A photograph keeps its name, by which texts refer to it.
    name = PurePath(str(upload)).name
    if not re.fullmatch(PHOTO_NAME, name):
        raise ValidationError(DAMAGED)
    large, small = resize_photo(SimpleUploadedFile(name, content))
    large.name = name
    if small is None:
        return {upload.field.name: large}
    small.name = small_copy_name(name)
    return {upload.field.name: large, SMALL_COPIES[type(record)]: small}
