"""Tests that a figure far from last year's is questioned once, on the member's page and at the desk alike."""

import pytest

from members.figures.forms import FiguresForm
from members.models import YearlyFigures
from tests.support.figures.factories import TABLE, YEAR, answer, inputs, known, member, representative
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("at_desk", [False, True])
def test_each_slip_is_questioned_once_together_with_other_doubts(client, coordinator, at_desk):
    alfa = member("Alfa")
    answer(alfa, year=YEAR - 1, turnover=3_200_000)
    answer(alfa)
    client.force_login(coordinator if at_desk else representative(alfa))
    path = TABLE if at_desk else "/mano-organizacija/alfa/rodikliai/"
    prefix = f"{alfa.pk}-" if at_desk else ""

    large = client.post(path, inputs(client.get(path)) | {f"{prefix}turnover": "3400000000"})
    assert known(alfa) == {}
    assert f"bent dešimt kartų daugiau nei {YEAR - 1}\xa0m. (3\xa0200\xa0000\xa0€)" in markup(large)
    small = client.post(path, inputs(large) | {f"{prefix}turnover": "3.4", f"{prefix}exports": "5"})
    assert known(alfa) == {}
    assert "bent dešimt kartų mažiau" in markup(small)
    assert "Eksportas didesnis" in markup(small)

    mistyped = client.post(path, inputs(small) | {f"{prefix}employees": "daug"})
    client.post(path, inputs(mistyped) | {f"{prefix}employees": ""})
    client.post(path, inputs(client.get(path)) | {f"{prefix}employees": "3"})
    assert set(known(alfa)) == {"employees", "turnover", "exports"}


@pytest.mark.parametrize("name", YearlyFigures.FIELDS)
@pytest.mark.parametrize(
    ("earlier", "questioned"),
    [({1: 50}, ["0", "5", "500"]), ({1: None, 2: 50, 3: 5}, ["0", "5", "500"]), ({1: 0, 2: 50}, []), ({-1: 50}, [])],
)
def test_a_figure_is_compared_with_the_latest_earlier_one(name, earlier, questioned):
    figures = answer(**{name: 40})
    for years_back, value in earlier.items():
        answer(figures.member, YEAR - years_back, **{name: value})
    typed = ["", "0", "5", "6", "499", "500"]
    assert [text for text in typed if FiguresForm({name: text}, figures).errors] == questioned
