"""Tests that the cluster's papers and the page about it name the cluster as a legal entity."""

from io import BytesIO

import pytest
from django.utils import timezone, translation
from openpyxl import load_workbook

from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from members.fees import notices
from members.fees.notice_pdf import render_notices_pdf
from members.models import FeeSettings, Member, PaymentNotice
from tests.support import factories, pdf
from tests.support.fees import factories as fees
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PARTICULARS = "Asociacija „Slėnis“, juridinio asmens kodas 305000001, buveinė: Sodų g. 1"
WARNING = "Jei gavėjas – kita organizacija, šio kodo nenaudokite."


@pytest.fixture(autouse=True)
def association(db):
    Identity.objects.update(official_name_lt="Asociacija „Slėnis“", company_code="305000001", seat="Sodų g. 1")
    with translation.override("lt"):
        yield


@pytest.fixture
def fee():
    fees.fee_settings()
    return fees.fee(factories.member("Alfa"))


def printed(notice: PaymentNotice) -> str:
    return pdf.text(render_notices_pdf([PaymentNotice.objects.get(pk=notice.pk)], "lt").content)


def test_the_list_its_workbook_and_the_years_report_name_the_cluster(desk):
    factories.member(joined_on=timezone.localdate())
    members = "/admin/reports/members/"
    assert PARTICULARS in markup(desk.get(members))
    for url in (members, "/admin/reports/year/"):
        assert f"{identity().name} {PARTICULARS}" in pdf.text(desk.get(url, {"download": "pdf"}).content)
    sheet = load_workbook(BytesIO(desk.get(members, {"download": "xlsx"}).content)).worksheets[0]
    assert sheet["A1"].value == f"{identity().name} · {PARTICULARS}"


def test_a_notice_keeps_its_issuer_and_is_not_outdated_by_another(fee):
    staff = fees.staff_member()
    [notice] = notices.send_notices([fee], staff).notices
    letterhead = f"{identity().name} {PARTICULARS}"
    Identity.objects.update(name_lt="Kitas klasteris", official_name_lt="", company_code="305000002", seat="Upės g. 2")
    assert printed(notice).startswith(letterhead)
    assert notices.resend_notice(fee, staff).notices == [notice]


def test_an_older_notice_shows_no_issuer(fee):
    assert printed(fees.notice(fee)).startswith(f"{identity().name} Mokėjimo pranešimas")


@pytest.mark.parametrize(
    ("payee", "code", "warns"),
    [('ASOCIACIJA "SLENIS"', "305000001", False), ("UAB „Slėnis“", "305000001", True), ("UAB „Slėnis“", "", False)],
)
def test_the_issuers_code_does_not_read_as_that_of_another_payee(fee, payee, code, warns):
    FeeSettings.objects.update(payee=payee)
    Identity.objects.update(company_code=code)
    [notice] = notices.send_notices([fee], fees.staff_member()).notices
    assert (WARNING in printed(notice)) is warns


def test_about_shows_the_clusters_own_code_before_the_coordinators(client, founders):
    Member.objects.filter(is_coordinator=True).update(company_code="300000001")
    page = markup(client.get("/apie/"))
    assert page.index("<dd>305000001") < page.index("<dd>300000001")
