"""The legal forms, grammatical gender and quotation marks of organisations' names in Lithuanian."""

import re

# The feminine and masculine forms of "member" in the phrase "became a member".
FEMININE = "nare"
MASCULINE = "nariu"

# The legal forms of companies. Their nouns (bendrovė, įmonė, bendrija) are feminine.
COMPANY_FORMS = {"uab", "ab", "mb", "iį", "vį", "sį", "tūb", "kūb", "žūb", "oü", "sia", "gmbh", "ltd"}
# The legal forms of other bodies. Their noun (įstaiga) is feminine, but a descriptive noun in the name takes priority.
OTHER_FORMS = {"všį", "bį"}
LEGAL_FORMS = COMPANY_FORMS | OTHER_FORMS
# The register of legal entities often spells a legal form out.
ABBREVIATIONS = {
    "uždaroji akcinė bendrovė": "uab",
    "uždara akcinė bendrovė": "uab",
    "akcinė bendrovė": "ab",
    "mažoji bendrija": "mb",
    "individuali įmonė": "iį",
    "valstybės įmonė": "vį",
    "savivaldybės įmonė": "sį",
    "tikroji ūkinė bendrija": "tūb",
    "komanditinė ūkinė bendrija": "kūb",
    "žemės ūkio bendrovė": "žūb",
    "žemės ūkio kooperatinė bendrovė": "žūkb",
    "žemės ūkio kooperatyvas": "žūk",
    "kooperatinė bendrovė": "kb",
    "viešoji įstaiga": "všį",
    "biudžetinė įstaiga": "bį",
}
ANY_FORM = "|".join(sorted({*LEGAL_FORMS, *ABBREVIATIONS, *ABBREVIATIONS.values()}))
NO_QUOTE = '[^„“”"«»]'
QUOTED_REST = f'[„“”"«](?P<rest>{NO_QUOTE}+)[“”"»]'
# These are the places in which a name can have its legal form.
NAME_SHAPES = [
    re.compile(shape, re.IGNORECASE)
    for shape in (
        # Other words may come first, as in: Lietuvos ir Danijos UAB „Alfa“.
        rf"{NO_QUOTE}*?\b(?P<form>{ANY_FORM})[ ,.]*{QUOTED_REST}[,.]?",
        rf"{QUOTED_REST}[ ,(]*(?P<form>{ANY_FORM}|)[.)]?",
        rf"(?P<rest>{NO_QUOTE}+), ?(?P<form>{ANY_FORM})",
        rf"(?P<form>{ANY_FORM}) (?P<rest>{NO_QUOTE}+)",
        # The other forms usually follow a genitive, which is no name by itself, as in "J. Jonaičio IĮ".
        rf"(?P<rest>{NO_QUOTE}*\w) (?P<form>uab|ab|mb)",
    )
]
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
    gets no more.
    """
    name = collapse_whitespace(name)
    if IN_QUOTES.search(name):
        return with_lithuanian_quotes(name)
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
    legal = with_lithuanian_quotes(name)
    _form, short = split_legal_form(legal)
    # A descriptive name, such as "VšĮ Kauno mokslo parkas", stays whole.
    if legal.endswith(short) and (short == legal or _ends_in_organisation_noun(short)):
        return legal, ""
    return short, legal


def split_legal_form(name: str) -> tuple[str, str]:
    """Return the name's legal form as a lower-case abbreviation, and the rest of it without quotation marks.

    The form is "" if the name has none or cannot be split, as that of a company's branch cannot.
    """
    name = with_lithuanian_quotes(name)
    for shape in NAME_SHAPES:
        if match := shape.fullmatch(name):
            form = match["form"].lower()
            return ABBREVIATIONS.get(form, form), match["rest"].strip()
    return "", name


def with_lithuanian_quotes(name: str) -> str:
    """Replace straight quotation marks, and two commas that stand for an opening one, with „ and “."""
    return re.sub(r'(?:"|,,)([^"“”]{0,200})["“”]', r"„\1“", name)


def has_company_form(name: str) -> bool:
    """Return whether the name has a company's legal form, such as UAB, outside quotation marks."""
    form, _rest = split_legal_form(name)
    return not COMPANY_FORMS.isdisjoint([form, *words_outside_quotes(name)])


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
    return _lower_case_words(QUOTED.sub(" ", name))


def _lower_case_words(text: str) -> list[str]:
    """Split the text into lower-case words that consist only of letters."""
    return WORD.findall(text.lower())


def collapse_whitespace(text: str) -> str:
    return " ".join(text.split())
