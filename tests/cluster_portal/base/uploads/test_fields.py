"""Tests that uploads are checked before any lock, and only if their form uses them."""

import pytest
from django import forms
from django.urls import reverse
from django.utils.datastructures import MultiValueDict

from applications.models import Attachment
from cluster_portal.base.uploads.fields import UploadField, check_uploads
from members.models import Mailing
from members.organisation.logo import resize_to_png
from tests.support import factories
from tests.support.applications.desk import record_votes_url, url
from tests.support.applications.terms import take
from tests.support.clients import browser_of
from tests.support.locks import watching_locks
from tests.support.news.posts import ADD
from tests.support.news.proposals.factories import proposal
from tests.support.uploads import jpeg


def test_only_the_upload_that_the_form_uses_is_checked_and_only_once():
    checked = []

    class Refusing(UploadField):
        def check(self, upload):
            checked.append(upload)
            raise forms.ValidationError("No.")

    class Form(forms.Form):
        file = Refusing()

    files = MultiValueDict({"file": [jpeg("red"), jpeg("green")], "other": [jpeg("blue")]})
    check_uploads(Form.base_fields, files)
    assert checked == [files["file"]]
    assert (Form({}, files).errors, checked) == ({"file": ["No."]}, [files["file"]])


@pytest.mark.django_db
def test_no_upload_is_checked_under_a_lock(desk, coordinator, applicant, founders, monkeypatch):
    event = factories.event()
    voting = factories.voting(applicant, coordinator, company_code=factories.company_code(7))
    approved = factories.approved(applicant, coordinator, founders, company_code=factories.company_code(8))
    draft = factories.application(applicant)
    voter = founders[0].voter
    mailing = Mailing.objects.create(author=coordinator)
    identity = reverse("admin:identity_identity_change", args=[1])
    pages = [
        (desk, reverse("admin:news_post_change", args=[event.pk]), "picture"),
        (desk, f"{ADD}?kind=news&proposal={proposal(founders[0], voter).pk}", "new_files"),
        (desk, reverse("admin:news_post_write", args=[event.pk]), "new_files"),
        (desk, reverse("admin:members_mailing_change", args=[mailing.pk]), "new_files"),
        (desk, f"{identity}?part=looks", "mark"),
        (desk, f"{identity}?part=texts", "picture"),
        (desk, record_votes_url(voting), "scan"),
        (desk, url(approved, "admit"), "logo"),
        (browser_of(voter), reverse("proposals:new"), "picture_file"),
        (browser_of(applicant), reverse("applications:section", args=[draft.pk, "organisation"]), "logo"),
    ]
    under_lock = []
    with watching_locks(monkeypatch, uploads=True) as offences:
        for client, page, field in pages:
            upload = jpeg("green")
            upload.name = "pasirinktas.jpg"
            response = client.post(page, {field: upload, "joined_on": "invalid"})
            assert "pasirinktas." in response.text, page
            if offences:
                under_lock.append((page, field))
            offences.clear()
    assert under_lock == []


@pytest.mark.django_db
def test_an_applicants_logo_is_not_checked_again_at_the_admission(desk, coordinator, applicant, founders, monkeypatch):
    approved = factories.approved(applicant, coordinator, founders)
    logo = Attachment(application=approved, role=Attachment.Role.LOGO)
    logo.keep("logo.png", "image/png", resize_to_png(jpeg("green")))
    with watching_locks(monkeypatch, uploads=True) as offences:
        take(desk, approved, "admit")
    with approved.member.logo.open() as stored, logo.file.open() as uploaded:
        assert (stored.read(), offences) == (uploaded.read(), [])
