"""Tests that nobody becomes a founder's voter unnoticed.

A new voter has a waiting period, the founders are notified, and the minutes mention the change.
"""

from datetime import timedelta
from typing import Any

import pytest
from django.db import connection
from django.test import Client
from django.urls import reverse
from django.utils import timezone, translation

from applications.exceptions import NotEntitled
from applications.minutes_text import build_minutes_text
from applications.models import Application, DecisionRule, Vote
from applications.vote_links import VoteLink
from applications.workflow import balloting, voting
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail, Wording
from members.models import Member, Representative, User
from members.people.voters import AT_ONCE, notify_of_voter_changes
from members.permissions import voter_waiting_period_end
from tests.support import factories
from tests.support.members.access import take_step

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
Role = Representative.Role
DAY = timedelta(hours=24)


def appoint(founder: Member, person: User) -> Representative:
    return Representative.objects.create(member=founder, user=person, role=Role.VOTER)


def sql(statement: str, *values: Any) -> None:
    with connection.cursor() as cursor:
        cursor.execute(statement, values)


def waits(person: User) -> bool:
    until = voter_waiting_period_end(person)
    return until is not None and timedelta(hours=23) < until - timezone.now() <= DAY


def put_in_anothers_place(founders, person):
    founders[0].representatives.update(user=person)


def moved_to_another_founder(founders, person):
    founders[0].representatives.get().delete()
    role = appoint(factories.founder("Senasis"), person)
    Representative.objects.filter(pk=role.pk).update(votes_from=AT_ONCE)
    Representative.objects.filter(pk=role.pk).update(member=founders[0])


def editor_before(founders, person):
    role = Representative.objects.create(member=founders[0], user=person, role=Role.EDITOR)
    role.role = Role.VOTER
    role.save()


def removed_and_added_again(founders, person):
    appoint(founders[0], person).delete()
    appoint(founders[0], person)


def with_an_earlier_time(founders, person):
    role = appoint(founders[0], person)
    role.votes_from = AT_ONCE
    role.save()
    Representative.objects.filter(pk=role.pk).update(votes_from=None)


def in_psql(founders, person):
    sql(
        "INSERT INTO members_representative (member_id, user_id, role) VALUES (%s, %s, 'voter')",
        founders[0].pk,
        person.pk,
    )


@pytest.mark.parametrize(
    "way",
    [
        lambda founders, person: appoint(founders[0], person),
        put_in_anothers_place,
        moved_to_another_founder,
        editor_before,
        removed_and_added_again,
        with_an_earlier_time,
        in_psql,
    ],
)
def test_a_new_voter_waits_in_whatever_way_it_was_appointed(way, founders, applicant, coordinator):
    application = factories.voting(applicant, coordinator)
    person = factories.person()
    way(founders, person)
    assert waits(person)
    with pytest.raises(NotEntitled, match="Balsuoti galėsite nuo"):
        voting.cast_vote(application, person, "for")
    assert not Vote.objects.exists()


def test_a_waiting_voter_with_another_address_waits_again(founders):
    person = factories.person()
    role = appoint(founders[0], person)
    soon = timezone.now() + timedelta(minutes=1)
    sql("SET LOCAL session_replication_role = replica")  # Bypass the triggers to pretend that the wait is nearly over.
    Representative.objects.filter(pk=role.pk).update(votes_from=soon)
    sql("SET LOCAL session_replication_role = origin")
    User.objects.filter(pk=person.pk).update(first_name="Ona")
    assert voter_waiting_period_end(person) == soon
    User.objects.filter(pk=person.pk).update(email="kitas@example.org")
    assert waits(person)
    old = founders[1].voter
    User.objects.filter(pk=old.pk).update(email="naujas@example.org")
    assert voter_waiting_period_end(old) is None


def test_after_a_day_the_voter_votes(founders, applicant, coordinator, clock):
    application = factories.voting(applicant, coordinator)
    person = factories.person()
    appoint(founders[0], person)
    clock.move(hours=24, seconds=1)
    assert voting.cast_vote(application, person, "for").founder == founders[0]


def mails() -> dict[str, str]:
    """Return the text of the latest email to each recipient."""
    with translation.override(None):
        return {
            mail.to: require_not_none(mail.content).text
            for mail in OutgoingMail.objects.exclude(content=None).order_by("pk")
        }


def test_the_founders_are_told_who_votes_and_who_no_longer_does(founders, client, coordinator):
    """They are notified once, whoever made the change. Here a staff user takes over a voter's role at the desk."""
    first, second, *_others = founders
    owner = factories.person("savininkas@example.org", language="en", first_name="Ona")
    Representative.objects.create(member=first, user=owner, role=Role.OWNER)
    Representative.objects.create(
        member=factories.member(), user=factories.person("kitas@example.org"), role=Role.OWNER
    )
    assert notify_of_voter_changes() == 0  # The initial voters are not announced.
    client.force_login(coordinator)
    take_step(client, first, "person_left", first.voter, email=coordinator.email, roles=["voter"])
    letters = mails()
    assert set(letters) == {owner.email, coordinator.email, *(founder.voter.email for founder in founders)}
    english = letters[owner.email]
    lithuanian = letters[second.voter.email]
    assert f"No longer a voter: {first.voter.email}." in english
    assert coordinator.email in english
    assert "Changed by: " in english
    assert "Naujas balsuotojas: " in lithuanian
    assert "balsuoti gali nuo " in lithuanian
    assert "vardu ir skaityti prašymus" in letters[coordinator.email]
    assert (notify_of_voter_changes(), len(mails())) == (0, len(letters))


def close_account(founder: Any, desk: Client) -> None:
    person = founder.voter
    assert desk.post(reverse("admin:members_user_close", args=[person.pk])).status_code == 302
    person.refresh_from_db()
    assert not person.is_active


@pytest.mark.parametrize(
    "way",
    [
        lambda founder, desk: desk.post(f"/admin/members/member/{founder.pk}/step/end-founding/"),
        lambda founder, desk: close_account(founder, desk),
        lambda founder, desk: founder.voter.representations.get().delete(),
        lambda founder, desk: sql("DELETE FROM members_representative WHERE user_id = %s", founder.voter.pk),
        lambda founder, desk: sql("UPDATE members_representative SET role = 'editor'"),
    ],
)
def test_of_a_removal_the_founders_are_told_in_whatever_way_it_was_done(way, founders, client, coordinator):
    client.force_login(coordinator)
    way(founders[0], client)
    assert notify_of_voter_changes() >= 1
    assert any(f"Nebebalsuoja: {founders[0].voter.email}." in text for text in mails().values())


def test_when_a_founder_cannot_vote_or_can_again_all_founders_are_told(founders, client, coordinator):
    client.force_login(coordinator)
    member = factories.member()
    for changed in (member, founders[0]):
        client.post(reverse("admin:members_member_step", args=[changed.pk, "suspend"]), {"reason": "Prašė."})
    letters = mails()
    assert set(letters) == {founder.voter.email for founder in founders}
    assert "Jo vardu niekas balsuoti negali" in letters[founders[0].voter.email]
    assert f"Pakeitė {coordinator}." in letters[founders[1].voter.email]
    client.post(reverse("admin:members_member_step", args=[founders[0].pk, "return"]))
    assert "Jo balsuotojai vėl gali balsuoti" in mails()[founders[1].voter.email]


def test_the_ballot_says_from_when_one_may_vote(client, founders, applicant, coordinator):
    application = factories.voting(applicant, coordinator)
    person = factories.person()
    appoint(founders[0], person)
    link = VoteLink.make(application.ballot, founders[0], person)
    client.force_login(person)
    assert "Balsuoti galėsite nuo" in client.get(reverse("ballots:list")).content.decode()
    for address in (reverse("ballots:detail", args=[application.pk]), link.path):
        page = client.get(address, follow=True).content.decode()
        assert "Balsuoti galėsite nuo" in page
        assert 'name="choice"' not in page
        answer = client.post(address, {"choice": "for", "comment": "Pritariu.", "person": person.pk})
        assert answer.status_code == 422
        assert "Pritariu." in answer.content.decode()  # The comment is shown again, so it is not lost.
    assert not Vote.objects.exists()


def test_a_ballot_that_closes_before_says_what_can_be_done(client, founders, applicant, coordinator):
    application = factories.voting(applicant, coordinator)
    person = factories.person()
    role = appoint(founders[0], person)
    Representative.objects.filter(pk=role.pk).update(votes_from=application.ballot.closes_at + DAY)
    client.force_login(person)
    page = client.get(reverse("ballots:detail", args=[application.pk])).content.decode()
    assert "Balsavimas baigsis anksčiau" in page


def test_the_desk_shows_who_waits(client, founders, coordinator):
    appoint(founders[0], factories.person())
    until = f"{timezone.localtime(founders[0].representatives.latest('pk').votes_from):%H:%M}"
    client.force_login(coordinator)
    page = client.get(f"/admin/members/member/{founders[0].pk}/").content.decode()
    assert "alsuoti gali nuo" in page
    assert until in page


def test_the_minutes_name_whoever_was_appointed_or_removed_during_the_ballot(founders, applicant, coordinator, clock):
    clock.move(hours=-1)
    application = factories.voting(applicant, coordinator)
    clock.move(hours=2)
    appoint(founders[0], factories.person(first_name="Vardenė", last_name="Naujoji"))
    founders[1].representatives.get().delete()
    appoint(factories.founder("Neturintis balso"), factories.person(first_name="Pašalinė"))
    for founder in founders[2:]:
        voting.cast_vote(application, founder.voter, "for")
    minutes = application.minutes.get()
    for language, expected in (
        ("lt", "vardu balsuoti paskirtas naujas asmuo: Vardenė Naujoji."),
        ("en", "Vardenė Naujoji was appointed to vote on behalf of the founder “Aedilis”."),
    ):
        course = str(build_minutes_text(minutes, language)["sections"][2])
        assert expected in course
        assert founders[1].voter.email in course
        assert "Pašalinė" not in course


@pytest.mark.parametrize(
    ("changes", "is_skipped"),
    [
        ({}, True),
        ({"EMAIL_URL": "smtp://mail.example.org"}, False),
        ({"SITE_URL": "https://klasteris.example.org"}, False),
        ({"TRIAL": False}, False),
    ],
)
def test_only_a_local_trial_without_email_skips_the_waits(
    trial, settings, client, founders, applicant, coordinator, changes, is_skipped
):
    for name, value in changes.items():
        setattr(settings, name, value)
    person = factories.person()
    appoint(founders[0], person)
    assert waits(person) != is_skipped
    # Only a cluster's own wording has the placeholder for the wait.
    Wording.objects.create(
        template="members/emails/voters_changed", language="lt", subject="Balsuotojai", text="{changes}\n\n{waiting}"
    )
    notify_of_voter_changes()
    told = OutgoingMail.objects.filter(kind="voters_changed")
    assert {"tik praėjus 24" in mail.text for mail in told} == {not is_skipped}
    client.force_login(coordinator)
    DecisionRule.objects.create(objection_hours=24)
    application = factories.submitted(applicant)
    opening = client.get(reverse("admin:applications_application_open_voting", args=[application.pk]))
    assert ("Bandomajame portale" in opening.text) == is_skipped
    balloting.open_voting(application, coordinator)
    for founder in founders[:3]:
        assert balloting.why_cannot_close_voting(Application.objects.get(pk=application.pk))
        voting.cast_vote(application, founder.voter, "for")
    assert (balloting.why_cannot_close_voting(Application.objects.get(pk=application.pk)) == "") == is_skipped
