"""Tests that a merge and a change of status say beforehand what is lost, and who keeps or regains access."""

from datetime import date

import pytest
from django.utils import translation

from cluster_portal.mail.models import OutgoingMail
from members.certificates import issue_certificate
from members.desk.merging import Merge, describe_merge_obstacles, describe_moved_rows, merge_members
from members.desk.renaming import Rename
from members.desk.reports import chapter
from members.desk.steps.status import Readmission
from members.figures import reports
from members.figures.disclosure import published_totals
from members.figures.publishing import preview_published_totals, publish_totals, review_totals, withdraw_totals
from members.models import Member, MemberInvitation
from members.people.access import access_loss_for_membership, describe_access_loss
from members.people.invitations import save_and_send_invitation
from news.calls.answers import save_answer
from news.models import Registration
from news.tasks import posts_to_mail
from tests.support import factories
from tests.support.figures.factories import YEAR, answer
from tests.support.members.steps import apply_step_by_kind
from tests.support.news.access import represent

pytestmark = pytest.mark.django_db


@pytest.fixture
def alfa():
    return factories.member("Alfa", joined_on=date(2024, 5, 1))


@pytest.fixture
def beta():
    return factories.member("Beta", joined_on=date(2021, 5, 1))


@translation.override("en")
def merge_preview(kept: Member, other: Member) -> str:
    return " ".join(map(str, Merge(record=kept, initial={"other": other.pk}).preview().sentences))


@pytest.mark.parametrize(("status", "choice"), [("active", "other"), ("former", "kept")])
def test_a_merge_proposes_the_earlier_joining_date_of_an_unbroken_membership(alfa, beta, status, choice):
    Member.objects.filter(pk=beta.pk).update(status=status)
    assert Merge(record=alfa, initial={"other": beta.pk})["joined_on"].value() == choice


def test_a_merge_names_the_answer_that_it_deletes(alfa, beta):
    call = factories.call()
    for member in (alfa, beta):
        save_answer(call, member, "Domina")
    assert "The earlier answer, that of “Alfa”, is deleted" in merge_preview(alfa, beta)


@pytest.mark.parametrize(("employees", "is_said"), [(10, False), (0, True), (None, False)])
def test_a_merge_warns_of_figures_only_if_it_loses_one(alfa, beta, employees, is_said):
    answer(alfa, employees=10)
    answer(beta, employees=employees, turnover=500)
    assert (f"The figures for {YEAR} differ" in merge_preview(alfa, beta)) == is_said


def test_a_merge_names_a_person_who_would_hold_two_places(alfa, beta):
    event = factories.event()
    for member in (alfa, beta):
        Registration.objects.create(post=event, member=member, name="Jonas Jonaitis", status="coming")
    assert "Both have registered Jonas Jonaitis" in merge_preview(alfa, beta)


def test_a_merge_names_the_invitation_that_it_revokes_and_recalls_its_email(alfa, beta, coordinator):
    save_and_send_invitation(MemberInvitation(organisation=beta, email="ona@example.org", role="owner"), coordinator)
    assert "if they need access: ona@example.org." in merge_preview(alfa, beta)
    merge_members(alfa, beta, {}, coordinator)
    assert OutgoingMail.objects.get(to="ona@example.org").recalled


def test_a_merge_names_the_people_of_a_former_member_who_regain_access(alfa, beta):
    represent(beta, "ona", first_name="Ona", last_name="Onaitė")
    apply_step_by_kind(beta, "end", reason="Skola")
    assert "get access again: Ona Onaitė" in merge_preview(alfa, beta)


def test_a_readmission_says_what_comes_back_and_what_does_not(alfa):
    represent(alfa, "ona", first_name="Ona", last_name="Onaitė")
    for kind in ("suspend", "end"):
        apply_step_by_kind(alfa, kind, reason="Skola")
    alfa.refresh_from_db()
    alfa.is_founder = True
    with translation.override("en"):
        text = " ".join(Readmission.effects(alfa))
    for words in ("again: Ona Onaitė", "stays closed", "suspend it again", "must register again", "any open vote"):
        assert words in text


def test_an_ending_names_the_places_that_pass_to_another_member(alfa, beta):
    for member in (alfa, beta):
        represent(member, "ona")
    event = factories.event(admits_guests=False)
    Registration.objects.create(post=event, member=alfa, name="Jonas", email="ona@example.org", status="coming")
    [sentence] = describe_access_loss(access_loss_for_membership(alfa, leaves=True))
    assert "Jonas (Beta)" in sentence


@pytest.mark.parametrize(("year", "moved"), [(2022, ["return", "suspend"]), (2025, [])])
def test_only_a_suspension_that_ended_before_the_other_membership_moves(alfa, beta, coordinator, year, moved):
    for month, kind in enumerate(["suspend", "return", "suspend"], start=1):
        apply_step_by_kind(beta, kind, day=date(year, month, 1), reason="Skola")
    merge_members(alfa, beta, {}, coordinator)
    assert [step.kind for step in alfa.steps.all()] == moved


def test_a_later_membership_is_not_merged_into_one_that_had_ended(alfa, beta):
    apply_step_by_kind(beta, "end", day=date(2022, 1, 1), reason="Išeina")
    beta.refresh_from_db()
    alfa.status = "suspended"
    assert describe_merge_obstacles(beta, alfa)
    assert not describe_merge_obstacles(alfa, beta)


def test_a_merge_warns_of_a_published_total_that_counts_the_member_twice(alfa, beta):
    for member in (alfa, beta, factories.member(), factories.member()):
        answer(member, turnover=500)
    assert "count both records" not in merge_preview(alfa, beta)
    publish_totals(YEAR)
    assert f"totals for {YEAR} count both records" in merge_preview(alfa, beta)


def test_a_rename_says_that_the_certificate_keeps_the_old_name(alfa, coordinator):
    issue_certificate(alfa, coordinator)
    with translation.override("en"):
        assert "certificate keeps the old name" in str(Rename(record=alfa).preview().sentences[-1])


def test_a_refusal_tells_a_former_members_people_why(alfa, client):
    client.force_login(represent(alfa, "ona"))
    apply_step_by_kind(alfa, "end", reason="Skola")
    for url in ("/en/my-organisation/", "/en/my-organisation/alfa/people/"):
        assert "membership has ended" in client.get(url).text


def test_a_search_that_an_ending_closes_is_not_emailed_afterwards(alfa):
    call = factories.call(member=alfa, is_from_member=True, mailed_at=None)
    assert call in posts_to_mail()
    apply_step_by_kind(alfa, "end", reason="Skola")
    assert call not in posts_to_mail()


def publish_with_four_others(*members: Member) -> None:
    for member in (*members, *(factories.member() for _ in range(4))):
        answer(member, turnover=500, exports=100)
    publish_totals(YEAR)


def test_the_desk_calls_a_total_wrong_from_a_merge_until_its_correction(alfa, beta, coordinator, client):
    publish_with_four_others(alfa, beta)
    merge_members(alfa, beta, {}, coordinator)
    client.force_login(coordinator)
    url = f"/admin/figures/{YEAR}/correct/"
    for name in ("turnover", "exports"):
        assert url in client.get("/admin/").text
        for page in (url, f"/admin/figures/?year={YEAR}"):
            assert "Paskelbta suma neteisinga" in client.get(page, follow=True).text
        publish_totals(YEAR, corrected=[name])
    assert url not in client.get("/admin/").text


def test_a_miscounted_total_stays_at_the_desk_until_its_correction(alfa, beta, coordinator):
    publish_with_four_others(alfa, beta)
    merge_members(alfa, beta, {}, coordinator)
    assert published_totals(YEAR) == preview_published_totals(YEAR) == []
    assert reports.chapter(YEAR, coordinator) is None
    publish_totals(YEAR, corrected=["turnover"])
    assert [total.value for total in published_totals(YEAR)] == [2500]


def test_a_total_with_only_one_of_two_merged_records_is_right(alfa, beta, coordinator):
    publish_with_four_others(beta)
    merge_members(alfa, beta, {}, coordinator)
    assert not review_totals(YEAR)[0].is_miscounted


def test_a_withdrawn_total_that_counts_a_mistake_is_not_offered_again(alfa):
    publish_with_four_others(alfa)
    Member.objects.filter(pk=alfa.pk).update(status="mistake")
    withdraw_totals(YEAR)
    assert review_totals(YEAR)[0].restorable_total is None


def test_a_merge_counts_only_what_the_remaining_member_gains(alfa, beta, coordinator):
    call = factories.call()
    for member in (alfa, beta):
        represent(member, "ona")
        answer(member, turnover=500)
        save_answer(call, member, "Domina")
        issue_certificate(member, coordinator)
    represent(beta, "jonas")
    with translation.override("en"):
        assert set(describe_moved_rows(alfa, beta)) == {"Representatives: 1", "Addresses in the directory: 1"}


def test_the_report_names_a_member_once_if_it_left_twice(beta, coordinator):
    for month, kind in enumerate(["end", "readmit", "end"], start=1):
        apply_step_by_kind(beta, kind, day=date(2023, month, 1), reason="Išeina")
        beta.refresh_from_db()
    with translation.override("en"):
        text = str(chapter(2023, coordinator))
    assert "Memberships ended (1)" in text
    assert "counted once in each list" in text
