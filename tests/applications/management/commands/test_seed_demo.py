"""Tests of the demo data, which is created once for the whole module."""

import re
import tomllib
from pathlib import Path

import pytest
from django.core.files.images import get_image_dimensions
from django.core.management import call_command
from django.test import override_settings
from django.urls import reverse
from django.utils import timezone
from lxml import html

from applications.management.commands import seed_demo
from applications.models import Application, Prospect, Question, Status
from applications.workflow import voting
from cluster_portal.base.uploads.photos import dimensions_from_name, small_copy_name
from cluster_portal.base.uploads.reencoding import SMALL_BYTES
from cluster_portal.identity.models import Identity
from cluster_portal.local_services.folder import log_ins_file
from cluster_portal.local_services.prepare import seed
from cluster_portal.mail.models import OutgoingMail
from members.demo_drawings import FOLDER, drawing_as_photo_files
from members.desk.keeping_in_touch import drifting
from members.desk.translating.texts import list_untranslated_texts
from members.models import Member, MemberPhoto, Representative, TagGroup, User
from news.demo import _create_demo_event
from news.models import Picture, Post, Proposal
from news.tasks import mail_new_posts
from tests.support.demo import seed_demo_with_event_under_way
from tests.support.markup import markup, visible_words
from tests.support.paths import SECOND_CLUSTER

EXAMPLES = tomllib.loads(Path(seed_demo.__file__).with_suffix(".toml").read_text("utf-8"))

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("demo")]


@pytest.fixture(scope="module")
def demo(module_rows):
    with module_rows(), override_settings(DEMO=True):
        seed_demo_with_event_under_way()


@pytest.fixture(autouse=True)
def of_a_demo(settings):
    settings.DEMO = True


def test_the_demo_has_an_open_and_a_decided_question(client):
    client.force_login(User.objects.get(email="coordinator@example.org"))
    under_way, decided = Question.objects.all()
    assert under_way.is_open
    assert not under_way.ballot.votes.filter(voter__email="member@example.org").exists()
    assert decided.status == Question.Status.APPROVED
    assert decided.minutes.get().content["is_example"]
    for question in (under_way, decided):
        assert question.is_example
        assert question.title.endswith("(pavyzdys)")
        assert "Pradėtas balsavimas raštu" in client.get(reverse("admin:question", args=[question.pk])).text


def test_the_silent_members_are_drifting_and_the_founders_who_voted_are_not():
    assert [member.name for member in drifting(Member.objects.all())] == [
        "Dešimtoji mikrono (pavyzdys)",
        "Marijampolės LEZ",
    ]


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
    assert not Application.objects.filter(summary_en="").exists()
    assert all(item.is_example and item.name.endswith("(pavyzdys)") for item in Application.objects.all())


def test_made_up_members_and_posts_say_so_and_find_one_another():
    members = Member.objects.filter(is_example=True)
    assert all(member.name.endswith("(pavyzdys)") and member.logo for member in members)
    assert {tag for member in members for tag in member.seeks} <= {tag for member in members for tag in member.offers}
    cluster = Post.objects.exclude(title_lt__endswith="(pavyzdys)", title_en__endswith="(example)")
    assert cluster.count() == 3  # These posts come from the cluster file.
    assert not cluster.filter(member__is_example=True).exists()
    assert mail_new_posts() == 0


def test_nothing_is_invented_about_the_real_members():
    real = Member.objects.filter(is_example=False)
    assert real.count() == real.filter(photos=None, certifications=[], public_contact="", phone="").count() == 6
    assert not any(post.first_picture for post in Post.objects.exclude(title_lt__endswith="(pavyzdys)"))


def test_offers_in_lithuanian_fill_the_groups_and_all_have_their_english():
    assert TagGroup.objects.with_members().count() >= 8
    assert list_untranslated_texts() == []
    for query in ("laser cutting", "milling"):
        assert [member.slug for member in Member.objects.search(query)] == ["pavyzdine-gamykla"]


def test_a_certificate_finds_only_the_members_that_have_it(client):
    page = client.get("/en/members/", {"q": "ISO 9001"})
    shown = {member.slug for member in Member.objects.all() if f"/en/members/{member.slug}/" in page.text}
    assert shown == {"pavyzdine-gamykla", "trys-sluoksniai", "zalia-plokste", "lietos-formos"}


def test_every_example_member_has_described_drawings_and_a_contact_person():
    assert not Member.objects.filter(is_example=True, photos=None).exists()
    assert MemberPhoto.objects.filter(member__slug="pavyzdine-gamykla").count() == 3
    assert all(photo.alt_lt and photo.alt_en for photo in MemberPhoto.objects.all())
    assert all(member.public_contact.endswith("(pavyzdys)") for member in Member.objects.filter(is_example=True))


def test_every_drawing_is_described_and_becomes_the_files_of_a_photograph():
    assert {path.stem for path in FOLDER.glob("*.svg")} == set(EXAMPLES["drawings"])
    for name in EXAMPLES["drawings"]:
        large, small = drawing_as_photo_files(name)
        assert dimensions_from_name(str(large.name)) == get_image_dimensions(large)
        assert small is not None
        assert small.name == small_copy_name(str(large.name))
        assert small.size <= SMALL_BYTES


@pytest.mark.parametrize("path", ["/", "/en/"])
def test_the_home_page_shows_events_and_news_with_pictures_in_few_words(client, path):
    page = client.get(path)
    activities, news = page.context["rows"]
    assert [post.is_event for post in activities.posts] == [True, True, False]
    assert [bool(post.first_picture) for post in news.posts] == [True, True, True]
    assert "/media/site/" in page.text
    assert "Rasa (pavyzdys)" in page.text
    assert any("€" in figure.number for figure in page.context["figures"])
    assert len(visible_words(page)) < 300


def test_the_home_page_keeps_what_the_cluster_has_chosen():
    Identity.objects.update(contact_person="", contact_email="", contact_phone="+37061234567", totals_year=2020)
    stored = Identity.objects.values("picture", "contact_person", "contact_email", "contact_phone", "totals_year")
    chosen = stored.get()
    seed_demo.fill_demo_home_page(EXAMPLES)
    assert stored.get() == chosen


@pytest.mark.parametrize("prefix", ["", "/en"])
def test_the_menu_leads_to_the_projects_and_the_footer_to_contacts(client, prefix):
    header, _main, rest = client.get(f"{prefix}/").text.partition("<main")
    projects = f"{prefix}/projects/" if prefix else "/projektai/"
    contacts = f"{prefix}/p/pavyzdiniai-kontaktai/"
    assert projects in header
    assert contacts in rest.partition("<footer")[2]
    assert client.get(projects).text.count('class="tile project"') == 2
    assert 'href="tel:+37060000120"' in client.get(contacts).text


@pytest.mark.parametrize(("hour", "start", "present"), [(0, 9, 0), (11, 11, 6), (23, 15, 6)])
def test_todays_event_is_in_office_hours_and_has_people_present_once_it_has_begun(clock, hour, start, present):
    now = timezone.localtime().replace(hour=hour, minute=30)
    clock.set_to(now)
    role = Representative.objects.get(user__email="member@example.org")
    _create_demo_event("today", dict(EXAMPLES["events"]["suvirinimas-robotu"]), [role.member], role)
    event = Post.objects.get(slug="today")
    assert timezone.localtime(event.starts_at) == now.replace(hour=start, minute=0, second=0, microsecond=0)
    assert (event.registrations.filter(attended=True).count(), event.registrations.waiting().count()) == (present, 3)


def test_the_open_example_is_approved_as_soon_as_its_result_is_clear():
    application = Application.objects.get(status=Status.VOTING)
    for name in ("aedilis", "baltled"):
        assert Application.objects.get(pk=application.pk).status == Status.VOTING
        voting.cast_vote(application, User.objects.get(email=f"{name}@example.org"), "for")
    assert Application.objects.get(pk=application.pk).status == Status.APPROVED


@pytest.mark.parametrize("path", ["/en/", "/en/members/", "/en/members/trys-sluoksniai/", "/en/about/", "/en/ballots/"])
def test_an_example_is_marked_once(client, path):
    client.force_login(User.objects.get(email="aedilis@example.org"))
    words = visible_words(client.get(path))
    text = " ".join(words)
    assert "(pavyzdys)" in text
    assert {"example", "Example", "Example,"}.isdisjoint(words)
    assert "(pavyzdys) (example)" not in text


def test_the_members_start_page_shows_every_part(client):
    client.force_login(User.objects.get(email="member@example.org"))
    page = client.get("/en/for-members/")
    cards = page.context
    assert {item.action for item in cards["waiting"]} >= {"How to pay", "Edit and resend", "Enter figures"}
    assert [([label.word for label in event.labels], event.invitation) for event in cards["coming_events"]] == [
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
    event_page = html.fromstring(client.get(cards["coming_events"][0].post.get_absolute_url()).text)
    assert len(event_page.xpath("//section[@aria-labelledby='organisations-coming']//li")) > 1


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
    Identity.objects.update(contact_person="", contact_phone="", contact_email="", totals_year=None)
    models = (Identity, Member, MemberPhoto, User, Post, Picture, Proposal, Application, Representative, OutgoingMail)
    before = [list(model.objects.order_by("pk").values()) for model in models]
    call_command("seed_demo")
    assert [list(model.objects.order_by("pk").values()) for model in models] == before


def test_a_run_on_data_with_a_cluster_takes_no_other(settings, tmp_path, capsys):
    settings.DATA_DIR = tmp_path
    log_ins_file(tmp_path).write_text(said := seed())
    people = ["coordinator", "applicant", "aedilis", "baltled", "pazangios", "prezicika", "proftools", "member"]
    assert re.findall(r"(\w+)@example.org", said) == people
    with pytest.raises(SystemExit) as refused:
        seed(SECOND_CLUSTER)
    said = capsys.readouterr()
    assert "This portal has already been set up as “Production Innovation Valley cluster”" in said.out
    assert f"For another cluster empty the data first: “DATA_DIR={settings.DATA_DIR} make reset”." in str(refused.value)
    assert not (tmp_path / "cluster.toml").exists()


def test_the_published_password_opens_nothing_without_the_demo_setting(settings, client):
    data = {"login": "coordinator@example.org", "password": "klasteris-2020"}
    settings.DEMO = False
    assert client.post("/paskyra/login/", data).url == "/paskyra/inactive/"
    assert client.get("/admin/").status_code == 302
    settings.DEMO = True
    assert client.post("/paskyra/login/", data).url == "/admin/"


def test_two_prospects_are_open_and_one_has_applied():
    statuses = Prospect.objects.order_by("pk").values_list("application__status", flat=True)
    assert list(statuses) == [Status.SUBMITTED, None, None]
