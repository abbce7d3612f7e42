"""Tests that an emailed vote link is valid for only one person, one founder, one vote and one round."""

from datetime import timedelta

import pytest
from django.core import signing
from django.urls import reverse
from django.utils import timezone

from applications.exceptions import LinkSpent, NotEntitled, Refused, VotingClosed
from applications.models import Application, Status
from applications.vote_links import VoteLink, signer
from applications.workflow import balloting, joining, voting
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, Representative
from members.people.voters import create_voter
from tests.support import factories

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("opened")]


@pytest.fixture
def link(application, founders):
    """Return the vote link of the first founder's voter."""
    return VoteLink.make(application.ballot, founders[0], founders[0].voter)


def second_voter(founder):
    person = factories.person()
    create_voter(founder, person)
    return person


def record(application, coordinator, founder, choice="against"):
    day = timezone.localdate()
    [vote] = voting.record_votes(application, coordinator, {founder: choice}, day, "Protokolas Nr. 7")
    return vote


@pytest.mark.parametrize(
    ("sent", "said"), [({"choice": "for"}, "Jūsų balsas neišsaugotas."), ({"interest": "other"}, "Nieko neišsaugota.")]
)
def test_a_page_that_was_open_for_too_long_says_that_nothing_was_saved(client, link, application, sent, said):
    page = client.get(link.path).url
    client.cookies.clear()
    assert "išsaugot" not in client.get(page).text
    assert f"{said} Atverkite laiške esančią nuorodą" in client.post(page, sent).text
    assert not application.ballot.votes.exists()


def test_a_link_is_read_as_it_was_made(link, founders):
    read = require_not_none(VoteLink.from_token(link.token))
    assert (read.ballot_id, read.round, read.member_id, read.person_id) == (
        link.ballot_id,
        1,
        founders[0].pk,
        founders[0].voter.pk,
    )
    assert abs(read.made_at - link.made_at) < timedelta(milliseconds=1)
    assert read.person() == founders[0].voter


@pytest.mark.parametrize(
    "token",
    [
        "",
        ":",
        "::",
        "abc",
        "a:b:c",
        "WzEsMV0:1abc:xyz",
        "ąčę:ž:š",
        "\x00:\x00:\x00",
        "x" * 5000,
    ],
)
def test_what_we_have_not_signed_is_no_link(token):
    assert VoteLink.from_token(token) is None


def test_a_link_changed_in_one_letter_is_no_link(link):
    token = link.token
    for place, letter in enumerate(token):
        for other in ("A", "B"):
            changed = token[:place] + other + token[place + 1 :]
            # The last base64 character has unused bits. Changing them is detected too, as signatures are compared as
            # text.
            assert letter == other or VoteLink.from_token(changed) is None, place


def test_a_link_signed_by_another_key_is_no_link(link, settings):
    token = link.token
    settings.SECRET_KEY = "another-key-" + "y" * 50
    assert VoteLink.from_token(token) is None


def test_a_used_link_votes_no_second_time(application, link, founders):
    voting.cast_vote(application, founders[0].voter, "for", link=link)
    for step in (
        lambda: voting.cast_vote(application, founders[0].voter, "against", link=link),
        lambda: voting.recuse(application, founders[0].voter, "competitor", link=link),
        lambda: voting.object_to_vote(application, founders[0].voter, "Ne mes.", link=link),
    ):
        with pytest.raises(LinkSpent):
            step()
    vote = application.ballot.votes.get()
    assert (vote.choice, vote.manner) == ("for", "mail_link")
    voting.cast_vote(application, founders[0].voter, "against")  # A logged-in voter can still change the vote.
    assert [(vote.choice, vote.manner) for vote in application.ballot.votes.all()] == [("against", "page")]


def test_a_vote_by_page_spends_the_links_of_all_its_voters(application, link, founders):
    colleague = second_voter(founders[0])
    theirs = VoteLink.make(application.ballot, founders[0], colleague)
    voting.cast_vote(application, founders[0].voter, "for")
    for person, spent in ((founders[0].voter, link), (colleague, theirs)):
        assert spent.is_spent(application.ballot)
        with pytest.raises(LinkSpent):
            voting.cast_vote(application, person, "against", link=spent)
    assert application.ballot.votes.get().choice == "for"


def test_a_forwarded_link_votes_for_nobody_elses_founder(application, link, founders):
    colleague = second_voter(founders[0])
    for person in (founders[1].voter, colleague):
        with pytest.raises(LinkSpent):
            voting.cast_vote(application, person, "for", link=link)
    assert application.ballot.votes.count() == 0


def test_a_link_does_nothing_for_somebody_else_who_is_logged_in(client, application, applicant, link, founders):
    """This applies to any other user. After a log-out, the link votes as the person it was emailed to."""
    colleague = second_voter(founders[0])
    for person in (founders[1].voter, colleague, applicant):
        client.force_login(person)
        page = client.get(link.path, follow=True)
        assert page.status_code == 403
        assert f"Jūs prisijungę kaip {person.email}" in page.content.decode()
        for address, typed in (
            (link.path, {"choice": "for", "comment": "Rašiau ilgai."}),
            (reverse("ballots:link-recuse", args=[link.token]), {"interest": "competitor", "word": "Rašiau ilgai."}),
        ):
            refused = client.post(address, {**typed, "agreed": "1"})
            assert refused.status_code == 403
            assert "Rašiau ilgai." in refused.content.decode()
    assert (application.ballot.votes.count(), application.ballot.recusals.count()) == (0, 0)
    page = client.post(reverse("account_logout"), {"next": page.wsgi_request.path}, follow=True)
    assert f"{founders[0].voter} balsuoja steigėjo „Aedilis“ vardu" in page.content.decode()
    assert client.post(page.wsgi_request.path, {"choice": "for"}).status_code == 302
    vote = application.ballot.votes.get()
    assert (vote.founder, vote.voter) == (founders[0], founders[0].voter)
    assert client.post(link.path, {"choice": "against"}).status_code == 410
    assert application.ballot.votes.get().choice == "for"


def _first_sentence_of_receipt(voter):
    receipt = OutgoingMail.objects.filter(to=voter.email, key__contains=":vote_receipt:").latest("pk")
    return next(line for line in receipt.text.splitlines() if " vardu " in line)


def test_a_receipt_says_who_did_what_for_which_founder(application, founders):
    founder = founders[0]
    colleague = second_voter(founder)
    sentence = f"{founder.voter} steigėjo „{founder.name}“ vardu {{}} dėl organizacijos „{application}“ prašymo."

    voting.cast_vote(application, founder.voter, "abstain")
    assert _first_sentence_of_receipt(colleague) == sentence.format("susilaikė balsuojant")
    voting.cast_vote(application, founder.voter, "for")
    assert _first_sentence_of_receipt(colleague) == sentence.format("balsavo „už“")
    voting.recuse(application, founder.voter, "competitor")
    assert _first_sentence_of_receipt(colleague) == sentence.format("nusišalino nuo balsavimo")
    voting.take_back(application, founder.voter)
    assert _first_sentence_of_receipt(colleague) == sentence.format("atšaukė nusišalinimą ir grąžino balsą „už“")


def test_a_link_stays_spent_when_the_vote_is_taken_back(client, application, link, founders):
    """The old link cannot vote a second time. The founder's voters are emailed a new one."""
    voting.cast_vote(application, founders[0].voter, "for", link=link)
    receipt = OutgoingMail.objects.get(key__contains=":vote_receipt:")
    [newer] = filter(None, map(read_from, receipt.text.split()))
    voting.take_back(application, founders[0].voter, link=newer)
    assert application.ballot.votes.count() == 0
    with pytest.raises(LinkSpent):
        voting.cast_vote(application, founders[0].voter, "for", link=link)
    assert "Prisijungti ir balsuoti" in client.get(link.path, follow=True).content.decode()
    emailed = OutgoingMail.objects.get(key__contains=":vote_withdrawn:")
    [newer] = filter(None, map(read_from, emailed.text.split()))
    voting.cast_vote(application, founders[0].voter, "against", link=newer)
    voting.recuse(application, founders[0].voter, "competitor")
    with pytest.raises(LinkSpent):
        voting.take_back(application, founders[0].voter, link=newer)


def test_a_link_votes_on_its_own_ballot_only(application, coordinator, link, founders):
    other = factories.voting(factories.person(), coordinator)
    assert link.is_spent(other.ballot)
    with pytest.raises(LinkSpent):
        voting.cast_vote(other, founders[0].voter, "for", link=link)
    assert other.ballot.votes.count() == 0


def test_a_link_expires_with_the_ballot(application, link, founders):
    factories.past_deadline(application)
    for step in (
        lambda: voting.cast_vote(application, founders[0].voter, "for", link=link),
        lambda: voting.recuse(application, founders[0].voter, "competitor", link=link),
    ):
        with pytest.raises(VotingClosed):
            step()
    balloting.close_voting(application, None)
    with pytest.raises(VotingClosed):
        voting.cast_vote(application, founders[0].voter, "for", link=link)


def test_who_votes_by_a_link_after_the_deadline_learns_that_it_does_not_count(client, application, link):
    """Even before the scheduled task closes the ballot, the page must not say that the vote can be changed."""
    factories.past_deadline(application)
    answer = client.post(link.path, {"choice": "for", "comment": "Rašiau ilgai."})
    page = answer.content.decode()
    assert answer.status_code == 410
    assert ["Jūsų balsas neįrašytas" in page, "Rašiau ilgai." in page, "Kol jis nesibaigė" in page] == [
        True,
        True,
        False,
    ]


def test_a_link_lives_on_when_the_ballot_is_extended(application, coordinator, link, founders):
    factories.past_deadline(application)
    balloting.close_voting(application, None)
    balloting.extend_voting(application, coordinator, 3, "Ne visi spėjo.")
    assert voting.cast_vote(application, founders[0].voter, "for", link=link).manner == "mail_link"


def test_the_link_of_the_extension_changes_a_vote_once(application, coordinator, link, founders):
    voting.cast_vote(application, founders[0].voter, "for", link=link)
    application = balloting.extend_voting(application, coordinator, 3, "Ne visi spėjo.")
    newer = VoteLink.make(application.ballot, founders[0], founders[0].voter)
    with pytest.raises(LinkSpent):
        voting.cast_vote(application, founders[0].voter, "against", link=link)
    voting.cast_vote(application, founders[0].voter, "against", link=VoteLink.from_token(newer.token))
    with pytest.raises(LinkSpent):
        voting.cast_vote(application, founders[0].voter, "for", link=VoteLink.from_token(newer.token))


def test_a_link_ends_with_the_round(application, coordinator, link, founders):
    for founder in founders[1:4]:
        own_link = VoteLink.make(application.ballot, founder, founder.voter)
        voting.cast_vote(application, founder.voter, "against", link=own_link)
    balloting.reopen_voting(application, coordinator, 7, "Paaiškėjo naujų aplinkybių.")
    with pytest.raises(LinkSpent):
        voting.cast_vote(application, founders[0].voter, "for", link=link)


def test_after_a_recusal_the_link_does_nothing(application, link, founders):
    voting.recuse(application, founders[0].voter, "competitor", link=link)
    assert application.ballot.recusals.get().manner == "mail_link"
    for step in (
        lambda: voting.cast_vote(application, founders[0].voter, "for", link=link),
        lambda: voting.recuse(application, founders[0].voter, "affiliate", link=link),
    ):
        with pytest.raises(LinkSpent):
            step()
    assert application.ballot.votes.count() == 0


@pytest.mark.parametrize("choice", ["against", "for"])  # The link confirms or changes the recorded vote.
@pytest.mark.parametrize("link_is_older", [True, False])
def test_after_a_vote_on_paper_the_link_still_votes(application, coordinator, link, founders, choice, link_is_older):
    record(application, coordinator, founders[0])
    if not link_is_older:
        link = VoteLink.make(application.ballot, founders[0], founders[0].voter)
    voting.cast_vote(application, founders[0].voter, choice, link=link)
    vote = application.ballot.votes.get()
    assert (vote.choice, vote.manner, vote.reference) == (choice, "mail_link", "")
    with pytest.raises(LinkSpent):
        voting.cast_vote(application, founders[0].voter, "abstain", link=link)


def test_by_the_link_one_objects_to_a_vote_on_paper_and_then_votes(application, coordinator, link, founders):
    record(application, coordinator, founders[0])
    voting.object_to_vote(application, founders[0].voter, "Posėdyje nebuvome.", link=link)
    with pytest.raises(Refused):
        voting.object_to_vote(application, founders[0].voter, "Dar kartą.", link=link)
    voting.cast_vote(application, founders[0].voter, "for", link=link)
    assert application.ballot.tally().for_ == 1


# The person's role changes after the link was sent.


def no_longer_active(founder):
    founder.voter.is_active = False
    founder.voter.save()


def no_longer_voter(founder):
    founder.representatives.all().delete()


def editor_instead(founder):
    founder.representatives.update(role=Representative.Role.EDITOR)


def founder_left(founder):
    Member.objects.filter(pk=founder.pk).update(status=Member.Status.FORMER)


def voter_of_another(founder):
    other = Member.objects.filter(is_founder=True).exclude(pk=founder.pk).first()
    founder.representatives.update(member=other)


def gone(founder):
    founder.representatives.all().delete()
    OutgoingMail.objects.all().delete()
    founder.voter.delete()


@pytest.mark.parametrize(
    "change", [no_longer_active, no_longer_voter, editor_instead, founder_left, voter_of_another, gone]
)
def test_a_link_ends_with_the_right_to_vote(client, application, link, founders, change):
    change(founders[0])
    assert link.person() is None
    assert client.get(link.path, follow=True).status_code == 410
    assert client.post(link.path, {"choice": "for"}).status_code == 410
    assert client.post(reverse("ballots:link-recuse", args=[link.token]), {"interest": "competitor"}).status_code == 410
    assert (application.ballot.votes.count(), application.ballot.recusals.count()) == (0, 0)


@pytest.mark.parametrize("change", [no_longer_active, no_longer_voter, editor_instead, founder_left, voter_of_another])
def test_the_workflow_itself_refuses_a_person_without_the_right(application, link, founders, change):
    """The right to vote may end between the view's check and the vote."""
    change(founders[0])
    with pytest.raises((NotEntitled, LinkSpent)):
        voting.cast_vote(application, founders[0].voter, "for", link=link)
    assert application.ballot.votes.count() == 0


# The emails


def read_from(address):
    """Return the vote link that a word from an email encodes, or None."""
    return VoteLink.from_token(address.rstrip("/").rpartition("/")[2])


def test_emails_with_a_link_are_for_their_recipient_alone(client, application, applicant, coordinator, founders):
    founders[0].voter.language = "en"
    founders[0].voter.save()
    balloting.remind_voters(application, coordinator)
    record(application, coordinator, founders[0])
    balloting.extend_voting(application, coordinator, 3, "Ne visi spėjo.")
    for founder in founders[1:4]:
        own_link = VoteLink.make(application.ballot, founder, founder.voter)
        voting.cast_vote(application, founder.voter, "against", link=own_link)
    balloting.reopen_voting(application, coordinator, 7, "Paaiškėjo naujų aplinkybių.")
    client.force_login(coordinator)
    kinds = set()
    names = {founder.voter.email: founder.name for founder in founders}
    for mail in OutgoingMail.objects.all():
        kind = mail.key.split(":")[2]
        links = [word for word in mail.text.split() if read_from(word)]
        assert mail.confidential == bool(links), kind
        if not links:
            continue
        kinds.add(kind)
        assert read_from(links[0]).person().email == mail.to
        assert {name for name in names.values() if name in mail.text} <= {names[mail.to]}, kind
        assert links[0] in mail.html
        page = client.get(reverse("admin:mail_outgoingmail_change", args=[mail.pk])).content.decode()
        assert read_from(links[0]).token not in page
        assert "Nerodoma: šis laiškas skirtas tik gavėjui." in page
    assert kinds == {
        "please_vote",
        "ballot_reminder",
        "vote_recorded",
        "voting_extended",
        "voting_reopened",
        "vote_receipt",
    }


def test_the_salt_keeps_links_apart_from_other_signed_words(link):
    assert VoteLink.from_token(signing.Signer(salt="another").sign_object([1, 1, 1, 1, 1])) is None
    assert signer().unsign_object(link.token)[0] == link.ballot_id
    with pytest.raises(signing.BadSignature):
        signing.Signer(salt="another").unsign_object(link.token)


def test_the_status_of_the_application_is_what_the_votes_by_link_make_it(application, founders):
    for founder in founders[:3]:
        link = VoteLink.make(application.ballot, founder, founder.voter)
        voting.cast_vote(application, founder.voter, "for", link=link)
    assert Application.objects.get(pk=application.pk).status == Status.APPROVED


@pytest.mark.parametrize("moment", ["changed_at", "stopped_at"])
def test_a_link_in_an_earlier_mailbox_needs_a_log_in(link, founders, client, moment):
    voter = founders[0].voter
    voter.account_changes.create(what="email_changed", old_address="senas@example.org")
    voter.account_changes.update(changed_at=link.made_at - timedelta(hours=1))
    assert client.get(link.path, follow=True).status_code == 200
    voter.account_changes.update(**{moment: link.made_at + timedelta(hours=1)})
    assert client.get(link.path, follow=True).status_code == 410
    client.force_login(voter)
    assert client.get(link.path, follow=True).status_code == 200


def test_the_link_and_the_page_of_a_withdrawn_application_say_so(client, application, link, founders):
    joining.withdraw(application, application.applicant)
    by_link = client.get(link.path, follow=True)
    client.force_login(founders[0].voter)
    by_log_in = client.post(f"/balsavimai/{application.pk}/", {"choice": "for", "comment": "Ilgas komentaras"})
    assert "Pareiškėjas prašymą atsiėmė." in by_link.text
    assert "Pareiškėjas prašymą atsiėmė." in by_log_in.text
    assert "Ilgas komentaras" in by_log_in.text
    assert "Prisijungti ir" not in by_log_in.text
