"""The members' list of an invented cluster of 24 food firms, as its coordinator keeps it in Excel."""

from datetime import date
from io import BytesIO

from django.utils.text import slugify
from openpyxl import Workbook

from tests.support.factories import company_code

# The coordinator types these names into the set-up form. They are the first five of `FIRMS`.
FOUNDERS = ("Žiedas", "UAB „Rasos pieninė“", "Aukso varpa", "Girios uoga", "Marių žuvis")
# Each firm has its name in the register, its town, its products and its contact person.
FIRMS = (
    ('Uždaroji akcinė bendrovė "ŽIEDAS"', "Kaunas", "Medus, bičių duonelė", "Rūta Žiedienė"),
    ('Uždaroji akcinė bendrovė "Rasos pieninė"', "Utena", "Sūriai, varškė", "Tomas Rasimas"),
    ('Akcinė bendrovė "Aukso varpa"', "Panevėžys", "Miltai, kruopos", "Ona Varpienė"),
    ("Girios uoga, UAB", "Varėna", "Šaldytos uogos", "Jonas Girnius"),
    ("Marių žuvis UAB", "Klaipėda", "Rūkyta žuvis", "Eglė Marytė"),
    ('UAB "Ruginė pluta"', "Vilnius", "Duona, džiūvėsiai", "Darius Rugys"),
    ('Žemės ūkio bendrovė "Dobilų lanka"', "Ariogala", "Pienas", "Aldona Dobilienė"),
    ('UAB "Obelų sodas"', "Anykščiai", "Sultys, obuolių sūriai", "Mantas Obelis"),
    ('MB "Saldus kąsnis"', "Kaunas", "Saldainiai", "Ieva Kazlaitė"),
    ('UŽDAROJI AKCINĖ BENDROVĖ "KADAGIO DŪMAS"', "Tauragė", "Dešros, kumpiai", "Petras Kadagys"),
    ('Kooperatinė bendrovė "Lygumų daržai"', "Šiaulių r.", "Daržovės", "Vida Lygienė"),
    ("UAB Sėmenėlis", "Biržai", "Aliejus", "Linas Sėmėnas"),
    ('Lietuvos ir Danijos uždaroji akcinė bendrovė "Šerkšnelis"', "Mažeikiai", "Ledai", "Asta Šerkšnienė"),
    ('UAB "Čiobrelių pieva"', "Švenčionys", "Žolelių arbatos", "Gintarė Pievaitė"),
    ('AB "Versmės gira"', "Birštonas", "Gira, mineralinis vanduo", "Saulius Versmys"),
    ("Traškutis, MB", "Alytus", "Daržovių traškučiai", "Lukas Traškus"),
    ('UAB "Raiboji vištelė"', "Kaišiadorys", "Kiaušiniai", "Daiva Raibienė"),
    ('Uždaroji akcinė bendrovė "Krienų rūsys"', "Kėdainiai", "Padažai, raugintos daržovės", "Rimas Krienas"),
    ('UAB "Baravykynė"', "Druskininkai", "Džiovinti grybai", "Jurga Šilaitė"),
    ('IĮ "Močiutės šakotis"', "Marijampolė", "Šakočiai", "Birutė Šakienė"),
    ("Avižėlė LT UAB", "Radviliškis", "Dribsniai, kruopos", "Paulius Avižius"),
    ('UAB "Ryto pupelė"', "Vilnius", "Skrudinta kava", "Monika Rytė"),
    ('Mažoji bendrija "Ožkų kalva"', "Molėtai", "Sūriai", "Andrius Kalvis"),
    ('UAB "Gardi pakuotė"', "Jonava", "Maisto pakuotės", "Neringa Gardienė"),
)


def contact_email(index: int) -> str:
    """Return the email address of the contact person of the firm with this index in `FIRMS`."""
    return f"{slugify(FIRMS[index][3]).replace('-', '.')}@example.org"


def rows() -> list[list[object]]:
    """Return the column titles and the firms' rows. Every second firm has a billing email.

    Three values cannot be read: the small town in the 7th row, a bare year in the 8th and two emails in the 9th.
    """
    firms: list[dict[str, object]] = [
        {
            "Eil. Nr.": index + 1,
            "Įmonės pavadinimas": name,
            "Įmonės kodas": int(company_code(7000 + index)),
            "Miestas": town,
            "Produkcija": products,
            "Darbuotojų sk.": 4 + index * 37 % 140,
            "Narys nuo": date(2021 + index // 5, 3, 15),
            "Kontaktinis asmuo": contact,
            "El. paštas": contact_email(index),
            "Tel.": f"+370 600 000{index:02}",
            "El. paštas sąskaitoms": None if index % 2 else f"buhalterija{index + 1}@example.org",
        }
        for index, (name, town, products, contact) in enumerate(FIRMS)
    ]
    firms[7]["Narys nuo"] = 2022
    firms[8]["El. paštas"] = f"{contact_email(8)}; saldus@example.org"
    return [list(firms[0]), *(list(firm.values()) for firm in firms)]


def workbook() -> bytes:
    """Return the list as an XLSX file, with a heading above the table."""
    book = Workbook()
    for row in (["Maisto klasterio nariai"], [], *rows()):
        book.worksheets[0].append(row)
    content = BytesIO()
    book.save(content)
    return content.getvalue()
