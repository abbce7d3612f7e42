"""Tests that a new payee or IBAN reaches everybody who has an unpaid notice."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.fees.notices import resend_notice
from members.fees.reminders import send_reminders
from members.models import Fee, FeeSettings
from tests.support import factories
from tests.support.desk_pages import waits
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_english")]
SETTINGS = "/admin/fees/settings/"
NEW_IBAN = "LT601010012345678901"


def sent_fee(name, due_in=10, status="active", **fields):
    member = factories.member(name, contact_email=f"{name}@example.org", language="en", status=status)
    fee = fees.fee(member, **fields)
    fees.notice(fee, due_in)
    return fee


def save_settings(desk, **changes):
    return desk.post(SETTINGS, {**filled_in(desk.get(SETTINGS), "iban"), **changes}, follow=True)


def confirm(desk, page):
    desk.post(page.request["PATH_INFO"], filled_in(page, "seen"))


def emails():
    check_unsent_emails()
    return {mail.to.partition("@")[0]: mail.text for mail in OutgoingMail.objects.unsent()}


def test_one_step_replaces_the_sent_and_unpaid_notices_of_all_years_and_keeps_their_last_days(desk):
    last_year = timezone.localdate().year - 1
    replaced = [sent_fee("due"), sent_fee("late", -40, year=last_year), sent_fee("former", status="former")]
    fees.payment(replaced[0], "100")
    fees.payment(sent_fee("paid"))
    fees.fee(factories.member(contact_email="unsent@example.org"))
    page = save_settings(desk, iban=NEW_IBAN)
    assert "3 unpaid notices are replaced" in markup(page)
    assert emails() == {}
    for _press in range(2):
        confirm(desk, page)
    assert set(emails()) == {"due", "late", "former"}
    assert OutgoingMail.objects.count() == 3
    for before in replaced:
        fee = Fee.objects.get(pk=before.pk)
        assert (fee.due_on, fee.notice.due_on) == (before.due_on, before.due_on)
        assert (fee.notice.iban, fee.notice.to_pay) == (NEW_IBAN, before.left)


@pytest.mark.parametrize(
    ("change", "said", "unsaid"),
    [
        ({"iban": NEW_IBAN}, "Do not use the earlier one, which ends in 1000.", "The payee has changed"),
        ({"payee": "VšĮ Nauja"}, "it is now VšĮ Nauja instead of Asociacija „Slėnis“.", "account has changed"),
    ],
)
def test_the_email_and_its_preview_say_what_has_changed(desk, change, said, unsaid):
    sent_fee("due")
    page = save_settings(desk, **change)
    confirm(desk, page)
    text = " ".join(emails()["due"].split())
    assert page.context["letters"][0].text == emails()["due"]
    assert said in text
    assert unsaid not in text
    assert "do not pay again" in text
    assert "check the details in the portal" in text


def test_a_change_is_announced_only_once(desk):
    fee = sent_fee("due")
    confirm(desk, save_settings(desk, iban=NEW_IBAN))
    OutgoingMail.objects.update(status=OutgoingMail.Status.SENT, sent_at=timezone.now())
    fees.payment(fee, "100")
    resend_notice(fee, fees.staff_member())
    assert "has changed" not in emails()["due"]


def test_other_settings_replace_no_notice(desk):
    sent_fee("due")
    assert save_settings(desk, days_to_pay="7").request["PATH_INFO"] == reverse("admin:fees")
    assert "notices-to-replace" not in waits(desk)


def test_until_the_step_is_confirmed_it_waits_in_the_to_do_list_and_nobody_is_reminded(desk):
    fee = sent_fee("late", -1)
    page = save_settings(desk, iban=NEW_IBAN)
    for url in ("/admin/", "/admin/fees/"):
        assert page.request["PATH_INFO"] in desk.get(url).text
    assert "fees-to-remind" not in waits(desk)
    assert "name old bank details: late." in markup(desk.get(reverse("admin:fees-remind", args=[fee.year])))
    assert send_reminders([fee.member_id]) == []
    confirm(desk, page)
    assert "notices-to-replace" not in waits(desk)
    assert send_reminders([fee.member_id])


def test_a_mistyped_account_that_is_changed_back_replaces_no_notice(desk):
    sent_fee("due")
    FeeSettings.objects.update(iban=NEW_IBAN)
    save_settings(desk, iban=fees.IBAN)
    assert "notices-to-replace" not in waits(desk)


def test_more_members_need_no_more_queries(desk):
    counts = []
    for names, iban in ((["a"], NEW_IBAN), (["b", "c", "d"], "LT647044001231465456")):
        for name in names:
            resend_notice(sent_fee(name), fees.staff_member())
        OutgoingMail.objects.update(status=OutgoingMail.Status.SENT, sent_at=timezone.now())
        with CaptureQueriesContext(connection) as queries:
            FeeSettings.objects.update(iban=iban)
            confirm(desk, desk.get(reverse("admin:fees-new-notices", args=[timezone.localdate().year])))
        counts.append(len(queries))
    assert len(emails()) == 4
    assert counts[1] <= counts[0]
