"""Tests of membership certificates.

Certificates are numbered and each member has one. A certificate is valid until it is revoked or the membership ends.
"""

from datetime import date, timedelta
from io import BytesIO

import pytest
from django.urls import reverse
from django.utils import timezone
from pypdf import PdfReader

from members.certificates import issue_certificate
from members.models import Certificate, Member
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.steps import apply_step_by_kind

pytestmark = pytest.mark.django_db


def test_a_certificate_is_issued_and_read_and_its_code_says_whether_it_is_valid(desk, client):
    member = factories.member("Žalgiris", legal_name="UAB „Žalgiris“", company_code="121215434")
    page = reverse("admin:members_certificate_issue", args=[member.pk])
    assert "UAB „Žalgiris“" in desk.get(page).content.decode()
    assert not Certificate.objects.exists()
    desk.post(page)
    certificate = Certificate.objects.get()
    assert certificate.number == f"{timezone.localdate().year}-01"
    content = desk.get(reverse("certificate-pdf", args=[certificate.token])).content
    assert content == desk.get(reverse("certificate-pdf", args=[certificate.token])).content
    text = " ".join(PdfReader(BytesIO(content)).pages[0].extract_text().split())
    for words in ("Narystės pažymėjimas", "Membership certificate", "UAB „Žalgiris“", "121215434", certificate.token):
        assert words in text
    assert "Pažymėjimas galioja" in client.get(certificate.get_absolute_url()).content.decode()
    Member.objects.update(status="suspended")
    assert "Pažymėjimas negalioja" in client.get(certificate.get_absolute_url()).content.decode()
    assert "nėra tarp aktyvių klasterio narių" in client.get(certificate.get_absolute_url()).text


def test_a_new_one_revokes_the_one_before_and_numbers_go_on(desk, coordinator):
    member = factories.member()
    other = factories.member()
    first, second, third = (issue_certificate(one, coordinator) for one in (member, other, member))
    first.refresh_from_db()
    assert [first.is_valid, second.is_valid, third.is_valid] == [False, True, True]
    assert [one.sequence for one in (first, second, third)] == [1, 2, 3]


def test_a_certificate_is_revoked_once(desk, coordinator):
    certificate = issue_certificate(factories.member(), coordinator)
    page = reverse("admin:members_certificate_revoke", args=[certificate.pk])
    assert "is-final" in desk.get(page).content.decode()
    assert "atšauktas" in desk.post(page, follow=True).content.decode()
    assert "jau" in desk.post(page, follow=True).content.decode()
    assert "negalioja" in desk.get(certificate.get_absolute_url()).content.decode()


def test_who_is_no_member_gets_none(desk):
    member = factories.member(status="former")
    page = reverse("admin:members_certificate_issue", args=[member.pk])
    assert "tik aktyviam nariui" in desk.post(page).content.decode()
    assert not Certificate.objects.exists()


def test_owners_download_their_own(client, coordinator):
    member = factories.member()
    owner = factories.person()
    certificate = issue_certificate(member, coordinator)
    member.representatives.create(user=owner, role="owner")
    client.force_login(owner)
    page = client.get(reverse("edit-organisation", args=[member.slug])).content.decode()
    assert reverse("certificate-pdf", args=[certificate.token]) in page


def test_one_from_before_the_member_left_and_came_back_is_not_valid(client, coordinator):
    member = factories.member(joined_on=date(2020, 1, 1))
    owner = factories.person()
    member.representatives.create(user=owner, role="owner")
    certificate = issue_certificate(member, coordinator)
    today = timezone.localdate()
    Certificate.objects.update(issued_at=timezone.now() - timedelta(days=60))
    apply_step_by_kind(member, "end", day=today - timedelta(days=30), reason="Išstojo.")
    apply_step_by_kind(member, "readmit", day=today)
    page = client.get(certificate.get_absolute_url()).content.decode()
    assert "Pažymėjimas negalioja" in page
    assert "ankstesnės narystės metu" in page
    client.force_login(owner)
    listed = client.get(reverse("edit-organisation", args=[member.slug])).content.decode()
    assert reverse("certificate-pdf", args=[certificate.token]) not in listed


def test_the_second_of_two_who_issue_a_certificate_is_told_of_the_first(desk):
    page = reverse("admin:members_certificate_issue", args=[factories.member("Alfa").pk])
    opened = filled_in(desk.get(page))
    desk.post(page, opened)
    told = desk.post(page, opened)
    assert Certificate.objects.get().is_valid
    assert "ką tik išduotas" in told.text
    assert desk.post(page, filled_in(told)).status_code == 302
    assert Certificate.objects.count() == 2
