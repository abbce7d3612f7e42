"""Finding the member that a row of an imported list is about: by its company code, or else by its name."""

from collections import defaultdict
from collections.abc import Iterable

from django.db.models.functions import Coalesce

from cluster_portal.country.lt.names import split_legal_form, with_lithuanian_quotes
from cluster_portal.country.lt.search import normalised_name_words
from members.import_export.rows import Line
from members.models import Member, MemberEvent


class MemberIndex:
    """The members by company code and by name. They may be unsaved, so they are told apart by `id(member)`."""

    def __init__(self, members: Iterable[Member]) -> None:
        self.by_code: dict[str, Member] = {}
        self.by_name: dict[str, list[Member]] = defaultdict(list)
        self.by_bare_name: dict[str, list[Member]] = defaultdict(list)
        for member in members:
            self.add(member)

    def add(self, member: Member) -> None:
        """Index the member under its present name and code. It can still be found by its earlier ones."""
        self.by_name[_comparable_name(member.name)].append(member)
        for name in filter(None, (member.name, member.legal_name)):
            self.by_bare_name[bare_name(name)].append(member)
        if member.company_code:
            self.by_code[member.company_code] = member

    def has_name(self, name: str) -> bool:
        """Return whether a member has this very name, apart from case and the style of quotation marks."""
        return _comparable_name(name) in self.by_name

    def find(self, name: str, code: str) -> list[Member]:
        """Return the members that a row with this name and company code may be about.

        The code decides if a member has it. Otherwise the closest spelling counts: the whole name, then the row's name
        without its legal form, then both names without theirs, where the member's legal name counts too. A namesake
        with another code or legal form is another organisation.
        """
        if code in self.by_code:
            return [self.by_code[code]]
        bare = bare_name(name)
        form = _legal_form(name)
        for namesakes in (
            self.by_name.get(_comparable_name(name)),
            self.by_name.get(bare),
            self.by_bare_name.get(bare),
        ):
            matches = {id(member): member for member in namesakes or () if _may_be_same(member, code, form)}
            if matches:
                return list(matches.values())
        return []

    def find_contested(self, names_and_codes: Iterable[tuple[str, str]]) -> set[int]:
        """Return the primary keys of the members that fit rows about different organisations equally well.

        For example, a founder that is known only as "Alfa" fits both UAB „Alfa“ and MB „Alfa“.
        """
        codes: dict[int, set[str]] = defaultdict(set)
        forms: dict[int, set[str]] = defaultdict(set)
        for name, code in names_and_codes:
            if code not in self.by_code:
                for member in self.find(name, code):
                    codes[member.pk].add(code)
                    forms[member.pk].add(_legal_form(name))
        return {pk for pk in codes if len(codes[pk] - {""}) > 1 or len(forms[pk] - {""}) > 1}


class FormerNames:
    """The names and codes that members have had, including mistyped ones and those of the records merged into them."""

    def __init__(self, members: Iterable[Member]) -> None:
        self.members = {member.pk: member for member in members}
        history = MemberEvent.objects.annotate(owner=Coalesce("pgh_obj__merged_into", "pgh_obj"))
        self.index = MemberIndex([])
        for pk, name, legal_name, code in history.values_list("owner", "name", "legal_name", "company_code").distinct():
            member = self.members.get(pk)
            if member is None:
                continue
            if (
                name != member.name
                or legal_name not in ("", member.legal_name)
                or code not in ("", member.company_code)
            ):
                # What the portal has learnt since then still tells the member from a namesake.
                known = {"legal_name": legal_name or member.legal_name, "company_code": code or member.company_code}
                self.index.add(Member(pk=pk, name=name, **known))
        # A code that had to be corrected may be another organisation's, so it never counts without the name.
        self.index.by_code.clear()

    def find(self, name: str, code: str) -> list[Member]:
        return [self.members[pk] for pk in {former.pk for former in self.index.find(name, code)}]


class Lookalikes:
    """The members and rows that a row could be confused with if its unreadable company code were left out."""

    def __init__(self, members: list[Member], listed_pks: set[int], names_by_line: dict[Line, list[str]]) -> None:
        """Index the file's names and the stored members, before any row has changed them."""
        self.names_by_line = names_by_line
        named: list[tuple[Member | Line, list[str]]] = [(member, all_names(member)) for member in members]
        named += names_by_line.items()
        self.bare_names = {name: bare_name(name) for _owner, names in named for name in names if name}
        self.words = normalised_name_words(set(self.bare_names.values()))
        self.by_words: dict[frozenset[str], set[Member | Line]] = defaultdict(set)
        for owner, names in named:
            for words in self._words_of(names):
                self.by_words[words].add(owner)
        # A member that no row matches may be in the file under a new name.
        unlisted = [member for member in members if member.pk not in listed_pks]
        self.by_code_end = {end: member for member in unlisted for end in _code_ends(member.company_code)}

    def find(self, line: Line, code: str, matched: Member) -> Member | Line | None:
        """Return another row's line or a member other than `matched` that resembles the row, if there is one."""
        for words in self._words_of(self.names_by_line[line]):
            if others := [owner for owner in self.by_words[words] if owner not in (line, matched)]:
                return min(others, key=str)
        return next((self.by_code_end[end] for end in _code_ends(code) if end in self.by_code_end), None)

    def _words_of(self, names: list[str]) -> list[frozenset[str]]:
        return [self.words[self.bare_names[name]] for name in names if name]


def _code_ends(code: str) -> list[str]:
    """Return the first and the last four digits. One slip in a code of nine digits cannot spoil both."""
    digits = "".join(filter(str.isdigit, code))
    return [f"{digits[:4]}…", f"…{digits[-4:]}"] if digits else []


def all_names(member: Member) -> list[str]:
    return [member.name, member.legal_name, *member.former_names.splitlines()]


def bare_name(name: str) -> str:
    """Return the name in lower case, without its legal form and quotation marks."""
    _form, rest = split_legal_form(name)
    return rest.casefold()


def _comparable_name(name: str) -> str:
    return with_lithuanian_quotes(name).casefold()


def _legal_form(name: str) -> str:
    form, _rest = split_legal_form(name)
    return form


def _may_be_same(namesake: Member, code: str, form: str) -> bool:
    """Return whether a row with this company code and legal form may be about the member that has the same name."""
    if code and namesake.company_code not in ("", code):
        return False
    stored_form = _legal_form(namesake.name) or _legal_form(namesake.legal_name)
    return not form or not stored_form or form == stored_form
