"""Tests of how events, calls and posts count as a member's involvement, on its overview and in the list of members."""

from datetime import datetime, timedelta

import pytest
from django.utils import timezone

from members.desk.involvement import last_activity_time_expression
from members.models import Member
from news.models import CallAnswer, Post, Proposal, Registration
from tests.support import factories
from tests.support.desk_pages import overview_url

pytestmark = pytest.mark.django_db
LIST = "/admin/members/member/"


def ago(days: int) -> datetime:
    return timezone.now() - timedelta(days=days)


def old_member(name: str, **fields) -> Member:
    member = factories.member(name, joined_on=ago(900).date(), **fields)
    Member.objects.filter(pk=member.pk).update(created_at=ago(900))
    return member


def held(title: str, days_ago: int, **fields) -> Post:
    start = ago(days_ago)
    times = {"starts_at": start, "ends_at": start + timedelta(hours=2), "published_at": ago(800)}
    return factories.event(title.lower(), title_lt=title, **times, **fields)


def register(member: Member, event: Post, name: str = "Ona", status: str = "coming", **fields) -> None:
    fields.setdefault("created_at", ago(700))
    Registration.objects.create(post=event, member=member, name=name, status=status, **fields)


def call(title: str, **fields) -> Post:
    return factories.call(title.lower(), title_lt=title, published_at=ago(800), **fields)


def post(member: Member, title: str, days_ago: int, status: str = "published", is_own: bool = True) -> None:
    fields = {"slug": title.lower(), "title_lt": title, "body_lt": "Tekstas.", "is_from_member": is_own}
    Post.objects.create(member=member, status=status, published_at=ago(days_ago), **fields)


def joint_project(member: Member, days_ago: int) -> None:
    factories.project(members=[member], starts_on=ago(900).date(), ends_on=ago(days_ago).date())


@pytest.fixture
def alfa(db):
    """Return a member that has done a little of everything, some of which does not count."""
    alfa = old_member("Alfa")
    visit = held("Vizitas", 10)
    register(alfa, visit, "Ona", attended=True)
    register(alfa, visit, "Tomas", attended=True)
    register(alfa, visit, "Rasa")
    training = held("Mokymai", 20, head_count=1)
    register(alfa, training, created_at=ago(30))
    beta = old_member("Beta")
    register(beta, training, attended=True)
    register(beta, held("Forumas", 25, head_count=35), attended=True)
    register(alfa, held("Seminaras", 40), status="cancelled")
    register(alfa, held("Senas", 400), attended=True)
    held("Neivykes", 15, cancelled_at=ago(16))
    CallAnswer.objects.create(post=call("Stendas"), member=alfa, name="Ona", changed_at=ago(50))
    CallAnswer.objects.create(post=call("Atsisakyta"), member=alfa, is_withdrawn=True)
    joint_project(alfa, 60)
    post(alfa, "Lazeris", 500)
    post(alfa, "Pristatymas", 70, is_own=False)
    post(alfa, "Juodrastis", 1, status="draft")
    return alfa


def test_the_figures_count_the_last_twelve_months_and_open_their_entries(desk, alfa):
    found = []
    for figure in desk.get(overview_url(alfa)).context["figures"]:
        entries = desk.get(overview_url(alfa) + figure.url).context["timeline"].entries
        found.append((figure.number, figure.total, [(entry.what, entry.subject, entry.who) for entry in entries]))
    events = [
        ("Dalyvavo renginyje", "Vizitas", "Ona, Tomas"),
        ("Užsiregistravo į renginį", "Mokymai", "Ona"),
        ("Dalyvavo renginyje", "Senas", "Ona"),
    ]
    assert found == [
        (1, 2, events),
        (1, 0, [("Atsakė į partnerių paiešką", "Stendas", "Ona")]),
        (0, 0, [("Paskelbtas įrašas:", "Pristatymas", ""), ("Paskelbtas įrašas:", "Lazeris", "")]),
    ]


def test_a_member_has_no_figures_while_there_is_nothing_to_count(desk):
    held("Forumas", 25, head_count=35)
    assert desk.get(overview_url(factories.member())).context["figures"] == []


@pytest.mark.parametrize(("areas", "sees_all"), [(["members"], False), (["members", "news"], True)])
def test_only_those_who_work_on_news_get_links_to_posts_and_participants_names(client, alfa, areas, sees_all):
    client.force_login(factories.person(is_staff=True, desk_areas=areas))
    page = client.get(overview_url(alfa)).text
    assert "Prisidėjo prie bendro projekto" in page
    assert ("/admin/news/" in page) is sees_all
    assert ("Ona, Tomas" in page) is sees_all


def test_a_running_project_is_activity_of_today_but_not_before_it_starts_or_after_leaving(desk):
    former = old_member("Buvęs")
    Member.objects.update(status="former")
    start = timezone.localdate(ago(900))
    factories.project(members=[old_member("Dalyvauja"), former], starts_on=start)
    factories.project("busimas", [old_member("Laukia")], starts_on=ago(-5).date())
    times = Member.objects.values_list("name", last_activity_time_expression())
    days = {name: time and timezone.localdate(time) for name, time in times}
    assert days == {"Dalyvauja": timezone.localdate(), "Buvęs": start, "Laukia": None}


def names(desk, **query) -> list[str]:
    return [member.name for member in desk.get(LIST, query).context["cl"].result_list]


def test_the_list_sorts_by_the_last_activity_and_finds_the_inactive(desk):
    old_member("Niekada")
    post(old_member("Seniai"), "Sena", 400)
    post(old_member("Rašė"), "Nauja", 300)
    joint_project(old_member("Partneris"), 200)
    CallAnswer.objects.create(post=call("Stendas"), member=old_member("Atsakė"), changed_at=ago(100))
    register(old_member("Dalyvavo"), held("Vizitas", 50), attended=True)
    register(old_member("Registravosi"), held("Mokymai", -5), created_at=ago(2))
    by_activity = ["Niekada", "Seniai", "Rašė", "Partneris", "Atsakė", "Dalyvavo", "Registravosi"]
    assert names(desk, o="3") == by_activity
    assert names(desk, o="-3") == by_activity[::-1]
    assert f'<td class="field-last_active">{timezone.localdate(ago(100))}</td>' in desk.get(LIST).text
    assert names(desk, involvement="none") == ["Niekada", "Partneris", "Rašė", "Seniai"]


def test_only_what_a_member_did_itself_keeps_it_from_drifting(desk):
    post(old_member("Aprašytas"), "Pristatymas", 5, is_own=False)
    post(old_member("Laukia paskelbimo"), "Rytoj", -1)
    proposal = {"author": factories.person(), "kind": "news", "language": "lt", "title": "Slaptas", "body": "Tekstas."}
    proposer = old_member("Pasiūlė")
    Proposal.objects.create(member=proposer, **proposal)
    ticked = held("Vizitas", 10)
    register(old_member("Atėjo"), ticked, attended=True)
    register(old_member("Neatėjo"), ticked, created_at=ago(20))
    register(old_member("Negavo vietos"), ticked, status="waiting", created_at=ago(20))
    register(old_member("Galbūt atėjo"), held("Forumas", 10, head_count=35), created_at=ago(20))
    assert names(desk, involvement="none") == ["Aprašytas", "Neatėjo"]
    page = desk.get(overview_url(proposer)).text
    assert ("Pasiūlė įrašą" in page, "Slaptas" in page) == (True, False)


def test_a_member_has_not_missed_what_took_place_before_it_joined(desk):
    for title, days_ago in [("Senas", 100), ("Naujas", 10)]:
        register(old_member(title), held(title, days_ago), attended=True)
    events, *_others = desk.get(overview_url(factories.member(joined_on=ago(90).date()))).context["figures"]
    assert (events.number, events.total) == (0, 1)
