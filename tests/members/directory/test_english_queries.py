"""Tests that English queries find the members whose offers are typed only in Lithuanian, and no other members."""

import pytest
from django.urls import reverse
from django.utils import translation

from members.models import Member
from tests.support import factories

# The names are letters of the Greek alphabet, so that only the offers can match. The offers are names of terms, their
# synonyms, and phrases in the members' own words.
OFFERS = {
    "Alfa": ["CNC frezavimas"],
    "Beta": ["aliuminio detalių frezavimas"],
    "Gama": ["tekinimo darbai", "vielinė elektroerozija"],
    "Delta": ["nerūdijančio plieno suvirinimas TIG būdu"],
    "Epsilon": ["pjovimas lazeriu", "skardos lankstymas"],
    "Dzeta": ["šaltasis štampavimas", "pjovimas vandens srove"],
    "Eta": ["aliuminio lydinių liejimas slėgiu"],
    "Teta": ["dažymas milteliniu būdu"],
    "Jota": ["karštas cinkavimas"],
    "Kapa": ["plastiko liejimas slėgiu"],
    "Lambda": ["presformų gamyba"],
    "Miu": ["medienos CNC frezavimas", "medinių padėklų gamyba"],
    "Niu": ["SMD komponentų montavimas", "kabelių pynių gamyba"],
    "Ksi": ["LED šviestuvų gamyba"],
    "Omikron": ["koordinatiniai matavimai", "matavimo priemonių kalibravimas", "neardomoji kontrolė"],
    "Rho": ["gofruoto kartono dėžės"],
    "Sigma": ["prekių sandėliavimas"],
    "Tau": ["taikomieji moksliniai tyrimai", "dirbtinio intelekto sprendimai"],
    "Ipsilon": ["kontraktinė gamyba"],
    "Fi": ["žalvario detalių gamyba", "minkšti baldai"],
    "Chi": ["gatvių apšvietimas", "siurblių remontas"],
    "Psi": ["knygų spausdinimas"],
    "Omega": ["nestandartinių įrenginių gamyba", "pramoninių robotų programavimas"],
}

# Each query must find exactly these members.
FOUND = {
    "milling": "Alfa Beta",
    "CNC milling": "Alfa",
    "CNC milling services": "Alfa",
    "machining": "Alfa Beta Gama",
    "CNC machining": "Alfa",
    "aluminium milling": "Beta",
    "aluminum": "Beta Eta",
    "turning": "Gama",
    "lathe": "Gama",
    "wire EDM": "Gama",
    "welding": "Delta",
    "TIG welder": "Delta",
    "stainless steel welding": "Delta",
    "laser cutting": "Epsilon",
    "press brake": "Epsilon",
    "sheet metal bending": "Epsilon",
    "metal stamping": "Dzeta",
    "waterjet": "Dzeta",
    "water jet cutting": "Dzeta",
    "die casting": "Eta",
    "foundry": "Eta",
    "metalworking": "Alfa Beta Gama Delta Epsilon Dzeta Eta",
    "powder coating": "Teta",
    "painting": "Teta",
    "galvanising": "Jota",
    "hot dip galvanizing": "Jota",
    "surface treatment": "Teta Jota",
    "plastic injection moulding": "Kapa",
    "plastic molding": "Kapa",
    "tooling": "Lambda",
    "mold making": "Lambda",
    "woodworking": "Miu",
    "wooden pallets": "Miu",
    "SMT": "Niu",
    "PCBA": "Niu",
    "PCB assembly": "Niu",
    "EMS": "Niu",
    "wire harness": "Niu",
    "LED lighting": "Ksi",
    "CMM": "Omikron",
    "calibration": "Omikron",
    "NDT": "Omikron",
    "cardboard boxes": "Rho",
    "packaging": "Rho",
    "warehouse": "Sigma",
    "3PL": "Sigma",
    "R&D": "Tau",
    "artificial intelligence": "Tau",
    "contract manufacturing": "Ipsilon Niu",
    "custom machinery": "Omega",
    "robot integrator": "Omega",
    "automation": "Omega",
    "mold maker": "Lambda",
    "brass parts": "Fi",
    "upholstered furniture": "Fi",
    "street lighting": "Chi",
    "pump repair": "Chi",
    "printing": "Psi",
    "printed circuit board assembly": "Niu",
    # Somebody offers a term that is close to each of these, but nobody offers the thing itself.
    "CNC turning": "",
    "MIG welding": "",
    "plasma cutting": "",
    "iron casting": "",
    "anodizing": "",
    "office furniture": "",
    "copper": "",
}


@pytest.mark.usefixtures("vocabulary")
def test_english_queries_find_exactly_the_members_that_offer_the_thing(client):
    """One test makes all the queries, because loading the vocabulary takes longer than they do."""
    for name, offers in OFFERS.items():
        factories.member(name, offers=offers)
    with translation.override("en"):
        directory = reverse("members:list")
    mistakes = {}
    for query, expected in FOUND.items():
        # The cards would include the near matches that are suggested when nothing is found.
        keys = list(client.get(directory, {"q": query}).context["page_obj"])
        found = set(Member.objects.filter(pk__in=keys).values_list("name", flat=True))
        if found != set(expected.split()):
            mistakes[query] = found
    assert mistakes == {}
