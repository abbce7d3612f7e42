"""Tests of allowing a member more time to pay."""

from datetime import date, datetime

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from members.fees.notices import overdue_fees_to_remind_of
from members.fees.reminders import debtors, sums_to_remind_of
from members.models import Fee
from tests.support.clients import browser_of
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.mail.waiting import waiting
from tests.support.markup import markup
from tests.support.members.access import account, represent

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_english")]
NOW = datetime(2026, 3, 10, 12, tzinfo=timezone.get_default_timezone())


@pytest.fixture
def fee(clock):
    """Return a fee whose last day was 5 March."""
    clock.set_to(NOW)
    overdue = fees.fee()
    fees.notice(overdue, due_in=-5)
    return overdue


def defer(desk, fee, day):
    url = reverse("admin:fee-defer", args=[fee.pk])
    answer = desk.post(url, {**filled_in(desk.get(url), "seen"), "deferred_until": day})
    fee.refresh_from_db()
    return answer


def test_the_day_is_noted_changed_and_cleared_on_record_and_the_notice_stays(desk, fee):
    for day, state in (("2026-06-30", "due"), ("2026-03-10", "due"), ("", "overdue")):
        defer(desk, fee, day)
        assert (fee.state, fee.due_on, fee.notices.count()) == (state, date(2026, 3, 5), 1)
    assert not OutgoingMail.objects.exists()
    lines = desk.get(reverse("admin:log"), {"of": "members.fee"}).context["lines"]
    assert len([change for line in lines for change in line.changes if change.field.name == "deferred_until"]) == 3


@pytest.mark.parametrize("day", ["", "2026-03-09", "2062-06-30", "soon"])
def test_a_missing_past_or_distant_day_is_refused(desk, fee, day):
    assert "deferred_until" in defer(desk, fee, day).context["step"].errors


@pytest.mark.parametrize(
    ("deferred_until", "last_day", "is_overdue"),
    [(date(2026, 3, 10), 10, False), (date(2026, 3, 9), 9, True), (date(2026, 3, 1), 5, True)],
)
def test_the_later_of_the_two_days_decides(fee, deferred_until, last_day, is_overdue):
    Fee.objects.update(deferred_until=deferred_until)
    fee.refresh_from_db()
    assert (fee.last_day.day, fee.state == "overdue", Fee.objects.overdue().exists()) == (last_day, *[is_overdue] * 2)
    assert sums_to_remind_of() == [600] * is_overdue


def test_no_page_calls_a_deferred_fee_overdue(desk, fee):
    defer(desk, fee, "2026-06-30")
    assert "None is overdue" in markup(desk.get("/admin/"))
    for url in ("/admin/fees/", "/admin/members/member/", reverse("admin:members_fee_overview", args=[fee.pk])):
        assert not [word for word in ("days overdue", "left, overdue") if word in markup(desk.get(url))]
    represent(fee.member, "ona")
    own = browser_of(account("ona"))
    own.cookies.load({"django_language": "en"})
    for url in (reverse("organisation-fees", args=[fee.member.slug]), reverse("for-members")):
        html = markup(own.get(url))
        assert ("30 June" in html, "5 March" in html) == (True, False)


def test_a_reminder_of_another_fee_leaves_out_a_deferred_debt(desk, fee):
    defer(desk, fees.fee(fee.member, "250", kind="debt", year=2025), "2026-06-30")
    assert [debtor.fees for debtor in debtors(overdue_fees_to_remind_of())] == [[fee]]
    assert sums_to_remind_of() == [600]


@pytest.mark.parametrize("is_first_notice", [False, True])
def test_a_new_notice_states_the_agreed_day_which_then_stays(desk, fee, is_first_notice):
    if is_first_notice:
        fee = fees.fee()
    represent(fee.member, "ona")
    fees.payment(fee, "300")
    defer(desk, fee, "2026-06-30")
    url = reverse("admin:fee-notice", args=[fee.pk])
    page = desk.get(url)
    assert "Last day to pay: 30 June 2026" in " ".join(markup(page).split())
    desk.post(url, filled_in(page, "seen"))
    assert "deferred_until" in defer(desk, fee, "").context["step"].errors
    assert fee.notice.due_on == fee.due_on == date(2026, 6, 30)
    assert waiting(kind="notice") == ["ona"]
    assert "30 June" in " ".join(OutgoingMail.objects.get(kind="notice").text.split())
