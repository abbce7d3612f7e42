"""Tests of the desk area of fees: who gets it, what its staff can use, and that everybody else sees nothing of it."""

import re
from collections import deque
from decimal import Decimal
from html import unescape
from importlib import import_module
from urllib.parse import urlsplit

import pytest
from django.db import connection
from django.db.migrations.state import ProjectState
from django.urls import reverse

from cluster_portal.desk.permissions import DeskArea, is_lead_coordinator
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail, Wording
from members.fees.notices import send_notices
from members.models import Billing, Fee, Representative
from tests.support import factories
from tests.support.desk_pages import HOUSEKEEPING
from tests.support.fees import factories as fees

pytestmark = pytest.mark.django_db
OTHER_AREAS = [area for area in DeskArea.values if area != DeskArea.FEES]
# These are the fee, the payment and what is left, a notice's number, the billing email and any link to the fees.
SECRETS = re.compile(
    r".{,60}(?:€777|€111|€666|MP-\d|apskaita@|/admin/fees/|/members/fee|members\.fee|fee_notice).{,30}"
)


def test_the_migration_gives_the_area_to_those_who_had_all_others_and_can_be_reversed():
    migration = import_module("members.migrations.0017_fees_area").Migration("0017_fees_area", "members")
    lead = factories.person(is_staff=True)
    editor = factories.person(is_staff=True, desk_areas=["members", "news", "settings"])
    for run, areas in ((migration.unapply, OTHER_AREAS), (migration.apply, DeskArea.values)):
        with connection.schema_editor() as schema_editor:
            run(ProjectState(), schema_editor)
        lead.refresh_from_db()
        editor.refresh_from_db()
        assert (lead.desk_areas, editor.desk_areas) == (areas, ["members", "news", "settings"])
    assert is_lead_coordinator(lead)


@pytest.fixture
def fee(client, coordinator) -> Fee:
    """Return a fee that is paid in part, and whose notice was sent again at the desk and has failed twice."""
    fees.fee_settings()
    member = factories.member("Alfa")
    Representative.objects.create(member=member, user=factories.person(language="en"), role="owner")
    Billing.objects.create(member=member, email="apskaita@example.org")
    fee = fees.fee(member, "777")
    fees.payment(fee, Decimal(111))
    send_notices([fee], coordinator)
    Wording.objects.create(template="members/emails/fee_notice", language="en", subject="MP-1", text="€777")
    mails = OutgoingMail.objects.filter(topic=f"fee:{fee.pk}")
    mails.update(status="failed")
    client.force_login(coordinator)
    client.post(reverse("admin:mail_outgoingmail_resend"), {"mails": mails.get().pk, "confirmed": "yes"})
    assert mails.filter(status="queued").update(status="failed")
    return fee


def walk(client, *paths: str) -> dict[str, str]:
    """Open these pages, housekeeping and all that they lead to at the desk, and return their texts. Links must work.

    Of the pages that differ only in a number, a query string or the kind of email, one is opened.
    """
    pages = {}
    shapes = set()
    waiting = deque([*paths, HOUSEKEEPING])
    while waiting:
        path = waiting.popleft()
        response = client.get(path, follow=True)
        assert response.status_code == 200, path
        if "html" not in response["Content-Type"]:
            continue
        pages[path] = response.text
        for link in map(unescape, re.findall(r'href="(/admin/[^"#]*)', response.text)):
            shape = re.sub(r"\d+|(?<=/wording/).+", "", urlsplit(link).path)
            if shape not in shapes and link not in paths:
                shapes.add(shape)
                waiting.append(link)
    return pages


def test_staff_who_work_on_everything_else_find_no_fee_anywhere(client, fee, coordinator):
    member = fee.member
    duplicate = factories.member("Alfa kita")
    mail = OutgoingMail.objects.get(topic=f"fee:{fee.pk}")
    telling = [
        "/admin/",
        "/admin/log/?of=mail.outgoingmail",
        "/admin/log/?of=mail.wording",
        f"/admin/log/?of=members.member:{member.pk}",
        "/admin/search/?q=example.org",
        "/admin/mail/outgoingmail/",
        "/admin/mail/wording/",
        f"/admin/members/member/{member.pk}/",
    ]
    coordinator.language = "en"
    coordinator.save()
    assert [path for path in telling if not SECRETS.search(client.get(path).text)] == []

    client.force_login(factories.person(is_staff=True, desk_areas=OTHER_AREAS, language="en"))
    merge = f"{reverse('admin:members_member_merge', args=[member.pk])}?other={duplicate.pk}"
    pages = walk(client, *telling, merge)
    assert len(pages) > 30
    assert {path: found for path, text in pages.items() if (found := SECRETS.findall(text))} == {}

    closed = [
        reverse("admin:mail_outgoingmail_change", args=[mail.pk]),
        reverse("admin:mail_outgoingmail_html", args=[mail.pk]),
        reverse("admin:mail_wording_edit", args=["en", "members/emails/fee_notice"]),
    ]
    assert [path for path in closed if client.get(path).status_code == 200] == []
    for verb in ("resend", "discard"):
        url = reverse(f"admin:mail_outgoingmail_{verb}")
        assert not SECRETS.search(client.post(url, {"mails": mail.pk}).text)
        client.post(url, {"mails": mail.pk, "confirmed": "yes"})
    assert OutgoingMail.objects.get(pk=mail.pk).status == "failed"


def test_staff_who_work_only_on_fees_reach_them_and_meet_no_closed_door(client, fee):
    client.force_login(factories.person(is_staff=True, desk_areas=[DeskArea.FEES]))
    pages = walk(client, "/admin/")
    expected = [
        reverse("admin:fees"),
        reverse("admin:fees-settings"),
        reverse("admin:members_fee_overview", args=[fee.pk]),
    ]
    assert set(expected) <= {urlsplit(path).path for path in pages}


def test_a_cluster_without_fees_sees_only_where_to_set_them(client):
    Identity.objects.update(fee_lt="Nemokama")  # Until then, “First steps” asks for the fee.
    client.force_login(factories.person(is_staff=True, language="en"))
    member = factories.member()
    paths = [
        "",
        "log/",
        "colleagues/",
        "retention/",
        "mail/wording/",
        "members/member/",
        f"members/member/{member.pk}/",
    ]
    mentions = {
        path: re.findall(r".{,40}(?:\bFees\b|Payers|of fees|/fees/)", client.get(f"/admin/{path}").text)
        for path in paths
    }
    assert {path: found for path, found in mentions.items() if found} == {}
    assert "Who sees the fees?" not in client.get("/admin/help/").text
    assert reverse("admin:fees-settings") in client.get("/admin/settings/").text
    assert client.get("/admin/fees/").url == reverse("admin:fees-settings")
