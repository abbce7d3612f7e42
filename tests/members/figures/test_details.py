"""Tests of the size and the activity code that go with a member's yearly figures."""

import pytest
from django.utils import timezone

from members.desk.merging import merge_members
from members.figures.forms import FiguresForm
from members.figures.merging import describe_dropped_figures
from members.figures.reports import sme_count_rows
from members.figures.years import figures_by_member, open_request_or_latest_figures
from members.models import Member, YearlyFigures, YearlyFiguresEvent
from tests.support import desk_pages
from tests.support.figures.factories import ASK, FUNDER, TABLE, YEAR, answer, inputs, member, representative
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
FORM = "/mano-organizacija/alfa/rodikliai/"


def type_at_desk(of, year=YEAR, **typed):
    [figures] = [figures for figures in figures_by_member(year) if figures.member == of]
    form = FiguresForm(typed, figures)
    assert form.is_valid()
    form.save_at_desk()


@pytest.mark.parametrize(
    ("typed", "code"),
    [
        ("25.11", "25.11"),
        ("251100", "25.11.00"),
        ("25.11.00", "25.11.00"),
        ("C25.11", "25.11"),
        (" c 25\xa011 ", "25.11"),
        ("01,11", "01.11"),
        ("25.11 – Metalo konstrukcijų gamyba", "25.11"),
    ],
)
def test_a_code_is_read_as_people_type_it(typed, code):
    form = FiguresForm({"activity_code": typed}, YearlyFigures())
    assert form.is_valid()
    assert form.changes == {"activity_code": code}


@pytest.mark.parametrize("typed", ["25", "00.00", "1.11", "11100", "25.11, 28.99", "gamyba"])
def test_what_is_not_one_whole_code_is_refused(typed):
    assert list(FiguresForm({"activity_code": typed}, YearlyFigures()).errors) == ["activity_code"]


def test_earlier_details_are_proposed_and_saving_states_or_takes_them_back(client):
    alfa = member("Alfa")
    answer(alfa, year=YEAR - 3, size_class="micro", activity_code="01.11")
    answer(alfa, year=YEAR - 2, size_class="small")
    YearlyFigures.objects.create(member=alfa, year=YEAR, asked_at=timezone.now())
    client.force_login(representative(alfa))
    page = client.get(FORM)
    assert '<option value="small" selected>' in markup(page)

    client.post(FORM, inputs(page) | {"size_class": "small"})
    assert alfa.yearly_figures.get(year=YEAR).stated == {"size_class": "small", "activity_code": "01.11"}
    client.post(FORM, inputs(client.get(FORM)) | {"size_class": ""})
    assert figures_by_member(YEAR)[0].details == {"size_class": "", "activity_code": "01.11"}


def test_what_the_desk_types_is_logged_but_is_neither_an_answer_nor_a_request():
    alfa = member()
    type_at_desk(alfa, size_class="small")
    figures = alfa.yearly_figures.get()
    assert figures.answered_at is None
    assert not figures.is_open_request
    assert YearlyFiguresEvent.objects.get().pgh_label == "saved"

    type_at_desk(alfa, size_class="")
    assert not alfa.yearly_figures.exists()


def test_a_member_that_only_corrects_its_size_has_not_answered(client):
    alfa = member("Alfa")
    type_at_desk(alfa, size_class="small")
    client.force_login(representative(alfa))
    client.post(FORM, inputs(client.get(FORM)) | {"size_class": "micro"})
    figures = alfa.yearly_figures.get()
    assert (figures.size_class, figures.answered_at) == ("micro", None)


def test_typing_at_the_desk_leaves_an_answer_without_figures_as_it_is():
    answered = answer()
    type_at_desk(answered.member, size_class="small")
    type_at_desk(answered.member, size_class="")
    assert YearlyFigures.objects.get().answered_at == answered.answered_at


def test_clearing_the_figures_keeps_the_size(desk):
    alfa = answer(employees=5, size_class="small").member
    desk.post(TABLE, inputs(desk.get(TABLE)) | {f"{alfa.pk}-employees": ""})
    figures = alfa.yearly_figures.get()
    assert figures.size_class == "small"
    assert not figures.is_open_request


def test_a_member_that_cannot_be_emailed_is_asked_whenever_its_size_was_typed(desk):
    representative(member())
    before = member()
    after = member()
    type_at_desk(before, size_class="small")
    desk.post(ASK, inputs(desk.get(ASK)))
    type_at_desk(after, size_class="small")
    assert before.yearly_figures.get().is_open_request
    assert after.yearly_figures.get().is_open_request


def test_a_size_for_a_later_year_does_not_hide_the_members_answer():
    answered = answer(employees=5)
    type_at_desk(answered.member, year=YEAR + 1, size_class="small")
    assert open_request_or_latest_figures(answered.member) == answered


def test_a_cluster_that_has_only_typed_sizes_is_not_prompted_to_ask_for_figures(desk):
    type_at_desk(member(), year=YEAR - 1, size_class="small")
    assert "figures-to-ask" not in desk_pages.waits(desk)


def test_the_desk_replaces_a_size_that_arrived_meanwhile_only_after_it_was_shown(desk):
    alfa = member()
    page = desk.get(FUNDER)
    answer(alfa, employees=10, size_class="medium", activity_code="25.11")
    typed = {f"{alfa.pk}-size_class": "small"}

    refused = desk.post(FUNDER, inputs(page) | typed)
    assert "ką tik išsaugojo Vidutinė" in markup(refused)
    desk.post(FUNDER, inputs(refused) | typed)
    figures = alfa.yearly_figures.get()
    assert figures.stated == {"size_class": "small", "activity_code": "25.11"}
    assert figures.known == {"employees": 10}


def test_the_desk_names_the_members_that_lack_a_size_or_a_code(desk):
    answer(member("Alfa"), size_class="small")
    member("Beta")
    member("Kolegija", kind="institution")
    answer(member("Institutas", kind="institution"), activity_code="72.19")
    answer(member("Pernai"), year=YEAR - 1, size_class="small", activity_code="25.11")
    assert "<p>Alfa, Beta, Kolegija</p>" in markup(desk.get(FUNDER))


def test_a_merge_keeps_the_details_of_both_and_says_which_it_drops(coordinator):
    kept = member()
    type_at_desk(kept, size_class="small")
    other = member()
    YearlyFigures.objects.create(member=other, year=YEAR, size_class="large", activity_code="25.11")
    assert len(describe_dropped_figures(kept, other)) == 1

    merge_members(Member.objects.get(pk=kept.pk), Member.objects.get(pk=other.pk), {}, coordinator)
    figures = YearlyFigures.objects.get()
    assert figures.stated == {"size_class": "small", "activity_code": "25.11"}
    assert figures.is_open_request


def test_the_report_counts_smes_among_the_companies_whose_size_is_known():
    member()
    answer(member(kind="institution"), size_class="small")
    answer(year=YEAR + 1, size_class="small")
    assert sme_count_rows(YEAR) == []

    answer(year=YEAR - 1, size_class="micro")
    answer(size_class="medium")
    answer(answer(year=YEAR - 1, size_class="medium").member, size_class="large")
    [row] = sme_count_rows(YEAR)
    assert row.values == [2]
    assert row.caveat.endswith("3 iš 5.")
