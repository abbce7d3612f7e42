"""Lithuanian phrases that are hard to store: lists of nouns with short stems."""

from django.db import connection

LISTS = ["Medinių langų ir durų gamyba", "Jūrinio vėjo parkų aptarnavimas", "Metalinių durų ir langų gamyba"]
SHORT_NOUNS = [
    "ratų",
    "durų",
    "lovų",
    "langų",
    "stalų",
    "kėdžių",
    "dėžių",
    "indų",
    "vartų",
    "tvorų",
    "laidų",
    "tiltų",
    "namų",
    "batų",
    "rėmų",
    "varpų",
]


def add_member_in_any_release(name: str, offers: list[str]) -> None:
    """Add a copy of the last member with this name and these offers. The models do not fit an earlier release."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT string_agg(quote_ident(column_name), ', ') FROM information_schema.columns"
            " WHERE table_schema = 'public' AND table_name = 'members_member' AND is_generated = 'NEVER'"
            " AND column_name NOT IN ('id', 'name', 'offers', 'number', 'slug', 'company_code', 'status')"
        )
        [copied] = cursor.fetchone()
        cursor.execute(
            f"INSERT INTO members_member (name, offers, number, slug, company_code, status, {copied})"
            f" SELECT %s, %s::varchar[], number + 1, 'narys-' || number + 1, '', 'active', {copied}"
            " FROM members_member ORDER BY number DESC NULLS LAST LIMIT 1",
            [name, offers],
        )
