"""Tests of asking members for their figures, and of their answers."""

from datetime import timedelta

import pytest
from django.db.models import F
from django.utils import timezone

from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import YearlyFigures, YearlyFiguresEvent
from tests.support.figures.factories import ASK, YEAR, answer, inputs, known, member, representative
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
FORM = "/mano-organizacija/alfa/rodikliai/"


def emails():
    return sorted(OutgoingMail.objects.filter(kind__startswith="figures").values_list("kind", "to"))


@pytest.fixture
def alfa(client):
    """Create a member that has been asked for its figures, and log in its main representative."""
    asked = member("Alfa")
    YearlyFigures.objects.create(member=asked, year=YEAR, asked_at=timezone.now())
    client.force_login(representative(asked))
    return asked


def test_main_representatives_are_asked_once_and_those_who_cannot_be_are_named(client, coordinator):
    alfa = member("Alfa")
    representative(alfa, email="ona@example.org", language="en")
    representative(alfa, "editor")
    representative(answer(employees=1).member)
    nobodys = member("Be atstovo")
    BadAddress.objects.create(address=representative(member("Nepasiekiamas")).email, answer="550")
    representative(member("Sustabdytas", status="suspended"))
    client.force_login(coordinator)

    page = client.get(ASK)
    for text in ("Be atstovo", "Nepasiekiamas", "Sustabdytas", "ona@example.org", "Please give the figures of “Alfa”"):
        assert text in markup(page)
    assert emails() == []

    client.post(ASK, inputs(page))
    assert "šiandien jau išsiųsti" in markup(client.post(ASK, inputs(page)))
    assert emails() == [("figures_asked", "ona@example.org")]
    text = OutgoingMail.objects.get(kind="figures_asked").content.text
    assert f"/en/my-organisation/alfa/figures/?year={YEAR}" in text
    assert nobodys.yearly_figures.get().asked_at is None
    assert [event.member for event in YearlyFiguresEvent.objects.filter(pgh_label="asked")] == [alfa]


def test_later_the_step_reminds_only_those_who_have_not_answered(client, coordinator):
    for name in ("tyli", "atsako", "naujas"):
        one = member(name)
        representative(one, email=f"{name}@example.org")
        if name != "naujas":
            YearlyFigures.objects.create(member=one, year=YEAR, asked_at=timezone.now() - timedelta(days=7))
    client.force_login(coordinator)
    page = client.get(ASK)
    YearlyFigures.objects.filter(member__name="atsako").update(answered_at=F("asked_at"))
    client.post(ASK, inputs(page))
    assert emails() == [("figures_asked", "naujas@example.org"), ("figures_reminder", "tyli@example.org")]


def test_a_person_who_represents_two_members_is_asked_for_each(client, coordinator):
    ona = representative(member())
    member().representatives.create(user=ona, role="owner")
    client.force_login(coordinator)
    client.post(ASK, inputs(client.get(ASK)))
    assert emails() == [("figures_asked", ona.email)] * 2


def test_a_main_representative_answers_beside_last_years_figures_and_corrects_the_answer(client, alfa):
    answer(alfa, year=YEAR - 1, turnover=900000)
    assert "Koordinatorius prašo" in markup(client.get("/mano-organizacija/alfa/"))
    page = client.get(FORM)
    assert f"{YEAR - 1} m. buvo 900\xa0000\xa0€" in markup(page)

    client.post(FORM, inputs(page) | {"turnover": "1 200 000", "exports": "0"})
    assert known(alfa) == {"turnover": 1200000, "exports": 0}
    assert "Koordinatorius prašo" not in markup(client.get("/mano-organizacija/alfa/"))

    client.post(FORM, inputs(client.get(FORM)) | {"turnover": "", "employees": "8"})
    assert known(alfa) == {"employees": 8, "exports": 0}


def test_an_answer_without_figures_closes_the_request(client, alfa):
    client.post(FORM, inputs(client.get(FORM)))
    assert alfa.yearly_figures.get().answered_at


def test_an_answer_goes_to_the_year_that_its_page_showed(client, alfa):
    page = client.get(FORM)
    YearlyFigures.objects.create(member=alfa, year=YEAR + 1)
    client.post(FORM, inputs(page) | {"employees": "8"})
    assert (known(alfa), known(alfa, YEAR + 1)) == ({"employees": 8}, {})
    assert client.get(f"{FORM}?year={YEAR - 1}").status_code == 404


def test_figures_typed_for_a_later_year_do_not_hide_the_request(client, alfa):
    answer(alfa, year=YEAR + 1, employees=8)
    assert f"organizacijos {YEAR} m. rodiklius" in markup(client.get("/mano-organizacija/alfa/"))
    assert client.get(FORM).context["figures"].year == YEAR


def test_the_header_marks_my_organisation_on_its_further_pages(client, alfa):
    assert '<a href="/mano-organizacija/" aria-current="true">' in markup(client.get(FORM))


def test_an_editor_sees_neither_the_request_nor_the_tab(client, alfa):
    client.force_login(representative(alfa, "editor"))
    assert "rodikli" not in markup(client.get("/mano-organizacija/alfa/"))
