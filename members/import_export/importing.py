"""Adding and updating members from the rows of a file. Rows are matched to members by company code, or else by name."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Any

from django.core.exceptions import ValidationError
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from cluster_portal.country.lt.codes import clean_code
from cluster_portal.country.lt.date_parsing import months_come_first
from cluster_portal.country.lt.names import short_and_legal_names
from cluster_portal.country.lt.search import normalised_name_words
from members.bulk_creation import BATCH_SIZE, NewMember, bulk_create_members
from members.import_export.rows import CellParser, Line, split_member_rows
from members.models import Area, Member
from members.organisation.forms import validate_joining_date
from members.people.access import clean_up_replaced_contact, recall_emails_to_old_public_address


@dataclass(frozen=True)
class RowEffect:
    """What one row of a file does to its member. `changes` maps each changed field to its old and new value."""

    line: Line
    member: Member
    is_new: bool
    changes: dict[str, tuple[Any, Any]]

    @property
    def new_areas(self) -> list[Area]:
        """Return the areas that the row gives its member, or an empty list if it does not change them."""
        _old_areas, new_areas = self.changes.get("areas", ([], []))
        return new_areas


class Importer:
    """An import that has been worked out but not yet saved. `save_members` saves it.

    The result depends on all members, so a caller that will write it must lock the member table before creating it.
    """

    def __init__(
        self,
        titles: Sequence[str],
        columns: Sequence[str | None],
        rows: list[tuple[Line, list[str]]],
        failed_cells: Iterable[tuple[Line, int]] = (),
    ) -> None:
        """Validate the rows of a member list and work out what they change, without saving anything.

        `titles` are the file's column titles, and `columns` names the member field of each. `failed_cells` has the line
        and column index of each cell with a formula error. Such cells leave the stored values unchanged.
        """
        members = Member.objects.unmerged().select_related("municipality").defer("search_vector")
        self.members = list(members.prefetch_related("areas", "steps"))
        self.by_code = {member.company_code: member for member in self.members if member.company_code}
        self.by_name: dict[str, list[Member]] = defaultdict(list)
        for member in self.members:
            self.by_name[member.name.casefold()].append(member)
        # The line of each member in the file. The key is `id(member)`, because new members have no primary key yet.
        self.lines: dict[int, Line] = {}

        # The (line, column, reason, name) of each error. Rows with an error are not imported.
        self.errors: list[tuple[Line, str, str, str]] = []
        # One effect for each row that changes something.
        self.effects: list[RowEffect] = []
        self.unchanged = 0
        # The line and column of each formula error in a member's row.
        self.skipped_cells: list[tuple[Line, str]] = []

        # `left_out` has the line and text of each row that is not about a member, such as a heading.
        member_rows, self.left_out = split_member_rows(titles, columns, rows, self.is_existing_member)
        self.parser = CellParser(months_come_first(cells.get("joined_on", "") for _line, cells in member_rows))
        failed = {(line, columns[index]) for line, index in failed_cells}
        for line, cells in member_rows:
            skipped = [column for column in cells if (line, column) in failed]
            self.skipped_cells += [(line, column) for column in skipped]
            reasons = self.apply_row(line, cells, skipped)
            self.errors += [(line, column, reasons[column], cells["name"]) for column in cells if column in reasons]
        self.refuse_taken_names()
        position = {line: index for index, (line, _cells) in enumerate(member_rows)}
        self.errors.sort(key=lambda error: position[error[0]])

    @property
    def added_members(self) -> list[Member]:
        """Return the new members that the import creates."""
        return [effect.member for effect in self.effects if effect.is_new]

    @property
    def updated_members(self) -> list[Member]:
        """Return the existing members that the import changes."""
        return [effect.member for effect in self.effects if not effect.is_new]

    @property
    def inactive_members(self) -> list[Member]:
        """Return the suspended and former members that appear in the file. An import never changes their status."""
        return [member for member in self.members if id(member) in self.lines and member.status != Member.Status.ACTIVE]

    def is_existing_member(self, cells: dict[str, str]) -> bool:
        """Return whether the row has the name or company code of an existing member."""
        return cells["name"].casefold() in self.by_name or clean_code(cells.get("company_code", "")) in self.by_code

    def apply_row(self, line: Line, cells: dict[str, str], skipped: Collection[str]) -> dict[str, str]:
        """Apply one row to a new or existing member in memory, ignoring the `skipped` columns.

        Return the row's error messages by column. If there are any, no member is changed.
        """
        values, errors = self.parse_row(cells)
        areas = values.pop("areas", None)
        if errors:
            # Validate the other cells too, so that the user sees all of the row's errors at once.
            return errors | field_errors(Member(**values), values)

        legal_name = ""
        if "legal_name" not in values and values["name"].casefold() not in self.by_name:
            values["name"], legal_name = short_and_legal_names(values["name"])
        matches = self.matching_members(values)
        if len(matches) > 1:
            message = ngettext(
                "%(count)d member has this name: enter the company code.",
                "%(count)d members have this name: enter the company code.",
                len(matches),
            )
            return {"name": message % {"count": len(matches)}}
        is_new = not matches
        if is_new:
            member = Member()
            if legal_name:
                values["legal_name"] = legal_name
        else:
            member = matches[0]
        if id(member) in self.lines:
            column = "company_code" if values.get("company_code") else "name"
            return {column: _("The same organisation as in line %(line)s.") % {"line": self.lines[id(member)]}}

        values = {column: value for column, value in values.items() if column not in skipped}
        if "areas" in skipped:
            areas = None
        old_values = {column: getattr(member, column) for column in values}
        set_fields(member, values)
        errors = field_errors(member, values)
        if not errors and not is_new:
            errors = joining_date_errors(member, old_values)
        if errors:
            set_fields(member, old_values)
            return errors

        changes = changed_fields(member, old_values, areas, is_new=is_new)
        if changes or is_new:
            self.effects.append(RowEffect(line=line, member=member, is_new=is_new, changes=changes))
        else:
            self.unchanged += 1
        self.index_member(member, line)
        return {}

    def parse_row(self, cells: dict[str, str]) -> tuple[dict[str, Any], dict[str, str]]:
        """Convert a row's cells to field values. Return the values and the error messages, both by column."""
        values = {}
        errors = {}
        for column, cell in cells.items():
            try:
                values[column] = self.parser.parse_cell(column, cell)
            except ValidationError as error:
                errors[column] = " ".join(error.messages)
        return values, errors

    def index_member(self, member: Member, line: Line) -> None:
        """Record the member's line, name and company code, so that later rows about the same member are detected."""
        self.lines[id(member)] = line
        self.by_name[member.name.casefold()].append(member)
        if member.company_code:
            self.by_code[member.company_code] = member

    def matching_members(self, values: dict[str, Any]) -> list[Member]:
        """Return the existing or already imported members that a row's `values` may refer to.

        If a member has the row's company code, the list contains only that member. Otherwise it contains the members
        with the row's name, ignoring case. A namesake is skipped if it and the row have different company codes.
        """
        code = values.get("company_code", "")
        if code in self.by_code:
            return [self.by_code[code]]
        matches = {}
        for member in self.by_name.get(values["name"].casefold(), []):
            # A member with the same name but a different code is a different organisation.
            if not (code and member.company_code):
                matches[id(member)] = member
        return list(matches.values())

    def refuse_taken_names(self) -> None:
        """Reject the rows that rename a member to a name that another member will have after the import.

        This runs after the last row, so that two members can swap their names.
        """
        names: dict[str, list[Member]] = defaultdict(list)
        for member in (*self.members, *self.added_members):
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
            # These members keep their old names, which other rows may have been about to take.
            self.refuse_taken_names()

    def possible_duplicates(self) -> dict[Line, str]:
        """Return `{line in the file: name of a similar member}` for each new member that may be a duplicate.

        Current, legal and former names are compared, ignoring legal form, quotation marks, diacritics and word order.
        Two members that both have a company code are never reported.
        """
        new_effects = [effect for effect in self.effects if effect.is_new]
        if not new_effects:
            return {}
        names = set()
        for member in (*self.members, *self.added_members):
            names.update(all_names(member))
        words_of_name = normalised_name_words(names)

        first_with_words: dict[frozenset[str], Member] = {}
        for member in self.members:
            for name in all_names(member):
                first_with_words.setdefault(words_of_name[name], member)

        duplicates: dict[Line, str] = {}
        for effect in new_effects:
            for name in all_names(effect.member):
                words = words_of_name[name]
                if not words:
                    continue
                other = first_with_words.setdefault(words, effect.member)
                if other is not effect.member and not (other.company_code and effect.member.company_code):
                    duplicates.setdefault(effect.line, other.name)
        return duplicates

    def save_members(self) -> list[str]:
        """Save the new and changed members, and end the access of contact persons who were replaced.

        Return sentences that say what those people lost. The caller must have locked the member table. Bulk queries
        keep that lock short.
        """
        self._create_members()
        self._replace_areas()
        self._update_members()
        consequences = []
        for effect in self.effects:
            old_values = {column: old for column, (old, _new) in effect.changes.items()}
            old_name = old_values.get("contact_name", effect.member.contact_name)
            sentences = clean_up_replaced_contact(effect.member, old_values.get("contact_email", ""), old_name)
            consequences += [f"{effect.member.name}: {sentence}" for sentence in sentences]
            recall_emails_to_old_public_address(effect.member, old_values.get("email", ""))
        return consequences

    def _create_members(self) -> None:
        """Save the new members with their areas."""
        bulk_create_members([NewMember(effect.member, effect.new_areas) for effect in self.effects if effect.is_new])

    def _replace_areas(self) -> None:
        """Rewrite the many-to-many rows of the existing members whose areas of activity change."""
        through = Member.areas.through
        effects = [effect for effect in self.effects if "areas" in effect.changes and not effect.is_new]
        through.objects.filter(member__in=[effect.member.pk for effect in effects]).delete()
        links = [through(member_id=effect.member.pk, area=area) for effect in effects for area in effect.new_areas]
        through.objects.bulk_create(links, batch_size=BATCH_SIZE)

    def _update_members(self) -> None:
        """Save the changed fields of the existing members."""
        columns: set[str] = set()
        now = timezone.now()
        for effect in self.effects:
            if not effect.is_new:
                columns.update(effect.changes)
                effect.member.updated_at = now
        columns.discard("areas")
        Member.objects.bulk_update(self.updated_members, [*columns, "updated_at"], batch_size=BATCH_SIZE)


def all_names(member: Member) -> list[str]:
    """Return the member's name, legal name and former names."""
    return [member.name, member.legal_name, *member.former_names.splitlines()]


def set_fields(member: Member, values: dict[str, Any]) -> None:
    """Assign the values to the member's fields without saving."""
    for column, value in values.items():
        setattr(member, column, value)


def changed_fields(
    member: Member, old_values: dict[str, Any], new_areas: list[Area] | None, *, is_new: bool
) -> dict[str, tuple[Any, Any]]:
    """Return `{field name: (old value, new value)}` for the member's fields that differ from `old_values`.

    The key "areas" is included if `new_areas` is given and differs from the member's stored areas of activity.
    """
    changes = {}
    for column, old in old_values.items():
        new = getattr(member, column)
        if new != old:
            changes[column] = (old, new)
    old_areas = [] if is_new else list(member.areas.all())
    if new_areas is not None and set(new_areas) != set(old_areas):
        changes["areas"] = (old_areas, new_areas)
    return changes


def joining_date_errors(member: Member, old_values: dict[str, Any]) -> dict[str, str]:
    """Return `{"joined_on": message}` if the member's changed joining date is too late, and otherwise `{}`.

    The date is too late if it is after a recorded event of that membership, such as a suspension.
    """
    if "joined_on" not in old_values or member.joined_on == old_values["joined_on"]:
        return {}
    try:
        validate_joining_date(member.joined_on, member, old_values["joined_on"])
    except ValidationError as error:
        return {"joined_on": " ".join(error.messages)}
    return {}


def field_errors(member: Member, columns: Collection[str]) -> dict[str, str]:
    """Run the model's validation of these fields, and return the error messages by field.

    The municipality is not validated again, because it was chosen from the existing ones.
    """
    other_fields = {field.name for field in member._meta.fields}.difference(columns)
    try:
        member.clean_fields(exclude=other_fields | {"municipality"})
    except ValidationError as error:
        return {column: " ".join(reasons) for column, reasons in error.message_dict.items()}
    return {}
