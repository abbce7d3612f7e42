"""Tests that the home page's figures are honest, and give away no member's private figure."""

from datetime import date

import pytest
from django.utils import translation

from cluster_portal.identity.models import Identity
from cluster_portal.pages.key_figures import active_members_to_count, key_figures
from members.figures.publishing import publish_totals
from tests.support.figures.factories import YEAR, answer, member

pytestmark = pytest.mark.django_db


def shown(language: str = "en", **cluster) -> list[tuple]:
    if "totals_year" in cluster:
        publish_totals(cluster["totals_year"])
    with translation.override(language):
        return [tuple(figure) for figure in key_figures(Identity(**cluster), active_members_to_count())]


def test_a_cluster_of_which_little_is_known_shows_its_beginning():
    assert shown() == []
    member(is_founder=True, employees=40, municipality_id="LT-25")
    member(is_founder=True)
    member()
    assert shown(formed_on=date(2020, 4, 27)) == [
        ("3", "members", None),
        ("2", "founders", None),
        ("2020", "year founded", None),
    ]


def test_a_sum_that_leaves_members_out_says_how_many_it_counts():
    member(employees=1200, municipality_id="LT-25")
    member(employees=40, municipality_id="LT-15")
    assert shown()[1:] == [("1,240", "employees", None), ("2", "municipalities", None)]
    member()
    assert shown()[1:] == [("1,240", "employees", 2), ("2", "municipalities", None)]


def test_private_totals_are_shown_rounded_for_the_chosen_year_if_four_members_contribute():
    for _ in range(3):
        answer(employees=31, turnover=2_412_345)
    assert shown(totals_year=YEAR) == [("3", "members", None)]
    answer(employees=31, turnover=2_412_345)
    assert shown() == shown(totals_year=YEAR - 1) == [("4", "members", None)]
    assert shown(totals_year=YEAR)[1:] == [
        ("120", f"combined workforce of 4 members, {YEAR}", None),
        ("€9.6m", f"combined turnover of 4 members, {YEAR}", None),
    ]


def test_the_private_total_of_employees_is_withheld_if_public_numbers_could_be_subtracted_from_it():
    for _ in range(3):
        answer(member(employees=10), employees=10)
    answer(employees=50)
    assert shown(totals_year=YEAR)[1:] == [("30", "employees", 3)]


@pytest.mark.parametrize(
    ("each", "english", "lithuanian"),
    [(111_111, "€440,000", "440 000 €"), (249_999, "€1m", "1 mln. €"), (30_100_000, "€120m", "120 mln. €")],
)
def test_money_is_written_briefly(each, english, lithuanian):
    for _ in range(4):
        answer(turnover=each)
    assert shown(totals_year=YEAR)[1][0] == english
    assert shown("lt", totals_year=YEAR)[1][0].split() == lithuanian.split()
