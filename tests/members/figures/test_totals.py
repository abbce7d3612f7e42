"""Tests of which figures count towards a year's totals, of which totals may leave the desk, and of merging."""

from datetime import date
from decimal import Decimal

import pytest
from django.utils import timezone

from members.desk.merging import merge_members
from members.figures.disclosure import why_withheld
from members.figures.totals import Total, calculate_totals
from members.figures.years import default_year, members_at_year_end
from members.models import Member, MembershipStep, YearlyFigures, YearlyFiguresEvent
from tests.support.figures.factories import YEAR, answer, known, member

pytestmark = pytest.mark.django_db


def former(name, left_on):
    left = member(name, status="former")
    MembershipStep.objects.create(member=left, kind="end", day=left_on, joined_on=left.joined_on, reason="Išstojo")
    return left


def test_each_total_counts_its_own_answers_and_zero_is_an_answer():
    answer(employees=10, turnover=Decimal("1200000.50"), exports=0)
    answer(employees=5)
    answer(year=YEAR - 1, employees=1000)
    found = [(total.name, total.value, total.answers) for total in calculate_totals(YEAR)]
    assert found == [("employees", 15, 2), ("turnover", Decimal("1200000.50"), 1), ("exports", 0, 1)]


@pytest.mark.parametrize(
    ("name", "private", "stating_employees", "may_leave"),
    [
        ("exports", [5, 5, 5, 5], [], True),
        ("exports", [5, 5, 5, 0, 0], [], False),
        ("turnover", [100, 90, 5, 5], [], True),
        ("turnover", [100, 90, 5, 4], [], False),
        ("turnover", [1, 1, 1, 1, 1, 900], [], False),
        ("turnover", [5], [5, 5, 5], True),
        ("employees", [5, 5, 5], [5, 5, 5], False),
        ("employees", [], [5, 5, 5, 5], True),
        ("employees", [], [5, 5, 5], False),
        ("employees", [5, 5, 5, 5], [0, 900], True),
        ("employees", [900, 5, 5, 5], [900, 900], False),
    ],
)
def test_a_total_leaves_the_desk_only_if_private_answers_hide_each_other(name, private, stating_employees, may_leave):
    total = Total(name, dict(enumerate(stating_employees + private)))
    assert (why_withheld(total, range(len(stating_employees))) == "") == may_leave


def test_a_year_has_those_who_were_members_on_its_last_day():
    counted = [
        member("Senas"),
        member("Paskutinę dieną", joined_on=date(YEAR, 12, 31)),
        member("Be datos", joined_on=None),
        member("Sustabdytas", status="suspended"),
        former("Išstojo vėliau", date(YEAR + 1, 1, 1)),
    ]
    others = [
        member("Naujas", joined_on=date(YEAR + 1, 1, 1)),
        member("Klaida", status="mistake"),
        former("Išstojo", date(YEAR, 6, 1)),
    ]
    for one in [*counted, *others]:
        answer(one, employees=1)
    assert set(members_at_year_end(YEAR)) == set(counted)
    assert calculate_totals(YEAR)[0].value == len(counted)


def test_the_desk_opens_last_year_unless_it_had_no_members_or_this_year_was_asked_for():
    member(joined_on=date(YEAR + 1, 1, 1))
    assert default_year() == YEAR + 1
    old = member()
    assert default_year() == YEAR
    YearlyFigures.objects.create(member=old, year=YEAR + 1, asked_at=timezone.now())
    assert default_year() == YEAR + 1


@pytest.mark.parametrize("asked", ["Alfa", "Beta"])
def test_merging_keeps_every_known_figure_and_logs_no_new_request(asked, coordinator):
    kept = member("Alfa")
    other = member("Beta")
    answer(kept, employees=10, exports=0)
    answer(other, employees=99, turnover=500, exports=7)
    answer(other, year=YEAR - 1, research=3)
    YearlyFigures.objects.filter(member__name=asked, year=YEAR).update(asked_at=timezone.now())

    merge_members(Member.objects.get(pk=kept.pk), Member.objects.get(pk=other.pk), {}, coordinator)

    assert known(kept) == {"employees": 10, "turnover": 500, "exports": 0}
    assert known(kept, YEAR - 1) == {"research": 3}
    assert kept.yearly_figures.get(year=YEAR).asked_at
    assert YearlyFiguresEvent.objects.filter(pgh_label="asked").count() == 1


def test_a_member_without_a_joining_date_keeps_the_years_before_it_left():
    left = member("Alfa", status="former")
    Member.objects.update(joined_on=None)
    MembershipStep.objects.create(member=left, kind="end", day=date(YEAR + 1, 1, 1))
    answer(left, employees=10)
    assert [total.value for total in calculate_totals(YEAR)] == [10]
    assert not members_at_year_end(YEAR + 1)
