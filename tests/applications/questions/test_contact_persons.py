"""Tests of written votes in a cluster whose members mostly have only a contact person."""

import re

import pytest
from django.urls import reverse
from django.utils import timezone

from applications import tasks
from applications.questions.desk.opening import AskAgain
from applications.questions.replies import reply_address_of
from applications.questions.workflow import ask_again
from applications.workflow import balloting, voting
from cluster_portal.identity.current import identity
from members.desk.steps.status import EndOfMembership, Suspension
from members.models import Member, MemberInvitation, User
from members.people.change_preview import describe_change
from members.people.changes import PeopleChange
from members.people.contact_persons import invite_contacts
from members.people.entered import EnteredPerson
from members.people.invitations import describe_why_invalid, make_invitation_token
from tests.support import factories
from tests.support.applications.questions import CONTACT, closed, emails, link_in, member_with_owner, opened, recipients
from tests.support.clock import in_days

pytestmark = pytest.mark.django_db


def record_paper_vote(question, member, by):
    voting.record_votes(question, by, {member: "for"}, in_days(0), "Raštas")


def set_contact_email(address):
    cluster = identity()
    cluster.contact_email = address
    cluster.save()


def test_the_desk_asks_to_invite_a_contact_who_is_entered_during_the_vote(coordinator, desk):
    factories.member("Alfa")
    voted = factories.member("Beta")
    record_paper_vote(opened(coordinator), voted, coordinator)
    Member.objects.update(contact_email=CONTACT)
    page = desk.get(reverse("admin:index")).text
    assert "asmenį balsuoti: Alfa" in page
    assert "asmenį balsuoti: Beta" not in page
    invite_contacts(Member.objects.all(), coordinator)
    assert "asmenį balsuoti" not in desk.get(reverse("admin:index")).text


def test_everybody_hears_why_an_appointment_ends_the_invitation(coordinator, alfa):
    question = opened(coordinator)
    ona = factories.person("ona@example.org", first_name="Ona")
    change = PeopleChange(alfa, coordinator, {EnteredPerson(ona.email, account=ona): {"owner"}})
    assert "nes narys turės pagrindinį atstovą" in " ".join(describe_change(change))
    change.save()
    assert "jau turi pagrindinį atstovą" in describe_why_invalid(MemberInvitation.objects.get())
    tasks.call_new_voters()
    warning = emails(question, "new_representative").get().content.text
    assert "kvietimas nebegalioja" in warning
    assert "(ona@example.org). " in warning


@pytest.mark.parametrize("step", [Suspension, EndOfMembership])
def test_the_preview_of_leaving_mentions_an_open_vote(coordinator, alfa, step):
    assert "balsavimas raštu" not in " ".join(step.effects(alfa))
    opened(coordinator)
    assert "balsavimas raštu" in " ".join(step.effects(alfa))


def test_replies_go_to_the_cluster_or_the_opener_or_other_staff(coordinator, client):
    set_contact_email("")
    member_with_owner()
    opener = factories.person("zita@example.org", is_staff=True, is_superuser=True)
    question = opened(opener)
    email = emails(question, "please_vote").get()
    assert opener.email in email.text
    assert f"mailto:{opener.email}" in client.get(link_in(email).path, follow=True).text
    assert opener.email in " ".join(AskAgain(None, question, opener, in_days(7)).preview().sentences)
    User.objects.filter(pk=opener.pk).update(is_active=False)
    assert reply_address_of(question) == coordinator.email
    set_contact_email("klasteris@example.org")
    assert reply_address_of(question) == "klasteris@example.org"


def test_accepting_leads_to_the_question_and_the_next_email_is_the_receipt(coordinator, alfa, client):
    question = opened(coordinator)
    client.force_login(person := factories.person(CONTACT))
    invitation = MemberInvitation.objects.get()
    page = client.get(reverse("invitation", args=[make_invitation_token(invitation)]), follow=True)
    response = client.post(page.request["PATH_INFO"], {"first_name": "Ona", "last_name": "Onaitė"})
    assert response.url == reverse("ballots:question-vote", args=[question.pk, alfa.pk])
    tasks.call_new_voters()
    assert recipients(question, "please_vote") == [CONTACT]
    voting.cast_vote(question, person, "for")
    assert recipients(question, "vote_receipt") == [CONTACT]
    opened(coordinator)
    assert invitation.welcome_url == reverse("for-members")


def test_a_request_for_figures_leads_to_them_even_during_a_vote(coordinator, alfa):
    opened(coordinator)
    alfa.yearly_figures.create(year=2025, asked_at=timezone.now())
    assert MemberInvitation.objects.get().welcome_url.endswith("?year=2025")


def test_the_invitation_mentions_a_vote_only_while_it_is_open(coordinator, alfa, client):
    question = opened(coordinator)
    link = re.search(r"/kvietimas/[^\s>]+", emails(question, "please_vote").get().content.text)[0]
    assert "pateksite į balsavimo raštu puslapį" in client.get(link, follow=True).text
    closed(question)
    page = client.get(link, follow=True).text
    assert "Alfa" in page
    assert "pateksite" not in page


def test_each_email_leads_to_its_own_question_before_and_after_accepting(coordinator, alfa, client):
    links, papers = [], []
    for question in (opened(coordinator), opened(coordinator)):
        links.append(re.search(r"/kvietimas/[^\s>]+", emails(question, "please_vote").get().content.text)[0])
        papers.append(reverse("ballots:question-vote", args=[question.pk, alfa.pk]))
    client.force_login(person := factories.person(CONTACT, first_name="Ona", last_name="Onaitė"))
    assert client.post(client.get(links[0]).url).url == papers[0]

    client.logout()
    log_in = client.get(links[1], follow=True)
    assert log_in.request["PATH_INFO"] == reverse("account_login")
    client.force_login(person)
    invitation_url = log_in.context["redirect_field_value"]
    assert client.get(invitation_url).url == papers[1]
    assert client.get(invitation_url.partition("?")[0], {"next": "//example.org/"}).status_code == 200


def test_the_invitation_lasts_as_long_as_the_vote(coordinator, alfa, clock):
    opened(coordinator, last_day=in_days(80))
    for _month in range(2):
        clock.move(days=29)
        assert [tasks.call_new_voters(), tasks.call_new_voters()] == [1, 0]
    clock.move(days=22)
    assert not describe_why_invalid(MemberInvitation.objects.get())


def test_a_contact_hears_that_the_paper_vote_stands_and_how_to_get_the_minutes(coordinator, alfa):
    question = opened(coordinator)
    record_paper_vote(question, alfa, coordinator)
    assert not emails(question, "contact_replaced")
    balloting.extend_voting(question, coordinator, days=7, reason="Atostogos")
    email = emails(question, "voting_extended").get()
    assert email.subject.startswith("Balsavimas pratęstas iki")
    assert "lieka galioti" in email.content.text
    assert "protokolo kopiją" in emails(closed(question), "ballot_result").get().content.text


def test_a_repeated_vote_says_so_and_the_old_link_leads_to_it(coordinator, client):
    member = member_with_owner()
    question = opened(coordinator)
    old_link = link_in(emails(question, "please_vote").get())
    repeated = ask_again(closed(question), coordinator, in_days(7))
    assert emails(repeated, "please_vote").get().subject.startswith("Pakartotinis balsavimas. Prašome")
    page = client.get(old_link.path, follow=True).text
    assert reverse("ballots:question-vote", args=[repeated.pk, member.pk]) in page


def test_the_result_tells_a_missing_vote_from_a_disputed_one(coordinator, alfa):
    beta = member_with_owner("Beta")
    question = opened(coordinator)
    record_paper_vote(question, beta, coordinator)
    voting.object_to_vote(question, beta.owner, "Nesiuntėme")
    results = emails(closed(question), "ballot_result")
    assert "„Alfa“ nebalsavo." in results.get(to=CONTACT).content.text
    assert "tarp suskaičiuotųjų nėra" in results.get(to=beta.owner.email).content.text


def test_the_link_says_that_another_organisation_votes_separately(coordinator, client):
    owner = member_with_owner(owner=member_with_owner().owner).owner
    member_with_owner()
    for email in emails(opened(coordinator), "please_vote"):
        assert ("balsuoja atskirai" in client.get(link_in(email).path, follow=True).text) == (email.to == owner.email)


def test_a_replaced_contact_hears_of_a_paper_vote_but_not_of_the_question(coordinator, alfa):
    question = opened(coordinator)
    PeopleChange(alfa, coordinator, contact=EnteredPerson("kitas@example.org"), contact_has_left=True).save()
    record_paper_vote(question, alfa, coordinator)
    warning = emails(closed(question), "contact_replaced").get(to=CONTACT)
    assert question.title not in warning.subject + warning.content.text
