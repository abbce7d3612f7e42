"""Tests of the demo data, which is created once for the whole module."""

import re

import pytest
from django.core.management import call_command
from django.test import override_settings
from django.urls import reverse

from applications.models import Application, Status
from cluster_portal.local_services.folder import log_ins_file
from cluster_portal.local_services.prepare import seed
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, Representative, Tag, User
from news.models import Post, Proposal
from news.tasks import mail_new_posts
from tests.identity.test_second_cluster import FILE as SECOND
from tests.markup import markup, visible_words

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("demo")]


@pytest.fixture(scope="module")
def demo(module_rows):
    with module_rows(), override_settings(DEMO=True):
        call_command("seed_demo")


@pytest.fixture(autouse=True)
def of_a_demo(settings):
    settings.DEMO = True


def test_the_demo_has_an_example_at_each_stage():
    assert sorted(Application.objects.values_list("status", flat=True)) == sorted(
        [
            Status.DRAFT,
            Status.SUBMITTED,
            Status.INFORMATION_REQUESTED,
            Status.VOTING,
            Status.APPROVED,
            Status.REJECTED,
            Status.WITHDRAWN,
            Status.LAPSED,
            Status.CLOSED,
        ]
    )
    assert Application.objects.get(status=Status.VOTING).ballot.votes.count() == 2
    ballots_mails = {
        "please_vote",
        "ballot_reminder",
        "voting_extended",
        "voting_reopened",
        "vote_recorded",
        "vote_objected",
        "founder_recused",
        "voting_closed",
        "ballot_result",
        "voting_cancelled",
        "vote_receipt",
        "taken_back",
    }
    # These are the emails that /demo/mail/ shows.
    shown = OutgoingMail.objects.filter(topic__startswith="application:").exclude(status="discarded")
    assert ballots_mails <= {mail.key.split(":")[2] for mail in shown}
    results = {(mail.key.split(":")[2], mail.subject.split(":")[0]) for mail in shown.filter(language="lt")}
    for words in ("Steigėjai pritarė", "Steigėjai nepritarė", "Balsavimas baigėsi be kvorumo"):
        assert {("voting_closed", words), ("ballot_result", words)} <= results
    assert ("voting_closed", "Nusišalino visi steigėjai") in results
    assert set(OutgoingMail.objects.values_list("language", flat=True)) == {"lt", "en"}
    assert all(item.is_example and item.name.endswith("(pavyzdys)") for item in Application.objects.all())
    assert [tag.name_lt for tag in Tag.objects.filter(name_en="")] == []
    assert [member.slug for member in Member.objects.search("laser cutting")] == ["pavyzdine-gamykla"]


def test_made_up_members_and_posts_say_so_and_find_one_another():
    members = Member.objects.filter(is_example=True)
    assert all(member.name.endswith("(pavyzdys)") and member.logo for member in members)
    assert {tag for member in members for tag in member.seeks} <= {tag for member in members for tag in member.offers}
    cluster = Post.objects.exclude(title_lt__endswith="(pavyzdys)", title_en__endswith="(example)")
    assert cluster.count() == 3  # These posts come from the cluster file.
    assert not cluster.filter(member__is_example=True).exists()
    assert mail_new_posts() == 0


def test_an_event_is_under_way_with_people_present_and_waiting():
    event = Post.objects.held().upcoming().get()
    assert (event.registrations.filter(attended=True).count(), event.registrations.waiting().count()) == (6, 3)


def test_the_members_start_page_shows_every_part(client):
    client.force_login(User.objects.get(email="member@example.org"))
    page = client.get("/en/for-members/")
    cards = page.context
    assert {item.action for item in cards["waiting"]} >= {"How to pay", "Correct", "Give the figures"}
    assert [([mark.word for mark in event.marks], event.invitation) for event in cards["coming_events"]] == [
        (["You are registered"], ""),
        ([], "Register"),
        (["Full"], "Join waiting list"),
        (["You are on the waiting list"], ""),
    ]
    matching, proposed, other = cards["open_calls"]
    assert (bool(matching.offered), proposed.answer_count, other.offered) == (True, 1, [])
    assert len(cards["demand"].partners) == 2
    assert "Susirinkimo protokolas (pavyzdys).pdf" in [document.name for document in cards["documents"]]
    assert cards["contacts_question"]
    assert "trys-sluoksniai@example.org" in client.get("/en/for-members/contacts/").text
    assert len(client.get(cards["coming_events"][0].post.get_absolute_url()).context["organisations"]) > 1


@pytest.mark.parametrize("path", ["/", "/en/"])
def test_the_home_page_has_under_300_words(client, path):
    assert len(visible_words(client.get(path))) < 300


def test_one_proposal_waits_at_the_desk(client):
    client.force_login(User.objects.get(email="coordinator@example.org"))
    assert Proposal.objects.waiting().get().title in markup(client.get("/admin/"))
    assert all(proposal.title.endswith("(pavyzdys)") for proposal in Proposal.objects.all())


def test_a_founders_voter_can_answer_the_members_partner_search(client):
    client.force_login(voter := User.objects.get(email="aedilis@example.org"))
    answer = {"member": voter.representations.get().member_id, "text": "Padėsime."}
    client.post(reverse("events:answer", args=["ieskome-remu-dazytojo"]), answer)
    assert OutgoingMail.objects.get(kind="call_answer").to == "member@example.org"


def test_the_demo_created_again_stays_as_people_have_made_it():
    founders = Member.objects.founders().order_by("number")
    Representative.objects.filter(member=founders[0]).update(member=founders[1])
    Representative.objects.get(member=founders[4]).delete()
    Member.objects.filter(pk=founders[4].pk).update(is_founder=False)
    Member.objects.filter(slug="pavyzdine-gamykla").update(slug="kita-gamykla", name="Kita gamykla")
    User.objects.filter(email="member@example.org").update(first_name="Rasa")
    Application.objects.get(status=Status.DRAFT).delete()
    models = (Member, User, Post, Proposal, Application, Representative, OutgoingMail)
    before = [list(model.objects.order_by("pk").values()) for model in models]
    call_command("seed_demo")
    assert [list(model.objects.order_by("pk").values()) for model in models] == before


def test_a_run_on_data_with_a_cluster_takes_no_other(settings, tmp_path, capsys):
    settings.DATA_DIR = tmp_path
    log_ins_file(tmp_path).write_text(said := seed())
    people = ["coordinator", "applicant", "aedilis", "baltled", "pazangios", "prezicika", "proftools", "member"]
    assert re.findall(r"(\w+)@example.org", said) == people
    with pytest.raises(SystemExit) as refused:
        seed(SECOND)
    said = capsys.readouterr()
    assert "This portal has already been set up as “Production Innovation Valley cluster”" in said.out
    assert "For another cluster empty the data first: “make reset”." in str(refused.value)
    assert not (tmp_path / "cluster.toml").exists()


def test_the_published_password_opens_nothing_without_the_demo_setting(settings, client):
    data = {"login": "coordinator@example.org", "password": "klasteris-2020"}
    settings.DEMO = False
    assert client.post("/paskyra/login/", data).url == "/paskyra/inactive/"
    assert client.get("/admin/").status_code == 302
    settings.DEMO = True
    assert client.post("/paskyra/login/", data).url == "/admin/"
