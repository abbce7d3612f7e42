"""The grammatical gender and the quotation marks of organisations' names in Lithuanian sentences."""

import re

# The feminine and masculine forms of "member" in the phrase "became a member".
FEMININE = "nare"
MASCULINE = "nariu"

# The legal forms of companies. Their nouns (bendrovė, įmonė, bendrija) are feminine.
COMPANY_FORMS = {"uab", "ab", "mb", "iį", "vį", "sį", "tūb", "kūb", "žūb", "oü", "sia", "gmbh", "ltd"}
# The legal forms of other bodies. Their noun (įstaiga) is feminine, but a descriptive noun in the name takes priority.
OTHER_FORMS = {"všį", "bį"}
LEGAL_FORMS = COMPANY_FORMS | OTHER_FORMS
# Descriptive nouns that say what kind of organisation it is. Only nominatives are listed, because a genitive such as
# "universiteto" refers to another organisation.
HEAD_NOUNS = frozenset(
    (
        "bendrovė",
        "įmonė",
        "zona",
        "lez",
        "bendrija",
        "įstaiga",
        "asociacija",
        "kolegija",
        "akademija",
        "mokykla",
        "institucija",
        "organizacija",
        "sąjunga",
        "konfederacija",
        "federacija",
        "agentūra",
        "laboratorija",
        "draugija",
        "taryba",
        "savivaldybė",
        "ligoninė",
        "klinika",
        "grupė",
        "gamykla",
        "gimnazija",
        "biblioteka",
        "platforma",
        "universitetas",
        "institutas",
        "parkas",
        "fondas",
        "centras",
        "klasteris",
        "tinklas",
        "fakultetas",
        "bankas",
        "susivienijimas",
        "slėnis",
        "inkubatorius",
        "forumas",
        "aljansas",
        "konsorciumas",
        "muziejus",
        "kooperatyvas",
        "biuras",
        "departamentas",
        "rūmai",
    )
)
# The ending of a Lithuanian noun shows its gender. An English noun gets the gender of its Lithuanian translation.
GENDERS = {noun: FEMININE if noun.endswith(("a", "ė", "lez")) else MASCULINE for noun in HEAD_NOUNS} | {
    "company": FEMININE,
    "zone": FEMININE,
    "fez": FEMININE,
    "association": FEMININE,
    "academy": FEMININE,
    "college": FEMININE,
    "school": FEMININE,
    "group": FEMININE,
    "agency": FEMININE,
    "laboratory": FEMININE,
    "university": MASCULINE,
    "institute": MASCULINE,
    "park": MASCULINE,
    "fund": MASCULINE,
    "centre": MASCULINE,
    "center": MASCULINE,
    "cluster": MASCULINE,
    "network": MASCULINE,
    "hub": MASCULINE,
    "valley": MASCULINE,
}
QUOTED = re.compile(r"[„“”\"«](.*?)[“”\"»]")
IN_QUOTES = re.compile(r"[„“”\"«»]")
WORD = re.compile(r"[^\W\d_]+")


def gendered_word_for_member(name: str, legal_name: str, is_company: bool) -> str:
    """Return the Lithuanian word for "member" in the gender of the organisation's name: „nare“ or „nariu“.

    „Nare“ is feminine and „nariu“ is masculine. The first rule that applies decides:

    1. A company's legal form in either name is feminine, even in UAB „Saulės parkas“.
    2. The last noun for a kind of organisation (such as "university" or "zone") outside quotation marks in `name` gives
       its gender. Failing that, the legal forms VšĮ and BĮ are feminine. Failing that, such a noun inside quotation
       marks gives its gender.
    3. The same is tried with `legal_name`.
    4. A company is feminine, and any other body is masculine.
    """
    names = [name, legal_name]
    if any(has_company_form(each) for each in names):
        return FEMININE
    for each in names:
        outside = words_outside_quotes(each)
        if gender := _head_noun_gender(outside):
            return gender
        if OTHER_FORMS & set(outside):
            return FEMININE
        if gender := _head_noun_gender(_lower_case_words(each)):
            return gender
    return FEMININE if is_company else MASCULINE


def quoted_name(name: str, legal_name: str, is_company: bool) -> str:
    """Return an organisation's name with the quotation marks that a Lithuanian sentence needs.

    Examples are „Alfa“, UAB „Alfa“ and Kauno universitetas. Proper names are quoted, but not descriptive ones, which
    end in a noun such as "universitetas". A company's name is always quoted. A name that already has quotation marks
    keeps them.
    """
    name = collapse_whitespace(name)
    if IN_QUOTES.search(name):
        return name
    first, _, rest = name.partition(" ")
    if rest and first.lower() in LEGAL_FORMS:
        if first.lower() in OTHER_FORMS and _ends_in_organisation_noun(rest):
            return name
        return f"{first} „{rest}“"
    before, comma, last = name.rpartition(", ")
    if comma and last.lower() in LEGAL_FORMS:
        return f"{last} „{before}“"
    if not is_company and not has_company_form(legal_name) and _ends_in_organisation_noun(name):
        return name
    return f"„{name}“"


def short_and_legal_names(name: str) -> tuple[str, str]:
    """Return an organisation's short name and legal name: UAB "Alfa" gives the pair Alfa and UAB „Alfa“.

    The short name has no legal form or quotation marks. If the name cannot be shortened, the pair is the name and "".
    """
    legal = re.sub(r'"(.*?)"', r"„\1“", name)
    short = without_legal_form(legal)
    if not short:
        return legal, ""
    return short, legal


def without_legal_form(name: str) -> str:
    """Return the name without its legal form and quotation marks, or "" if it cannot be shortened."""
    if quoted := QUOTED.search(name):
        if LEGAL_FORMS.issuperset(words_outside_quotes(name)):
            return quoted[1]
        return ""
    before, comma, last = name.rpartition(", ")
    if comma and last.lower() in LEGAL_FORMS:
        return before
    first, _, rest = name.partition(" ")
    if first.lower() in LEGAL_FORMS and not _ends_in_organisation_noun(rest):
        return rest
    return ""


def has_company_form(name: str) -> bool:
    """Return whether the name has a company's legal form, such as UAB, outside quotation marks."""
    return not COMPANY_FORMS.isdisjoint(words_outside_quotes(name))


def _ends_in_organisation_noun(name: str) -> bool:
    """Return whether the name ends in a Lithuanian noun that says what kind of organisation it is."""
    name_words = _lower_case_words(name)
    return bool(name_words) and name_words[-1] in HEAD_NOUNS


def _head_noun_gender(name_words: list[str]) -> str | None:
    """Return the grammatical gender of the last word that names a kind of organisation, such as "institutas".

    The result is FEMININE, MASCULINE, or None if there is no such word.
    """
    for word in reversed(name_words):
        if word in GENDERS:
            return GENDERS[word]
    return None


def words_outside_quotes(name: str) -> list[str]:
    """Return the lower-case words of the name that are not in quotation marks."""
    return _lower_case_words(QUOTED.sub(" ", name))


def _lower_case_words(text: str) -> list[str]:
    """Split the text into lower-case words that consist only of letters."""
    return WORD.findall(text.lower())


def collapse_whitespace(text: str) -> str:
    """Strip the text and replace each run of white space, including line breaks, with one space."""
    return " ".join(text.split())
