"""Tests of asking members for their figures, and of their answers."""

from datetime import timedelta

import pytest
from django.db import connection
from django.db.models import F
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.figures.publishing import publish_totals
from members.models import MemberInvitation, YearlyFigures, YearlyFiguresEvent
from tests.support import desk_pages
from tests.support.clients import browser_of
from tests.support.figures.factories import ASK, TABLE, YEAR, answer, inputs, known, member, representative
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


def test_a_member_is_asked_for_the_figures_that_the_desk_has_not_typed(desk):
    alfa, beta = member("Alfa"), member("Beta")
    owner = representative(alfa, email="ona@example.org")
    representative(beta)
    typed = {f"{alfa.pk}-employees": "12", **{f"{beta.pk}-{name}": "5" for name in YearlyFigures.FIELDS}}
    desk.post(TABLE, inputs(desk.get(TABLE)) | typed)
    assert not alfa.yearly_figures.get().is_open_request

    desk.post(ASK, inputs(desk.get(ASK)))
    assert emails() == [("figures_asked", "ona@example.org")]
    desk.post(TABLE, inputs(desk.get(TABLE)) | {f"{alfa.pk}-exports": "0"})
    assert alfa.yearly_figures.get().is_open_request

    browser = browser_of(owner)
    browser.post(FORM, inputs(browser.get(FORM)) | {"turnover": "900"})
    desk.post(TABLE, inputs(desk.get(TABLE)) | {f"{alfa.pk}-employees": "13"})
    assert known(alfa) == {"employees": 13, "turnover": 900, "exports": 0}
    assert not alfa.yearly_figures.get().is_open_request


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
    asked_today = YearlyFigures.objects.filter(asked_at__date=timezone.localdate())
    assert sorted(asked_today.values_list("member__name", flat=True)) == ["naujas", "tyli"]
    assert YearlyFiguresEvent.objects.filter(pgh_label="asked", member__name="tyli").count() == 2


def test_more_members_need_no_more_queries_and_each_email_has_its_own_role(desk):
    counts = []
    for size in (1, 5):
        owners = [representative(member()) for _ in range(size)]
        typed = inputs(desk.get(ASK))
        with CaptureQueriesContext(connection) as queries:
            desk.post(ASK, typed)
        counts.append(len(queries))
    assert counts[1] <= counts[0]
    for owner in owners:
        assert OutgoingMail.objects.get(to=owner.email).roles == [f"owner:{owner.representations.get().member_id}"]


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


@pytest.mark.parametrize(
    ("years_back", "days_since_email", "is_open"),
    [(1, 364, True), (1, 366, False), (3, 0, True), (3, 800, False), (1, None, True), (2, None, False)],
)
def test_an_unanswered_request_ends_but_can_still_be_answered(client, alfa, years_back, days_since_email, is_open):
    year = YEAR + 1 - years_back
    asked_at = None if days_since_email is None else timezone.now() - timedelta(days=days_since_email)
    YearlyFigures.objects.update(year=year, asked_at=asked_at)
    for path in ("/en/for-members/", "/en/my-organisation/alfa/"):
        assert (f"Enter your {year} figures" in client.get(path).text) == is_open
    client.post(FORM, {**inputs(client.get(f"{FORM}?year={year}")), "employees": "12"})
    assert known(alfa, year) == {"employees": 12}


def test_an_invitation_leads_only_to_the_latest_request_and_only_while_it_is_open(alfa):
    invitation = MemberInvitation(organisation=alfa, is_to_contact=True)
    YearlyFigures.objects.create(member=alfa, year=YEAR - 1, asked_at=timezone.now() - timedelta(days=300))
    assert invitation.year_of_asked_figures == YEAR
    YearlyFigures.objects.filter(year=YEAR).update(answered_at=timezone.now())
    assert invitation.year_of_asked_figures is None
    YearlyFigures.objects.update(answered_at=None, asked_at=F("asked_at") - timedelta(days=400))
    assert invitation.year_of_asked_figures is None


def prompted_years(desk) -> list[str]:
    return desk_pages.waits(desk).get("figures-to-ask", [])


def test_a_cluster_that_has_collected_figures_is_prompted_once_a_year_until_it_asks(desk, coordinator, clock):
    alfa = member("Alfa")
    representative(alfa)
    assert prompted_years(desk) == []
    answer(alfa, year=YEAR - 2, employees=12)
    assert prompted_years(desk) == [str(YEAR)]
    desk.post(reverse("admin:snooze"), {"source": "figures-to-ask", "record": YEAR})
    assert prompted_years(desk) == []

    clock.set(YEAR + 2, 1, 1)
    desk.force_login(coordinator)
    [item] = [item for section in desk.get("/admin/").context["sections"] for item in section.items]
    assert item.title == f"Paprašyti narių {YEAR + 1} m. rodiklių"
    step = desk.get(item.button_url).url
    desk.post(step, inputs(desk.get(step)))
    assert alfa.yearly_figures.get(year=YEAR + 1).is_open_request
    assert prompted_years(desk) == []


@pytest.mark.parametrize(("typed", "is_published", "years"), [(4, False, [str(YEAR)]), (4, True, []), (5, False, [])])
def test_figures_that_the_staff_type_end_the_prompt_once_complete_or_published(desk, typed, is_published, years):
    members = [answer(year=YEAR - 1, employees=12).member for _number in range(5)]
    for one in members[:typed]:
        answer(one, employees=12)
    if is_published:
        publish_totals(YEAR)
    assert prompted_years(desk) == years
