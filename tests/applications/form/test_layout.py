"""Tests of how the application's sections are laid out: their numbers, the way back, hints and folded questions."""

import pytest
from lxml import html

from applications.models import Application
from cluster_portal.mail.models import OutgoingMail
from tests.support import factories
from tests.support.photographs import photograph

pytestmark = pytest.mark.django_db


@pytest.fixture
def draft(client, applicant):
    client.force_login(applicant)
    return factories.application(applicant, offers=[], seeks=[], description_lt="")


def open_section(client, draft, section):
    return html.fromstring(client.get(f"/en/applications/{draft.pk}/{section}/").text)


def field_names(element) -> list[str]:
    return list(dict.fromkeys(element.xpath(".//*[self::textarea or @type='checkbox']/@name")))


def test_the_first_section_is_step_one_and_logging_in_is_no_step(client, draft):
    for number, section in enumerate(["code", "organisation", "activity", "review"], start=1):
        assert f"step {number} of 4" in open_section(client, draft, section).text_content()
    client.logout()
    page = client.get("/en/applications/new/", follow=True).text
    assert ("Application to become a member" in page, " of 4" in page) == (True, False)


@pytest.mark.parametrize(
    ("section", "typed", "previous"),
    [
        ("code", {"company_code": "300000010"}, ""),
        ("organisation", {"name": "Beta", "legal_name": ""}, "code/"),
        ("activity", {"summary_lt": "Kepame duoną.", "motivation": ""}, "organisation/"),
        ("contact", {"contact_name": "Ona", "contact_email": ""}, ""),
    ],
)
def test_back_saves_an_unfinished_section_and_opens_the_previous_page(client, draft, section, typed, previous):
    form = open_section(client, draft, section).xpath("//main//form")[0]
    # Enter presses the first button, which must lead on.
    assert [button.get("name") for button in form.xpath(".//button")][:2] == [None, "back"]
    answer = client.post(form.action, {**dict(form.form_values()), **typed, "back": "1"})
    assert answer.url == f"/en/applications/{draft.pk}/{previous}"
    assert Application.objects.values(*typed).get() == typed


def test_back_stays_on_a_section_whose_answer_cannot_be_saved(client, draft):
    form = open_section(client, draft, "organisation").xpath("//main//form")[0]
    answer = client.post(form.action, {**dict(form.form_values()), "website": "no such site", "back": "1"})
    assert (answer.status_code, 'value="no such site"' in answer.text) == (422, True)


def test_back_attaches_a_chosen_file(client, draft):
    path = f"/prasymai/{draft.pk}/attachments/"
    assert client.post(path, {"back": "1"}).url == f"/prasymai/{draft.pk}/"
    assert client.post(path, {"back": "1", "file": photograph(size=(80, 60))}).url == f"/prasymai/{draft.pk}/"
    assert draft.attachments.count() == 1


def test_optional_questions_come_last_with_examples_and_are_folded_until_they_are_used(client, draft):
    form = open_section(client, draft, "activity").xpath("//main//form")[0]
    folded, quotation = form.xpath(".//details[not(@open)]")
    assert field_names(folded) == ["seeks", "description_lt"]
    assert field_names(form) == [
        "summary_lt",
        "offers",
        "motivation",
        "areas",
        *field_names(folded),
        *field_names(quotation),
    ]
    assert quotation.xpath(".//@name") == ["quotation", "quotation_speaker"]
    assert folded.text_content().count("for example") == 2
    Application.objects.update(seeks=["dažymas"])
    assert open_section(client, draft, "activity").xpath("//main//form//details[@open]")


def test_a_hint_and_an_error_stand_between_the_label_and_the_field(client, draft):
    page = client.post(f"/prasymai/{draft.pk}/activity/", {"summary_lt": "", "areas": "0"}).text
    for label, name in [('for="id_summary_lt"', "summary_lt"), ("<legend", "areas")]:
        marks = [label, f'id="id_{name}_helptext"', f'id="id_{name}_error"', f'name="{name}"']
        assert sorted(marks, key=page.index) == marks
        assert [page.count(mark) for mark in marks[1:3]] == [1, 1]


@pytest.mark.parametrize(("is_demo", "language"), [(True, "en"), (False, "lt")])
def test_only_a_demo_account_takes_the_language_in_which_it_applies(client, is_demo, language):
    person = factories.person(is_demo=is_demo, language="lt")
    client.force_login(person)
    client.post(f"/en/applications/{factories.application(person).pk}/review/", {"consent": "on"})
    assert OutgoingMail.objects.get(kind="application_submitted").language == language
