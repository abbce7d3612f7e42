"""Tests of answering a survey, and of where members find it."""

import pytest
from django.test import Client
from django.urls import reverse

from members.models import Member, Representative
from news.calls.answers import save_answer
from news.models import Post
from tests.support import factories
from tests.support.clock import in_days
from tests.support.forms import filled_in
from tests.support.news.access import represent
from tests.support.news.answers import answer, link, logged_in
from tests.support.news.questions import DAYS, DIET, ROOM, sent

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("members", "unlogged_refusals")]
TYPED = sent({DIET: "Riešutų <b>", ROOM: "Dvivietis"})
QUOTED = "Riešutų &lt;b&gt;"
SAVED = {DIET.label_lt: "Riešutų <b>", ROOM.label_lt: ["Dvivietis"]}


@pytest.fixture
def survey():
    return factories.survey()


def replies(survey: Post) -> dict[str, dict]:
    return dict(survey.answers.values_list("member__name", "replies"))


def open_link(survey: Post, who: str, client: Client | None = None):
    return (client or Client()).get(link(survey, who), follow=True)


def form_url(survey: Post) -> str:
    return reverse("events:survey", args=[survey.slug])


def test_a_member_answers_by_the_link_and_a_colleague_changes_it_logged_in(survey, members, client):
    page = open_link(survey, "alfa", client)
    assert "Tekstas" in page.text
    assert "nėra anoniminė" in page.text
    typed = filled_in(page, "member") | TYPED
    for _press in range(2):
        done = client.post(page.request["PATH_INFO"], typed, follow=True)
        assert done.status_code == 200
    assert replies(survey) == {"Alfa": SAVED}
    assert "Ona Alfa ·" in done.text
    assert QUOTED not in open_link(survey, "beta").text

    represent(members["Alfa"], "kolega")
    browser = logged_in("kolega")
    changing = f"{form_url(survey)}?member={members['Alfa'].pk}"
    saved = browser.get(survey.get_absolute_url()).text
    assert (QUOTED in saved, changing in saved, 'name="member"' in saved) == (True, True, False)
    assert QUOTED not in logged_in("beta").get(changing).text
    typed = filled_in(browser.get(changing), "member") | sent({DAYS: ["Antradienis"]})
    assert browser.post(form_url(survey), typed).url == survey.get_absolute_url()
    assert replies(survey) == {"Alfa": SAVED | {DAYS.label_lt: ["Antradienis"]}}


def test_a_missing_reply_or_an_unseen_answer_refuses_the_form_and_keeps_it(survey, members):
    seen = filled_in(open_link(survey, "alfa"), "member")["seen"]
    assert QUOTED in answer(survey, "alfa", **sent({DIET: "Riešutų <b>"})).text
    save_answer(survey, members["Alfa"], "", replies={ROOM.label_lt: ["Vienvietis"]})
    refused = answer(survey, "alfa", seen=seen, **TYPED)
    assert QUOTED in refused.text
    assert refused.text.index("error-summary") < refused.text.index("Jūsų organizacijos atsakymas gautas.")
    assert replies(survey) == {"Alfa": {ROOM.label_lt: ["Vienvietis"]}}


def test_a_person_has_a_form_for_each_invited_member_and_answers_for_no_other(members, group):
    survey = factories.survey(invited_area=group)
    assert "ne Jūsų organizacijai" in open_link(survey, "gama").text
    for name in ("Beta", "Gama"):
        represent(members[name], "alfa")
    assert [form.member.name for form in open_link(survey, "alfa").context["survey_forms"]] == ["Alfa", "Beta"]
    for who, name in [("alfa", "Gama"), ("beta", "Alfa")]:
        refused = Client().post(link(survey, who), {"member": members[name].pk, **TYPED})
        assert (refused.status_code, QUOTED in refused.text) == (422, True)
    assert not replies(survey)


@pytest.mark.parametrize("how", ["closed early", "last day passed", "left the group"])
def test_an_answer_that_can_no_longer_be_changed_stays_readable(members, group, how):
    survey = factories.survey(invited_area=group, answer_by=in_days(0))
    answer(survey, "alfa", **TYPED)
    if how == "closed early":
        Post.objects.update(is_closed_early=True)
    elif how == "last day passed":
        Post.objects.update(answer_by=in_days(-1))
    else:
        group.members.remove(members["Alfa"])
    refused = answer(survey, "alfa", **sent({DIET: "Žuvies", ROOM: "Vienvietis"}))
    assert "Žuvies" in refused.text
    assert QUOTED in refused.text
    assert 'name="member"' not in refused.text
    assert replies(survey) == {"Alfa": SAVED}


@pytest.mark.parametrize("how", ["removed", "suspended", "unpublished"])
def test_without_access_nothing_is_read_and_what_was_typed_is_quoted(survey, members, how):
    save_answer(survey, members["Alfa"], "", replies={DIET.label_lt: "Žuvies"})
    browser = logged_in("alfa")
    if how == "removed":
        Representative.objects.filter(member=members["Alfa"]).delete()
    elif how == "suspended":
        Member.objects.filter(name="Alfa").update(status="suspended")
    else:
        Post.objects.update(status="draft")
    for url in (link(survey, "alfa"), form_url(survey)):
        refused = browser.post(url, {"member": members["Alfa"].pk, **TYPED})
        assert refused.status_code in (404, 410)
        assert QUOTED in refused.text
        assert "Žuvies" not in refused.text
        assert survey.title_lt not in refused.text


def test_what_was_typed_returns_after_logging_in_again(survey, members, client):
    assert client.post(form_url(survey), {"member": members["Alfa"].pk, **TYPED}).status_code == 302
    client.force_login(members["Alfa"].representatives.get().user)
    page = client.get(form_url(survey))
    assert QUOTED in page.text
    assert "dar neišsaugota" in page.text
    assert not replies(survey)
    represent(members["Beta"], "alfa")
    save_answer(survey, members["Beta"], "", replies=SAVED)
    changing = client.get(form_url(survey), {"member": members["Beta"].pk})
    assert [form.is_shown for form in changing.context["survey_forms"]] == [True, True]


def test_it_waits_on_the_start_page_until_answered_and_stays_reachable_until_closed(group):
    survey = factories.survey(invited_area=group)

    def found(who: str) -> tuple[bool, bool]:
        page = logged_in(who).get(reverse("for-members"))
        waits = any(item.url == survey.get_absolute_url() for item in page.context["waiting"])
        return waits, survey.get_absolute_url() in page.text

    answer(survey, "alfa", **TYPED)
    assert [found(who) for who in ("alfa", "beta", "gama")] == [(False, True), (True, True), (False, False)]
    Post.objects.update(is_closed_early=True)
    assert found("alfa") == found("beta") == (False, False)


def test_it_is_in_no_list_even_for_a_member(members):
    survey = factories.survey("slapta", member=members["Alfa"])
    factories.document(survey, "Mokymų planas.pdf")
    browser = logged_in("alfa")
    names = ["home", "news:list", "news:feed", "events:list", "events:calendar", "documents", "search", "sitemap"]
    for url in [*map(reverse, names), "/api/v1/news", members["Alfa"].get_absolute_url()]:
        page = browser.get(url, {"q": "mokymų"})
        assert page.status_code == 200
        assert "slapta" not in page.text, url
        assert "planas.pdf" not in page.text, url
    assert "planas.pdf" not in browser.get(reverse("for-members")).text
    assert Client().get(survey.get_absolute_url()).status_code == 404
