"""Members from rows of text: added, or updated by company code (else by name), all at once."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.base.numbering import number_after_the_last
from cluster_portal.country.lt.codes import clean_code
from cluster_portal.country.lt.days import months_come_first
from cluster_portal.country.lt.names import short_and_legal
from cluster_portal.country.lt.search import key_words
from members.files.rows import Cells, Line, members_among
from members.models import Member, MemberAddress
from members.organisation.forms import refuse_joining_too_late
from members.people.shutting_out import contact_replaced

BATCH = 200  # rows that one statement writes


@dataclass(frozen=True)
class RowEffect:
    """What a row does to its member: the values that change, by column, from what to what."""

    line: Line
    member: Member
    is_new: bool
    changes: dict[str, tuple[Any, Any]]


class Importer:
    """What the rows of a file change, and all that is wrong with them: `errors` are (line, column, reason, name) of
    those that stay out.

    Whoever goes on to write it has locked the table first: it is worked out from all members.
    """

    def __init__(
        self,
        titles: Sequence[str],
        columns: Sequence[str | None],
        rows: list[tuple[Line, list[str]]],
        failed_cells: Iterable[tuple[Line, int]] = (),
    ) -> None:
        """`failed_cells` are those with a formula error (see `MemberTable`). They change no stored value."""
        members = Member.objects.unmerged().select_related("municipality").defer("search_vector")
        self.members = list(members.prefetch_related("areas", "steps"))
        self.by_code = {member.company_code: member for member in self.members if member.company_code}
        self.by_name: dict[str, list[Member]] = defaultdict(list)
        for member in self.members:
            self.by_name[member.name.casefold()].append(member)
        self.lines: dict[int, Line] = {}  # by the member's id(): new ones have no key yet
        self.errors: list[tuple[Line, str, str, str]] = []
        self.effects: list[RowEffect] = []  # of rows that change something
        self.unchanged = 0
        found, self.left_out = members_among(
            titles, columns, rows, self.is_known
        )  # rows about no member, each with its text
        self.cells = Cells(months_come_first(cells.get("joined_on", "") for _line, cells in found))
        failed = {(line, columns[place]) for line, place in failed_cells}
        self.skipped_cells: list[tuple[Line, str]] = []  # The line and column of each failed cell in a member's row.
        for line, cells in found:
            skipped = [column for column in cells if (line, column) in failed]
            self.skipped_cells += [(line, column) for column in skipped]
            reasons = self.take(line, cells, skipped)
            self.errors += [(line, column, reasons[column], cells["name"]) for column in cells if column in reasons]
        self.refuse_taken_names()
        order = {line: place for place, (line, _cells) in enumerate(found)}
        self.errors.sort(key=lambda error: order[error[0]])

    @property
    def added(self) -> list[Member]:
        return [effect.member for effect in self.effects if effect.is_new]

    @property
    def updated(self) -> list[Member]:
        return [effect.member for effect in self.effects if not effect.is_new]

    @property
    def inactive(self) -> list[Member]:
        """Those in the file that are suspended or former members, which no import changes."""
        return [member for member in self.members if id(member) in self.lines and member.status != Member.Status.ACTIVE]

    def is_known(self, cells: dict[str, str]) -> bool:
        return cells["name"].casefold() in self.by_name or clean_code(cells.get("company_code", "")) in self.by_code

    def take(self, line: Line, cells: dict[str, str], skipped: Collection[str]) -> dict[str, str]:
        """Add or update the member of one row, apart from the `skipped` columns. Returns why it is refused,
        by column.
        """
        values: dict[str, Any] = {}
        unread: dict[str, str] = {}
        for column, cell in cells.items():
            try:
                values[column] = self.cells.read(column, cell)
            except ValidationError as error:
                unread[column] = " ".join(error.messages)
        areas = values.pop("areas", None)
        if unread:
            return unread | faults(Member(**values), values)  # all that is wrong is told at once
        legal_name = ""
        if "legal_name" not in values and values["name"].casefold() not in self.by_name:
            values["name"], legal_name = short_and_legal(values["name"])
        same = self.named(values)
        if legal_name and not same:
            values["legal_name"] = legal_name
        if len(same) > 1:
            said = ngettext(
                "%(count)d member has this name: enter the company code.",
                "%(count)d members have this name: enter the company code.",
                len(same),
            )
            return {"name": said % {"count": len(same)}}
        member = same[0] if same else Member()
        if id(member) in self.lines:
            column = "company_code" if values.get("company_code") else "name"
            return {column: _("The same organisation as in line %(line)s.") % {"line": self.lines[id(member)]}}
        values = {column: value for column, value in values.items() if column not in skipped}
        if "areas" in skipped:
            areas = None
        before = {column: getattr(member, column) for column in values}
        for column, value in values.items():
            setattr(member, column, value)
        if refused := faults(member, values) or (refused_day(member, before) if same else {}):
            for column, value in before.items():
                setattr(member, column, value)
            return refused
        changes = {column: (old, new) for column, old in before.items() if (new := getattr(member, column)) != old}
        has = list(member.areas.all()) if same else []
        if areas is not None and set(areas) != set(has):
            changes["areas"] = (has, areas)
        if changes or not same:
            self.effects.append(RowEffect(line, member, not same, changes))
        else:
            self.unchanged += 1
        # Later rows with the same code or name are about this one.
        self.lines[id(member)] = line
        self.by_name[member.name.casefold()].append(member)
        if member.company_code:
            self.by_code[member.company_code] = member
        return {}

    def named(self, values: dict[str, Any]) -> list[Member]:
        """The members that a row may be about: the one with its company code, else those with its name."""
        code = values.get("company_code", "")
        if code in self.by_code:
            return [self.by_code[code]]
        # The same name under another code is another organisation.
        named = self.by_name.get(values["name"].casefold(), [])
        return list({id(member): member for member in named if not (code and member.company_code)}.values())

    def refuse_taken_names(self) -> None:
        """After the last row: a member gets no name that another one has then, as at the desk; two may change theirs
        over.
        """
        names: dict[str, list[Member]] = defaultdict(list)
        for member in (*self.members, *self.added):
            names[member.name.casefold()].append(member)
        refusal = _("There is a member with this name: {member}. If it is the same organisation, merge the two.")
        refused = []
        for effect in self.effects:
            old, new = effect.changes.get("name", ("", ""))
            others = [member for member in names[new.casefold()] if member is not effect.member]
            if others and not effect.is_new and old.casefold() != new.casefold():
                self.errors.append((effect.line, "name", refusal.format(member=others[0]), new))
                refused.append(effect)
        for effect in refused:
            self.effects.remove(effect)
            effect.member.name = effect.changes["name"][0]
        if refused:
            self.refuse_taken_names()  # one of these names may have been promised to another member

    def alike(self) -> dict[Line, str]:
        """By the line of a new member one that it may be: called so too, or once, but for legal form, quotation marks
        and diacritics.
        """
        new = [(effect.line, effect.member) for effect in self.effects if effect.is_new]
        names = [
            (line, member, [member.name, member.legal_name, *member.former_names.splitlines()])
            for line, member in (*((0, member) for member in self.members if new), *new)
        ]
        words = key_words({name for _line, _member, called in names for name in called})
        first: dict[frozenset[str], Member] = {}
        found: dict[Line, str] = {}
        for line, member, called in names:
            for key in filter(None, (words[name] for name in called)):
                other = first.setdefault(key, member)
                if line and other is not member and not (other.company_code and member.company_code):
                    found.setdefault(line, other.name)
        return found

    def write(self) -> None:
        """Write what the rows asked for, in few statements: the register is locked meanwhile."""
        links = Member.areas.through.objects
        added, updated = self.added, self.updated
        slugs = set(MemberAddress.objects.values_list("slug", flat=True))
        for number, member in enumerate(added, number_after_the_last(Member)):
            member.number, member.slug = number, Member.free_slug(member.name, slugs)
        Member.objects.bulk_create(added, batch_size=BATCH)
        chosen = [(effect.member, effect.changes["areas"][1]) for effect in self.effects if "areas" in effect.changes]
        links.filter(member__in=[member.pk for member, _areas in chosen]).delete()
        links.bulk_create(
            [links.model(member_id=member.pk, area=area) for member, areas in chosen for area in areas],
            batch_size=BATCH,
        )
        columns = {column for effect in self.effects if not effect.is_new for column in effect.changes} - {"areas"}
        now = timezone.now()
        for member in updated:
            member.updated_at = now
        Member.objects.bulk_update(updated, [*columns, "updated_at"], batch_size=BATCH)
        for effect in self.effects:
            before = {column: old for column, (old, _new) in effect.changes.items()}
            name = before.get("contact_name", effect.member.contact_name)
            contact_replaced(effect.member, before.get("contact_email", ""), name)


def refused_day(member: Member, before: dict[str, Any]) -> dict[str, str]:
    """Why the member cannot have joined on its new day."""
    if member.joined_on != before.get("joined_on", member.joined_on):
        try:
            refuse_joining_too_late(member.joined_on, member, before["joined_on"])
        except ValidationError as error:
            return {"joined_on": " ".join(error.messages)}
    return {}


def faults(member: Member, columns: Collection[str]) -> dict[str, str]:
    """Why the model refuses the member's values in these columns, by column; a municipality is one of those that there
    are.
    """
    try:
        member.clean_fields(
            exclude={field.name for field in member._meta.fields}.difference(columns) | {"municipality"}
        )
    except ValidationError as error:
        return {column: " ".join(reasons) for column, reasons in error.message_dict.items()}
    return {}
