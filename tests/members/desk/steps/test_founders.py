"""Tests of changing the founders and the coordinating member at the desk: messages, votes and history."""

import re
from threading import Barrier, Thread

import pytest
from django.db import connection
from django.test import Client
from django.urls import reverse
from django.utils import timezone, translation

from applications.exceptions import NotEntitled
from applications.models import Status
from applications.workflow import voting
from cluster_portal.desk.steps import StepRefused
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from members.desk.steps import STEPS
from members.desk.steps.base import NO_ADDRESS
from members.models import Member, User
from members.people.represented import members_represented_by
from members.people.voters import create_voter
from members.permissions import founder_user_votes_for
from members.tasks import announce_voter_changes
from tests.support import factories
from tests.support.desk_pages import overview_url
from tests.support.markup import markup
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


def step(member: Member, name: str) -> str:
    return reverse("admin:members_member_step", args=[member.pk, name])


def history(desk: Client, member: Member) -> str:
    return desk.get(overview_url(member)).content.decode().split('id="timeline"')[1]


@pytest.mark.slow
def test_a_new_founder_votes_on_what_is_put_to_the_vote_later(desk, coordinator, founders):
    member = factories.member("Naujoji")
    opened = factories.voting(factories.person(), coordinator)
    address = step(member, "found")
    assert address in desk.get(overview_url(member)).content.decode()
    question = desk.get(address).content.decode()
    assert "nuo šiol pradedamame" in question
    assert "Jau vykstantys balsavimai nesikeičia" in question
    assert Member.objects.get(pk=member.pk).is_founder is False  # A GET request changes nothing.

    assert "Narys tapo steigėju." in desk.post(address, follow=True).content.decode()
    voter = factories.person()
    create_voter(member, voter)
    with pytest.raises(NotEntitled):
        voting.cast_vote(opened, voter, "for")
    assert opened.ballot.tally().founders == 5
    later = factories.voting(factories.person(), coordinator)
    voting.cast_vote(later, voter, "for")
    assert later.ballot.tally().founders == 6
    assert "steigėjas: ne → taip" in history(desk, member).lower()
    assert "coordinator@example.org" in history(desk, member)
    assert "narys jau yra steigėjas" in desk.post(address, follow=True).content.decode()


@pytest.mark.slow
def test_who_is_no_founder_any_more_has_no_vote_and_what_it_cast_stays(desk, coordinator, founders):
    leaving = founders[0]
    opened = factories.voting(factories.person(), coordinator)
    voted = factories.voting(factories.person(), coordinator)
    voting.cast_vote(voted, leaving.voter, "for")
    address = step(leaving, "end-founding")
    question = desk.get(address).content.decode()
    assert "skaičiuojamas tarp turinčių balso teisę" in question
    assert "Balsuotojo vaidmens neteks 1 asmuo." in question

    desk.post(address)
    assert founder_user_votes_for(leaving.voter) is None
    assert not leaving.representatives.exists()
    with pytest.raises(NotEntitled):
        voting.cast_vote(opened, leaving.voter, "for")
    assert (opened.ballot.tally().founders, voted.ballot.tally().for_) == (5, 1)
    assert leaving not in factories.voting(factories.person(), coordinator).ballot.entitled.all()
    for founder in founders[1:4]:
        voting.cast_vote(opened, founder.voter, "for")
    opened.refresh_from_db()
    assert opened.status == Status.APPROVED
    assert "steigėjas: taip → ne" in history(desk, leaving).lower()
    assert "narys nėra steigėjas" in desk.post(address, follow=True).content.decode()


@pytest.mark.slow
def test_the_coordinator_is_always_a_founder_and_always_one(desk, founders):
    coordinator = founders[2]
    other = founders[0]
    member = factories.member()
    for name, who in (("end-founding", coordinator), ("coordinate", coordinator), ("coordinate", member)):
        assert step(who, name) not in desk.get(overview_url(who)).content.decode()
        assert "Dabar to padaryti negalima" in desk.get(step(who, name)).content.decode()
        desk.post(step(who, name))
    assert Member.objects.get(is_coordinator=True) == coordinator
    assert Member.objects.get(pk=coordinator.pk).is_founder is True

    address = step(other, "coordinate")
    question = desk.get(address).content.decode()
    assert "„Pažangios inovacijos“ klasterio nebekoordinuos" in question
    assert "Nei vykstantys, nei būsimi balsavimai nesikeičia" in question
    desk.post(address)
    assert Member.objects.get(is_coordinator=True) == other
    assert list(Member.objects.filter(is_founder=True).order_by("pk")) == founders
    assert "koordinatorius: taip → ne" in history(desk, coordinator).lower()
    assert "koordinatorius: ne → taip" in history(desk, other).lower()
    desk.post(step(coordinator, "end-founding"))
    assert Member.objects.get(pk=coordinator.pk).is_founder is False


@pytest.mark.parametrize("body", ["founders", "board", "council"])
def test_the_about_page_does_not_pass_the_remaining_founders_off_as_all(client, founders, body):
    Identity.objects.update(admitting_body=body)
    assert "kurie šiuo metu dalyvauja klasterio veikloje" not in markup(client.get("/apie/"))
    former = founders[0]
    Member.objects.filter(pk=former.pk).update(status=Member.Status.FORMER)
    about = markup(client.get("/apie/"))
    assert former.name not in about
    # Nobody takes a board or a council for those who formed the cluster.
    assert ("kurie šiuo metu dalyvauja klasterio veikloje" in about) == (body == "founders")


@pytest.mark.slow
def test_the_pages_and_the_open_data_name_founders_and_coordinator_as_they_are_now(desk, founders):
    member = factories.member("Naujoji")
    present = founders[2]

    def founders_named() -> tuple[bool, bool, bool]:
        """Return whether the about page, the directory's filter and the API each list the member as a founder."""
        about = markup(desk.get("/apie/")).split('id="founders"')[1].split("</section>")[0]
        chosen = desk.get("/api/v1/members", {"role": "founder"}).json()["results"]
        return (
            "Naujoji" in about,
            "Naujoji" in markup(desk.get("/nariai/", {"role": "founder"})),
            {"Naujoji": True}.items() <= {one["name"]: one["is_founder"] for one in chosen}.items(),
        )

    def coordinating() -> list[bool]:
        """Return whether each page that names the coordinator names this member."""
        named = f'<dt>Koordinatorius</dt><dd><a href="/nariai/{member.slug}/"'
        return [named in markup(desk.get(path)) for path in ("/apie/", "/asmens-duomenys/")]

    assert (founders_named(), coordinating()) == ((False, False, False), [False, False])
    desk.post(step(member, "found"))
    assert (founders_named(), coordinating()) == ((True, True, True), [False, False])
    desk.post(step(member, "coordinate"))
    assert coordinating() == [True, True]
    assert "Klasterio steigėjas ir koordinatorius" in markup(desk.get(f"/nariai/{member.slug}/"))
    desk.post(step(present, "coordinate"))
    desk.post(step(member, "end-founding"))
    assert (founders_named(), coordinating()) == ((False, False, False), [False, False])


@pytest.mark.parametrize("language", ["lt", "en"])
def test_each_step_is_told_before_it_is_taken_and_one_that_cannot_be_has_no_button(
    language, desk, coordinator, founders
):
    coordinator.language = language
    coordinator.save()
    member = factories.member("Naujoji")
    present = founders[2]
    headings = {
        "lt": ("Kas įvyks", "Dabar to padaryti negalima"),
        "en": ("What will happen", "This cannot be done now"),
    }
    for who, name, may in (
        (member, "found", True),
        (founders[0], "end-founding", True),
        (founders[0], "coordinate", True),
        (founders[0], "found", False),
        (member, "end-founding", False),
        (present, "end-founding", False),
        (member, "coordinate", False),
        (present, "coordinate", False),
    ):
        page = markup(desk.get(step(who, name)))
        main = page.split('id="content"')[1]
        assert headings[language][not may] in main
        assert headings[language][may] not in main
        assert main.count('class="button default"') == may
        assert f'<a href="{overview_url(who)}">' in main  # The page links back to the member's record.
        assert who.name in main
        with translation.override("en"):
            title = str(STEPS[name].title)
        assert (f"<h1>{title}</h1>" in page) == (language == "en")


@pytest.mark.parametrize("status", ["suspended", "former"])
def test_only_an_active_member_becomes_a_founder(desk, status):
    member = factories.member(status=status)
    assert "Steigėju gali tapti tik aktyvus narys." in desk.post(step(member, "found"), follow=True).content.decode()
    assert Member.objects.get(pk=member.pk).is_founder is False


def test_there_is_no_other_change_and_it_is_the_desks(desk, client, founders):
    assert desk.get(step(founders[0], "crown")).status_code == 404
    client.force_login(founders[2].voter)
    assert client.post(step(founders[0], "coordinate")).status_code == 403
    assert Member.objects.get(is_coordinator=True) == founders[2]


@pytest.mark.django_db(transaction=True)
def test_of_two_who_appoint_at_once_one_comes_after_the_other(founders):
    together = Barrier(2)
    refused = []

    def appoint(member: Member) -> None:
        together.wait()
        try:
            apply_step_by_kind(member, "coordinate")
        except StepRefused as refusal:
            refused.append(refusal)
        finally:
            connection.close()

    threads = [Thread(target=appoint, args=[member]) for member in founders[:2]]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert refused == []
    assert Member.objects.get(is_coordinator=True) in founders[:2]


def test_the_steps_name_the_member_in_lithuanian(desk, founders):
    """Each list item is read on its own, so the pronoun „jis“ would have no noun to refer to."""
    member = factories.member("Naujoji")
    for one, name in ((member, "found"), (founders[0], "end-founding"), (founders[0], "coordinate")):
        page = markup(desk.get(step(one, name)))
        assert not re.search(r"\b[Jj](?:is|o|ame)\b", page.split("<h2>Kas įvyks</h2>")[1].split("</ul>")[0]), name
    page = markup(desk.get(step(member, "found")))
    assert "narys turės vieną balsą ir bus skaičiuojamas nustatant kvorumą." in page


def test_the_end_of_a_seat_is_announced_and_leaves_the_member_its_contact_person(desk, founders):
    leaving = founders[0]
    Member.objects.filter(pk=leaving.pk).update(contact_name="Ona", contact_email=leaving.voter.email)
    assert "redaktoriaus vaidmenį" in desk.get(step(leaving, "end-founding")).text
    desk.post(step(leaving, "end-founding"))
    announce_voter_changes()
    leaving.refresh_from_db()
    assert (leaving.contact_name, leaving.contact_email) == ("Ona", leaving.voter.email)
    assert list(members_represented_by(leaving.voter.email)) == [leaving]
    assert leaving.representatives.get().role == "editor"
    assert OutgoingMail.objects.filter(to=leaving.voter.email, content__text__contains="nebėra steigėjas").exists()


@pytest.mark.parametrize(("body", "keeps_vote"), [("founders", True), ("board", False), ("council", False)])
def test_a_readmission_brings_a_founder_back_but_no_seat(desk, founders, body, keeps_vote):
    Identity.objects.update(admitting_body=body)
    member = founders[1]
    voter = member.representatives.get(role="voter").user
    owner = member.representatives.create(user=factories.person(), role="owner").user
    assert ("vietos neatgaus" in desk.get(step(member, "end")).text) != keeps_vote
    apply_step_by_kind(member, "end", reason="Išstojo")
    announce_voter_changes()
    OutgoingMail.objects.all().delete()

    preview = desk.get(step(member, "readmit")).context["step"].preview()
    desk.post(step(member, "readmit"), {"tells": "on", "day": timezone.localdate()})
    announce_voter_changes()

    member.refresh_from_db()
    assert (member.status, member.is_founder) == ("active", keeps_vote)
    assert (founder_user_votes_for(User.objects.get(pk=voter.pk)) == member) == keeps_vote
    assert list(members_represented_by(owner.email)) == [member]
    [returning] = [line for line in preview.lines if str(owner) in line]
    assert (str(voter) in returning) == keeps_vote
    assert any("vėl gali balsuoti" in line for line in preview.lines) == keeps_vote
    welcomed = [mail for mail in OutgoingMail.objects.all() if mail.subject.startswith("Vėl klasteryje")]
    assert {mail.to for mail in welcomed} == {recipient.email for recipient in preview.addressed}
    assert any("vėl gali balsuoti" in mail.text for mail in OutgoingMail.objects.all()) == keeps_vote


def test_a_readmission_tells_the_voters_of_the_lost_seat_as_its_preview_says(desk, founders):
    Identity.objects.update(admitting_body="board")
    apply_step_by_kind(founders[1], "end", reason="Išstojo")
    OutgoingMail.objects.all().delete()
    assert str(NO_ADDRESS) not in desk.get(step(founders[1], "readmit")).text
    desk.post(step(founders[1], "readmit"), {"day": timezone.localdate()})
    announce_voter_changes()
    told = OutgoingMail.objects.filter(kind="voters_changed").values_list("to", flat=True)
    assert sorted(told) == sorted(founder.voter.email for founder in founders)
