"""Tests of a member leaving: its owner gives notice, and the coordinator ends the membership."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from members.desk.merging import describe_merge_obstacles
from members.models import Departure, Member, MembershipStep
from members.tasks import end_memberships
from tests.support import factories
from tests.support.clients import log_in
from tests.support.desk_pages import waits
from tests.support.forms import filled_in

pytestmark = pytest.mark.django_db
LEAVE = "/mano-organizacija/alfa/isstoti/"
STAY = "/mano-organizacija/alfa/likti/"


def announce(client, person, days: int = 0, reason: str = "Keičiame veiklą."):
    day = timezone.localdate() + timedelta(days=days)
    return log_in(client, person).post(LEAVE, {"day": day.isoformat(), "reason": reason})


@pytest.mark.slow
def test_an_owner_announces_it_everybody_is_told_and_the_coordinator_ends_the_membership(
    client, member, people, coordinator
):
    assert announce(client, people[0]).url == LEAVE
    assert {mail.to for mail in OutgoingMail.objects.all()} == {
        "ona@example.org",
        "petras@example.org",
        "coordinator@example.org",
    }
    assert Member.objects.get().status == "active"
    step = reverse("admin:members_member_end", args=[member.pk])
    assert f'href="{step}"' in log_in(client, coordinator).get(reverse("admin:index")).content.decode()
    form = client.get(step).context["step"]
    typed = {name: form[name].value() for name in ("day", "reason")}
    assert typed == {"day": timezone.localdate(), "reason": "Keičiame veiklą."}
    OutgoingMail.objects.all().delete()
    client.post(step, {**typed, "tells": "on"})
    ended = MembershipStep.objects.get()
    assert (Member.objects.get().status, ended.kind, ended.reason) == ("former", "end", "Keičiame veiklą.")
    assert Departure.objects.get().outcome == "accepted"
    assert {mail.to for mail in OutgoingMail.objects.all()} == {"ona@example.org", "petras@example.org"}
    assert "departures" not in waits(client)
    client.logout()
    assert client.get(member.get_absolute_url()).status_code == 410
    for answer in (log_in(client, people[0]).get(LEAVE), client.post(STAY)):
        assert (answer.status_code, "nebėra klasterio narė" in answer.content.decode()) == (403, True)


def confirm(client, coordinator, member, day):
    """End the membership as the coordinator, with the reason from the notice, and return the next page's HTML."""
    step = reverse("admin:members_member_end", args=[member.pk])
    reason = log_in(client, coordinator).get(step).context["step"]["reason"].value()
    return client.post(step, {"day": day, "reason": reason, "tells": "on"}, follow=True).content.decode()


def let_the_day_come():
    Departure.objects.update(confirmed_day=timezone.localdate())


@pytest.mark.slow
def test_a_day_ahead_is_confirmed_everybody_told_once_and_the_membership_ends_on_it(
    client, member, people, coordinator
):
    announce(client, people[0], days=30)
    OutgoingMail.objects.all().delete()
    day = timezone.localdate() + timedelta(days=60)
    assert f"nuo {day} organizacija nebelaikoma nare." in confirm(client, coordinator, member, day)
    emails = list(OutgoingMail.objects.values_list("to", "subject"))
    assert sorted(emails) == [(person.email, "Patvirtinta: „Alfa“ išstoja iš klasterio") for person in people]
    start = client.get(reverse("admin:index"))
    assert "departures" not in waits(client)
    assert [(row.label, timezone.localdate(row.moment)) for row in start.context["dates"]] == [("Alfa", day)]
    assert (end_memberships(), Member.objects.get().status, MembershipStep.objects.count()) == (0, "active", 0)
    assert client.get(member.get_absolute_url()).status_code == 200

    let_the_day_come()
    assert (end_memberships(), end_memberships()) == (1, 0)
    ended = MembershipStep.objects.get()
    assert (ended.kind, ended.day, ended.reason, ended.by) == (
        "end",
        timezone.localdate(),
        "Keičiame veiklą.",
        coordinator,
    )
    assert (Member.objects.get().status, Departure.objects.get().outcome) == ("former", "accepted")
    assert client.get(member.get_absolute_url()).status_code == 410
    assert OutgoingMail.objects.count() == len(people)


def test_of_two_who_confirm_it_the_second_is_told_of_the_first(client, member, people, coordinator):
    announce(client, people[0], days=30)
    step = reverse("admin:members_member_end", args=[member.pk])
    day = timezone.localdate() + timedelta(days=40)
    opened = filled_in(log_in(client, coordinator).get(step))
    assert client.post(step, {**opened, "day": day}).status_code == 302
    refused = client.post(step, opened)
    assert f"patvirtino, kad {day} narystė baigsis" in refused.content.decode()
    assert [filled_in(refused)[name] for name in ("day", "reason")] == [opened["day"], "Keičiame veiklą."]
    assert Departure.objects.get().confirmed_day == day


@pytest.mark.slow
def test_what_was_confirmed_ahead_is_taken_back_until_its_day(client, member, people, coordinator):
    announce(client, people[0], days=30)
    confirm(client, coordinator, member, timezone.localdate() + timedelta(days=30))
    assert "Koordinatorius tai patvirtino" in log_in(client, people[0]).get(LEAVE).content.decode()
    client.post(STAY)
    let_the_day_come()
    assert (end_memberships(), Member.objects.get().status) == (0, "active")


@pytest.mark.slow
@pytest.mark.parametrize("days", [0, 30])
def test_a_member_that_stays_while_the_coordinators_page_is_open_is_not_ended(
    days, client, member, people, coordinator
):
    announce(client, people[0], days=days)
    step = reverse("admin:members_member_end", args=[member.pk])
    opened = filled_in(log_in(client, coordinator).get(step))
    log_in(client, people[0]).post(STAY)
    refused = log_in(client, coordinator).post(step, opened)
    assert refused.context["step"].errors == {
        "__all__": ["Kol šis puslapis buvo atvertas, pranešimas apie išstojimą buvo atšauktas. Narystė nenutraukta."]
    }
    assert (Member.objects.get().status, MembershipStep.objects.count()) == ("active", 0)
    announce(client, people[0], days=60)  # This notice differs from the one that the coordinator's page showed.
    assert "pakeitė savo prašymą" in log_in(client, coordinator).post(step, opened).content.decode()
    assert Departure.objects.filter(confirmed_day=None).count() == 2


@pytest.mark.slow
def test_a_member_that_coordinates_by_then_waits_at_the_desk(client, member, people, coordinator):
    announce(client, people[0], days=30)
    confirm(client, coordinator, member, timezone.localdate() + timedelta(days=30))
    Member.objects.update(is_founder=True, is_coordinator=True)
    Departure.objects.update(confirmed_day=timezone.localdate() - timedelta(days=1))
    assert (end_memberships(), Member.objects.get().status) == (0, "active")
    assert "departures" in waits(log_in(client, coordinator))


@pytest.mark.slow
def test_a_member_whose_leaving_is_confirmed_is_merged_away_once_it_has_left(client, member, people, coordinator):
    other = factories.member("Alfa plius")
    announce(client, people[0], days=30)
    assert "pirmiausia atsakykite" in " ".join(describe_merge_obstacles(other, member))
    day = timezone.localdate() + timedelta(days=30)
    confirm(client, coordinator, member, day)
    assert describe_merge_obstacles(other, member) == [
        f"„Alfa“ nuo {day} išstoja iš klasterio: palikite šį įrašą arba sujunkite abu, kai bus išstojęs."
    ]
    let_the_day_come()
    end_memberships()
    assert describe_merge_obstacles(other, Member.objects.get(pk=member.pk)) == []


def test_a_day_years_ahead_is_a_typo(client, member, people, coordinator):
    announce(client, people[0])
    page = confirm(client, coordinator, member, timezone.localdate() + timedelta(days=400))
    assert "Pasirinkite dieną ne vėliau kaip po metų." in page


def test_it_is_taken_back_until_it_is_confirmed(client, member, people, coordinator):
    announce(client, people[0])
    OutgoingMail.objects.all().delete()
    assert log_in(client, people[0]).post(STAY).url == "/mano-organizacija/alfa/"
    assert (Departure.objects.get().outcome, OutgoingMail.objects.count()) == ("taken-back", 3)
    client.post(STAY)
    assert OutgoingMail.objects.count() == 3
    announce(client, people[0])
    assert Departure.objects.waiting().count() == 1


def test_only_an_owner_announces_it_or_takes_it_back(client, member, people):
    assert announce(client, people[1]).status_code == 403
    announce(client, people[0])
    assert log_in(client, people[1]).post(STAY).status_code == 403
    assert Departure.objects.get().outcome == "waiting"


@pytest.mark.parametrize(("days", "reason"), [(-1, "Keičiame veiklą."), (400, "Keičiame veiklą."), (0, "")])
def test_a_day_or_reason_that_is_none_is_refused(client, member, people, days, reason):
    page = announce(client, people[0], days, reason)
    assert (page.status_code, len(page.context["form"].errors), Departure.objects.count()) == (200, 1, 0)


def test_two_owners_who_announce_it_at_once_announce_it_once(client, member, people):
    announce(client, people[0])
    assert announce(client, people[0], reason="Kita priežastis").url == LEAVE
    assert Departure.objects.get().reason == "Keičiame veiklą."
