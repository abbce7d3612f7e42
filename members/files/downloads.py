"""Members, or the people who act for them, as files from the desk: exactly those of its list."""

from collections.abc import Iterator
from io import BytesIO
from itertools import groupby
from typing import Any

from django import forms
from django.db.models import QuerySet
from django.utils.text import capfirst
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.reports.documents import text_cells
from members.directory.export import CSV_COLUMNS, PRIVATE_COLUMNS, csv_file, dialled, member_rows, with_parts
from members.models import Member, Representative, Transfer, User
from members.models.tags import join_tags

# What people also want to see of a member, and no file may change.
PORTAL_COLUMNS = ("number", "status")
# Letters of a workbook's column: of a day, which shows as ### where it has no room, and of the widest one
DAY, WIDEST = len("2026-01-31"), 60


def choice(label: Any, *choices: tuple[str, Any]) -> forms.ChoiceField:
    """A question with all its answers in sight, of which the first is the usual one."""
    return forms.ChoiceField(label=label, choices=choices, widget=forms.RadioSelect, initial=choices[0][0])


class DownloadForm(Prompts, forms.Form):
    """What is downloaded, and for whom it is made."""

    what = choice(
        _("What"),
        (Transfer.What.MEMBERS, _("The members: one row each")),
        (Transfer.What.PEOPLE, _("Their people, with email addresses: one row each")),
    )
    words = choice(
        _("Made for"),
        ("people", _("people: titles and values in your language")),
        ("machine", _("programs: always the same, as in the open data")),
    )
    ending = choice(_("File"), ("xlsx", _("Excel workbook (XLSX)")), ("csv", _("Text table (CSV)")))

    def make(self, members: QuerySet[Member]) -> tuple[bytes, str, int]:
        """The file about these members, its name and the number of its rows."""
        chosen = self.cleaned_data
        is_plain = chosen["words"] == "people"
        if chosen["what"] == Transfer.What.PEOPLE:
            rows, name = list(people_rows(members, is_plain)), pgettext("file name", "people")
        else:
            rows = list(member_rows_in_words(members) if is_plain else member_rows(members))
            name = pgettext("file name", "members")
        content = workbook(rows) if chosen["ending"] == "xlsx" else csv_file(rows)
        return content, f"{name}.{chosen['ending']}", len(rows) - 1


def chosen_filters(page: Any) -> str:
    """What a list of the desk (Django's ChangeList) is searched and filtered by, in words."""
    chosen = [gettext("Search: %(words)s") % {"words": page.query}] if page.query else []
    for one in page.filter_specs:
        if typed := getattr(one, "typed", ""):
            chosen.append(f"{capfirst(one.title)}: {typed}")
        _all, *choices = one.choices(page)
        chosen += [f"{capfirst(one.title)}: {choice['display']}" for choice in choices if choice["selected"]]
    return "; ".join(chosen)


def member_rows_in_words(members: QuerySet[Member]) -> Iterator[list[Any]]:
    """The titles, then a row for each member, as the person who asks reads them."""
    columns = (*PORTAL_COLUMNS, *CSV_COLUMNS, *PRIVATE_COLUMNS)
    yield [title(Member._meta.get_field(column)) for column in columns]
    for member in with_parts(members):
        words = {
            "status": member.get_status_display(),
            "kind": member.get_kind_display(),
            "municipality": member.municipality and member.municipality.name,
            "areas": "; ".join(area.name for area in member.areas.all()),
            "offers": join_tags(member.offers),
            "seeks": join_tags(member.seeks),
            "phone": dialled(member.phone),
            "contact_phone": dialled(member.contact_phone),
        }
        yield [words[column] if column in words else getattr(member, column) for column in columns]


def people_rows(members: QuerySet[Member], is_plain: bool) -> Iterator[list[Any]]:
    """The titles, then a row for each person of a member with all their roles there; not those whose
    account is closed.
    """
    fields = [
        Representative._meta.get_field("member"),
        Member._meta.get_field("company_code"),
        User._meta.get_field("first_name"),
        User._meta.get_field("last_name"),
        User._meta.get_field("email"),
        Representative._meta.get_field("role"),
        User._meta.get_field("language"),
    ]
    yield [title(field) if is_plain else field.name for field in fields]
    roles = (
        Representative.objects.filter(member__in=members.order_by().values("pk"), user__is_active=True)
        .select_related("member", "user")
        .order_by("member__sort_key", "member", "user__last_name", "user", "role")
    )
    for _keys, group in groupby(roles, lambda role: (role.member_id, role.user_id)):
        rows = list(group)
        member, person = rows[0].member, rows[0].user
        role = ", ".join(one.get_role_display() for one in rows) if is_plain else "|".join(one.role for one in rows)
        language = person.get_language_display() if is_plain else person.language
        yield [member.name, member.company_code, person.first_name, person.last_name, person.email, role, language]


def title(field: Any) -> str:
    """What a field's column is called."""
    return str(capfirst(field.verbose_name))


def workbook(rows: list[list[Any]]) -> bytes:
    """The table as a workbook, with columns as wide as what is in them."""
    from openpyxl import Workbook  # only here: to load it takes long, and few ask for it
    from openpyxl.utils import get_column_letter

    book = Workbook(write_only=True)
    sheet = book.create_sheet()
    sheet.freeze_panes = "A2"
    for number, column in enumerate(zip(*rows, strict=True), 1):
        longest = max(len(str(value)) for value in column)
        sheet.column_dimensions[get_column_letter(number)].width = min(max(longest, DAY) + 2, WIDEST)
    for row in rows:
        sheet.append(text_cells(sheet, row))
    book.save(file := BytesIO())
    return file.getvalue()
