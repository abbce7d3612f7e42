"""Checks that every field of `Member` appears in all the places that list its fields.

If this fails after you add a field, add the field to the place named, or to that place's exclusions in `places()`.
"""

import re
from pathlib import Path

from django.conf import settings
from django.contrib import admin
from django.contrib.admin.utils import flatten_fieldsets
from django.db.models import TextField

from applications.models.answers import ANSWERS
from cluster_portal.base.text.cleaning import LineField
from members.desk import merging
from members.directory.api import MemberDetailOut
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS
from members.import_export.rows import CellParser
from members.models import Member, Organisation
from members.organisation.forms import ProfileForm, RecordForm
from members.privacy.member_tables import OF_MEMBER
from tests.support import factories

# These fields are set by the portal, by the database or by a step.
WORKED_OUT = {
    "id",
    "slug",
    "number",
    "status",
    "is_founder",
    "is_coordinator",
    "is_example",
    "merged_into",
    "created_at",
    "updated_at",
    "edited_at",
    "confirmed_on",
    "key_name",
    "sort_key",
    "search_name",
    "former_names",
    "mistaken_names",
    "had_contact",
    "search_vector",
}
# These say how to reach the contact person, and no public page shows them.
CONTACT = {"contact_name", "contact_email", "contact_phone", "language"}
DESCRIPTIONS = {"description_lt", "description_en"}
SUMMARIES = {"summary_lt", "summary_en"}
NO_COLUMN = {"logo", "takes_messages"}
# The released formats of spreadsheets and of the cluster's file have no place for these. Members enter them themselves.
NOT_IN_FILES = {"public_contact", "language", *NO_COLUMN}
# The desk has these elsewhere on a member's overview, or only in its form.
NOT_IN_DETAILS = {"name", "kind", "vat_code", "municipality", "areas", "offers", "seeks", "founded", "employees"}
NOT_IN_DETAILS |= {"joined_on", "certifications", *SUMMARIES, *DESCRIPTIONS, *NO_COLUMN, *CONTACT}
# An import takes a cell as it is for these.
PLAIN_TEXTS = {field.name for field in Member._meta.concrete_fields if isinstance(field, LineField | TextField)}
PAGE = ("detail", "page/head", "page/details", "page/contact", "page/facts")


def in_both_languages(names) -> list[str]:
    return [name + ending for name in names for ending in ("", "_lt", "_en")]


def named_in(path: str, pattern: str) -> list[str]:
    return in_both_languages(re.findall(pattern, Path(settings.BASE_DIR, path).read_text()))


def places() -> dict[str, tuple]:
    """Map each place to the fields that it lists and the fields that it omits on purpose."""
    download = {excerpt.key: excerpt.fields.replace("__name_lt", "").split() for excerpt in OF_MEMBER}
    return {
        "members/desk/admin.py: fieldsets": (
            flatten_fieldsets(admin.site._registry[Member].fieldsets),
            {"name"},  # The name is changed by the rename step.
        ),
        "members/desk/merging.py: FIELDS": (merging.FIELDS, {"takes_messages"}),
        "members/organisation/forms.py: ProfileForm, or RecordForm for what the coordinator must accept": (
            [*ProfileForm._meta.fields, *RecordForm._meta.fields],
            {"joined_on", *CONTACT},
        ),
        "members/organisation/forms.py: ProfileForm.field_groups": (
            [field.name for group in ProfileForm(instance=factories.member()).field_groups() for field in group.fields],
            {"joined_on", *CONTACT, *RecordForm._meta.fields},
        ),
        "templates/admin/members/member/details.html": (
            named_in("templates/admin/members/member/details.html", r"member\.(\w+)"),
            NOT_IN_DETAILS,
        ),
        "templates/members/detail.html or its parts": (
            [
                name
                for part in PAGE
                for name in named_in(f"templates/members/{part}.html", r"member\.(?:get_)?(\w+?)(?:_display)?\b")
            ],
            # The view passes the first four as other variables.
            {"areas", "offers", "seeks", "takes_messages", *CONTACT},
        ),
        "templates/members/confirm_organisation.html": (
            named_in("templates/members/confirm_organisation.html", r"member\.(\w+)"),
            {"kind", "vat_code", "joined_on", *DESCRIPTIONS, *NO_COLUMN, *CONTACT},
        ),
        "members/directory/api.py: MemberOut or MemberDetailOut": (
            in_both_languages(MemberDetailOut.model_fields),
            {"takes_messages", "public_contact", *CONTACT},
        ),
        "members/directory/export.py: CSV_COLUMNS or PRIVATE_COLUMNS": ([*CSV_COLUMNS, *PRIVATE_COLUMNS], NOT_IN_FILES),
        "members/import_export/rows.py: CellParser.readers": (
            CellParser(False).readers,
            {*PLAIN_TEXTS, *NOT_IN_FILES},
        ),
        "members/privacy/member_tables.py: OF_MEMBER, record": ([*download["record"], "areas"], {"takes_messages"}),
        "members/privacy/member_tables.py: OF_MEMBER, history": (
            download["history"],
            {"public_contact", "municipality", "areas", *NO_COLUMN, *CONTACT},
        ),
        "docs/identity.md: the fields of founders and members": (
            named_in("docs/identity.md", r"`(\w+?)(?:_\*)?`"),
            NOT_IN_FILES,
        ),
    }


def test_a_field_of_a_member_stands_everywhere(db):
    fields = {field.name for field in [*Member._meta.concrete_fields, *Member._meta.many_to_many]} - WORKED_OUT
    lacking = [
        f"{name} is missing in {place}"
        for place, (present, left_out) in places().items()
        for name in sorted(fields.difference(present, left_out))
    ]
    assert not lacking, "\n".join(["", *lacking])


def test_a_field_of_an_organisation_is_asked_for_and_copied_on_admission():
    fields = {field.name for field in Organisation._meta.fields} - WORKED_OUT
    assert not fields - {answer.name for answer in ANSWERS}, "Add it to ANSWERS in applications/models/answers.py."
    assert not fields - set(Organisation.COPIED), "Add it to COPIED in members/models/organisation.py."


def test_the_api_has_nothing_of_the_contact_person():
    assert CONTACT.isdisjoint(MemberDetailOut.model_fields)
