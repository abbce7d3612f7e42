"""Tests of the desk's steps that send notices and reminders."""

from datetime import timedelta
from decimal import Decimal

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone
from lxml import html

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import resend
from cluster_portal.mail.roles import check_unsent_emails
from members.fees import ledger
from members.fees.reminders import send_reminders, sums_to_remind_of
from members.models import Fee, FeeSettings, Member, PaymentNotice
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.mail.waiting import mark_queued_as_sent
from tests.support.markup import markup

YEAR = 2031
NOTICES = f"/admin/fees/{YEAR}/notices/"
REMIND = f"/admin/fees/{YEAR}/remind/"


def unsent(name, member=None, year=YEAR, **fields):
    member = member or factories.member(name, contact_email=f"{name.lower()}@example.org")
    return fees.fee(member, year=year, **fields)


def overdue(name, due_in=-1, **fields):
    fee = unsent(name, **fields)
    fees.notice(fee, due_in)
    return fee


def waiting():
    return {mail.to: mail for mail in OutgoingMail.objects.filter(topic__startswith="fee:", status="queued")}


def ticked(page):
    return [int(pk) for pk in html.fromstring(page.content).xpath("//input[@name='members'][@checked]/@value")]


def test_the_start_page_says_how_much_of_the_unpaid_sum_has_had_no_notice(desk, in_english):
    overdue("Alfa")
    unsent("Beta", kind=Fee.Reason.DEBT, amount="70")
    assert "No notice yet" not in desk.get("/admin/").text
    unsent("Gama", amount="300")
    assert "1 of 3 overdue</span> · No notice yet for €300" in desk.get("/admin/").text


def test_one_press_sends_the_years_notices_once_and_names_who_gets_no_email(desk):
    unsent("Alfa", amount="1200.50")
    unsent("Beta", year=YEAR - 1)
    fees.fee(factories.member("Vienišas", email="", contact_email=""), year=YEAR)
    page = desk.get(NOTICES)
    assert "1\xa0800,50\xa0€" in markup(page)
    assert "Vienišas" in page.context["preview"].lines[-1]
    assert not PaymentNotice.objects.exists()

    data = filled_in(page, "seen")
    assert desk.post(NOTICES, data).status_code == 302
    again = desk.post(NOTICES, data)

    assert again.context["obstacles"]
    [result] = again.context["messages"]
    assert "Vienišas" in result.message
    assert PaymentNotice.objects.count() == 2
    assert list(waiting()) == ["alfa@example.org"]
    assert waiting()["alfa@example.org"].text == page.context["letters"][0].text


def test_no_notice_is_sent_for_an_amount_that_the_page_did_not_show(desk):
    fee = unsent("Alfa")
    data = filled_in(desk.get(NOTICES), "seen")
    ledger.change_amount(fee, Decimal(6000))
    assert desk.post(NOTICES, data).context["step"].has_error("__all__", "stale")
    assert not PaymentNotice.objects.exists()


def test_one_notice_is_sent_and_sent_again_once_a_press(desk):
    url = reverse("admin:fee-notice", args=[unsent("Alfa").pk])
    for _press in range(2):
        data = filled_in(desk.get(url), "seen")
        assert desk.post(url, data).status_code == 302
        mark_queued_as_sent()
        assert desk.post(url, data).context["step"].has_error("__all__", "stale")
    assert OutgoingMail.objects.filter(kind="notice").count() == 2
    assert PaymentNotice.objects.count() == 1


def test_the_notice_of_a_member_without_an_address_is_issued_and_downloaded(desk):
    url = reverse("admin:fee-notice", args=[fees.fee(factories.member(email="", contact_email="")).pk])
    assert desk.post(url, filled_in(desk.get(url), "seen")).status_code == 302
    assert desk.get(url).context["obstacles"]
    download = desk.get(reverse("admin:fees-notice-pdf", args=[PaymentNotice.objects.get().pk]))
    assert download.content.startswith(b"%PDF")


def test_a_reminder_has_the_balance_of_the_press_and_goes_once(desk):
    partly = overdue("Alfa")
    overdue("Alfa", member=partly.member, year=YEAR - 1, amount="50")
    unsent("Alfa", member=partly.member, year=YEAR + 1)
    paying = overdue("Beta")
    left_out = overdue("Gama")
    overdue("Delta", due_in=0)
    assert ticked(desk.get(REMIND)) == [partly.member_id, paying.member_id, left_out.member_id]
    fees.payment(partly, "200")
    fees.payment(paying)

    data = {"members": [partly.member_id, paying.member_id]}
    assert desk.post(REMIND, data).status_code == 302
    [mail] = waiting().values()
    mark_queued_as_sent()
    desk.post(REMIND, data)

    assert OutgoingMail.objects.filter(kind="reminder").count() == 1
    assert "Liko sumokėti: 450\xa0€" in mail.text
    assert "MP-2030-001, MP-2031-001" in mail.text
    assert set(Fee.objects.exclude(reminded_at=None).values_list("member", "year")) == {
        (partly.member_id, YEAR - 1),
        (partly.member_id, YEAR),
    }
    assert "Beta" in next(iter(desk.get(REMIND).context["messages"])).message


def test_the_page_says_why_nobody_can_be_reminded(desk, clock):
    fee = overdue("Alfa")
    assert "Dabar nėra kam priminti" not in desk.get(REMIND).text
    send_reminders([fee.member_id])
    assert "Dabar nėra kam priminti" in desk.get(REMIND).text


def test_a_recently_reminded_member_is_not_suggested_but_can_be_ticked(desk):
    fee = overdue("Alfa")
    Fee.objects.update(reminded_at=timezone.now() - timedelta(days=3))
    FeeSettings.objects.update(statement_until="2024-03-01")
    page = desk.get(REMIND)
    assert ticked(page) == []
    assert "kovo" in page.context["preview"].lines[1]
    assert desk.post(REMIND, {"seen": ""}).context["step"].has_error("members", "required")
    assert desk.post(REMIND, {"members": "x"}).context["step"].has_error("members")
    desk.post(REMIND, {"members": fee.member_id})
    assert list(waiting()) == ["alfa@example.org"]


@pytest.mark.parametrize("status", ["queued", "failed", "uncertain"])
@pytest.mark.parametrize(
    "change",
    [lambda fee: fees.payment(fee, "1"), lambda fee: ledger.change_amount(fee, Decimal(0))],
    ids=["paid", "waived"],
)
def test_a_reminder_with_an_old_balance_is_neither_sent_nor_resent(desk, change, status):
    first = overdue("Alfa", year=YEAR - 1)
    second = overdue("Alfa", member=first.member)
    other = overdue("Beta")
    send_reminders([first.member_id, other.member_id])
    alfas = OutgoingMail.objects.filter(to="alfa@example.org")
    alfas.update(status=status)

    change(second)

    check_unsent_emails()
    assert resend(alfas) == 0
    assert list(waiting()) == ["beta@example.org"]
    # Only an uncertain email may have arrived.
    assert (Fee.objects.get(pk=first.pk).reminded_at is not None) == (status == "uncertain")


def test_next_years_proposal_leaves_a_waiting_reminder_alone(desk):
    fee = overdue("Alfa")
    send_reminders([fee.member_id])
    unsent("Alfa", member=fee.member, year=YEAR + 1)
    assert list(waiting()) == ["alfa@example.org"]


@pytest.mark.parametrize(("url", "add"), [(NOTICES, unsent), (REMIND, overdue)])
def test_the_pages_need_no_query_for_each_member(desk, url, add):
    def queries():
        with CaptureQueriesContext(connection) as captured:
            desk.get(url)
        return len(captured)

    add("Alfa")
    queries()
    with_one = queries()
    add("Beta")
    add("Gama")
    assert queries() == with_one


def test_the_members_own_page_is_no_link_in_the_preview_of_a_notice(desk, settings):
    unsent("Alfa").member.representatives.create(user=factories.person(), role="owner")
    page = desk.get(NOTICES).text
    assert f"{settings.SITE_URL}/mano-organizacija/alfa/" in page
    assert f'href="{settings.SITE_URL}' not in page


def test_the_notices_page_marks_a_former_member_whose_fee_stays_owed(desk):
    unsent("Alfa")
    Member.objects.filter(pk=unsent("Beta").member_id).update(status="former")
    rows = html.fromstring(desk.get(NOTICES).text).xpath("//tbody/tr")
    assert ["Buvęs narys" in row.text_content() for row in rows] == [False, True]


def test_a_former_member_is_listed_and_reminded_only_by_choice(desk):
    expelled = overdue("Alfa")
    active = overdue("Beta")
    Member.objects.filter(pk=expelled.member_id).update(status="former")
    page = desk.get(REMIND)
    assert [debtor.payer.member.name for debtor, _is_ticked in page.context["rows"]] == ["Alfa", "Beta"]
    assert ticked(page) == [active.member_id]
    assert [recipient.email for recipient in page.context["letters"][0].recipients] == ["beta@example.org"]
    assert desk.get(f"/admin/fees/?year={YEAR}").context["to_remind"] == 1
    assert sums_to_remind_of() == [600]
    desk.post(REMIND, {**filled_in(page), "members": [expelled.member_id]})
    assert list(waiting()) == ["alfa@example.org"]
