"""Tests of membership steps: their dates, reasons and notifications, and who was a member on a given day."""

from datetime import date, timedelta

import pytest
from django.db import IntegrityError, transaction
from django.urls import reverse
from django.utils import timezone

from cluster_portal.desk.steps import StepRefused
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, MembershipStep, Representative
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


@pytest.fixture
def alfa():
    """Return a member that joined in 2021 and has one representative, whose language is English."""
    member = factories.member("Alfa", joined_on=date(2021, 3, 1))
    owner = factories.person("ona@example.org", language="en")
    Representative.objects.create(member=member, user=owner, role=Representative.Role.OWNER)
    return member


def step(member: Member, kind: str) -> str:
    return reverse("admin:members_member_step", args=[member.pk, kind])


def test_a_member_leaves_from_a_day_for_a_reason_and_its_people_get_the_email_that_was_shown(desk, coordinator, alfa):
    typed = {"day": "2024-05-14", "reason": "Bendrovė likviduota.", "tells": "on"}
    preview = desk.post(step(alfa, "end"), {**typed, "_preview": ""}).content.decode()
    # The reason appears twice: as a paragraph of the email and in its form field.
    assert "Bendrovė likviduota.\n" not in preview
    assert preview.count("Bendrovė likviduota.") == 2
    assert "&gt; Bendrovė" not in preview
    assert "ceased to be a member of the cluster on 14 May 2024" in preview
    assert (Member.objects.get(pk=alfa.pk).status, OutgoingMail.objects.count()) == ("active", 0)
    desk.post(step(alfa, "end"), typed)
    recorded = MembershipStep.objects.get()
    assert (recorded.kind, recorded.day, recorded.reason, recorded.by) == (
        "end",
        date(2024, 5, 14),
        typed["reason"],
        coordinator,
    )
    mail = OutgoingMail.objects.get()
    assert (mail.to, mail.subject) == ("ona@example.org", "Membership ended: “Alfa”")
    assert "Bendrovė likviduota." in mail.text
    record = desk.get(reverse("admin:members_member_overview", args=[alfa.pk])).content.decode()
    assert "Narystė pasibaigė (2024-05-14): Bendrovė likviduota" in record.split('id="timeline"')[1]


def test_a_suspension_from_a_day_ahead_is_not_shown_as_the_members_own_leaving(desk, alfa):
    ahead = timezone.localdate() + timedelta(days=30)
    page = desk.post(step(alfa, "suspend"), {"day": ahead, "reason": "Nesumokėjo.", "_preview": ""})
    assert page.context["step"].letters[0].subject == "Membership suspended: “Alfa”"


def test_nobody_is_told_where_the_coordinator_says_so(desk, alfa):
    desk.post(step(alfa, "suspend"), {"reason": "Nesumokėjo."})
    assert (Member.objects.get(pk=alfa.pk).status, OutgoingMail.objects.count()) == ("suspended", 0)


def test_the_return_promises_editing_only_to_those_who_could_not_edit(desk, alfa):
    for leaves, comes_back, promised in (("suspend", "return", False), ("end", "readmit", True)):
        apply_step_by_kind(alfa, leaves)
        question = desk.get(step(alfa, comes_back)).content.decode()
        assert ("vėl gali redaguoti" in question, "vėl gaus klasterio pranešimus" in question) == (
            promised,
            not promised,
        )
        apply_step_by_kind(alfa, comes_back)


def test_a_day_that_cannot_be_is_refused_in_words_and_what_was_typed_stays(desk, alfa):
    tomorrow = timezone.localdate() + timedelta(days=1)
    for day, refusal in (("2021-02-28", "Narys įstojo 2021-03-01"), (tomorrow, "Norėdami nurodyti būsimą dieną")):
        answer = desk.post(step(alfa, "end"), {"day": day, "reason": "Paprašė."}).content.decode()
        assert refusal in answer
        assert 'value="Paprašė."' in answer
    apply_step_by_kind(alfa, "suspend", day=date(2024, 5, 14))
    with pytest.raises(StepRefused, match="2024-05-14"):
        apply_step_by_kind(alfa, "return", day=date(2024, 5, 13))
    assert MembershipStep.objects.count() == 1


def test_the_database_holds_no_leaving_before_joining_nor_one_without_a_reason(alfa, coordinator):
    facts = {"member": alfa, "kind": "end", "day": date(2024, 1, 1), "by": coordinator}
    for wrong in ({"reason": "Paprašė.", "joined_on": date(2024, 1, 2)}, {"reason": ""}, {"reason": "a", "kind": "x"}):
        with pytest.raises(IntegrityError), transaction.atomic():
            MembershipStep.objects.create(**{**facts, **wrong})


def test_who_was_a_member_on_a_day(alfa):
    never_away = factories.member("Beta", joined_on=date(2021, 3, 1))
    apply_step_by_kind(alfa, "suspend", day=date(2022, 1, 1))
    apply_step_by_kind(alfa, "end", day=date(2023, 1, 1))
    apply_step_by_kind(alfa, "readmit", day=date(2025, 1, 1))
    apply_step_by_kind(never_away, "end", day=date(2023, 1, 1))
    apply_step_by_kind(never_away, "readmit", day=date(2023, 1, 1))  # Readmission on the same day leaves no gap.
    joined = [Member.objects.get(pk=member.pk).joined_on for member in (alfa, never_away)]
    assert joined == [date(2025, 1, 1), date(2021, 3, 1)]
    members = {
        year: sorted(Member.objects.on(date(year, 6, 1)).values_list("name", flat=True))
        for year in (2020, 2022, 2024, 2025)
    }
    assert members == {2020: [], 2022: ["Alfa", "Beta"], 2024: ["Beta"], 2025: ["Alfa", "Beta"]}


def test_a_corrected_day_of_joining_holds_for_the_steps_too(desk, alfa):
    apply_step_by_kind(alfa, "end", day=date(2023, 1, 1))
    Member.objects.filter(pk=alfa.pk).update(joined_on=date(2022, 6, 1))
    assert not Member.objects.on(date(2022, 1, 1)).exists()
    assert Member.objects.on(date(2022, 7, 1)).get() == alfa
    page = reverse("admin:members_member_change", args=[alfa.pk])
    form = desk.get(page).context["adminform"].form
    typed = {name: form[name].value() for name in form.fields if name != "logo" and form[name].value()}
    answer = desk.post(page, {**typed, "joined_on": "2023-01-02"})
    assert "joined_on" in answer.context["adminform"].form.errors


def test_who_takes_a_member_back_reads_how_to_keep_its_day_of_joining(desk, alfa):
    joined = alfa.joined_on
    ended = timezone.localdate() - timedelta(days=1)
    apply_step_by_kind(alfa, "end", day=ended, reason="Per klaidą.")
    page = reverse("admin:members_member_step", args=[alfa.pk, "readmit"])
    shown = desk.get(page).content.decode()
    assert "per klaidą" in shown
    assert ended.isoformat() in shown
    assert "day" in desk.post(page, filled_in(desk.get(page), "day") | {"reason": "Klaida."}).context["step"].errors
    desk.post(page, {"day": ended})
    alfa.refresh_from_db()
    assert (alfa.status, alfa.joined_on) == ("active", joined)


def test_the_hint_says_that_the_member_reads_the_reason_even_without_an_email(desk):
    assert "kurią mato jos atstovai" in desk.get(step(factories.member(), "suspend")).text
