"""Tests that pages and emails use the same rule for who has access for a member, and that lost access stays lost."""

import pytest
from django.urls import reverse

from members.models import Member, MemberInvitation
from members.people.contact_persons import invite_contacts
from news.mail.audiences import all_members_audience
from news.mail.emails import send_post
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.access import move_account, represent, with_access
from tests.support.news.answers import logged_in
from tests.support.news.registrations import mails

pytestmark = pytest.mark.django_db


def test_the_public_email_has_access_only_where_there_is_neither_a_representative_nor_a_contact():
    alfa = factories.member("Alfa", email="Info@example.org")
    assert with_access(alfa) == {"info"}
    Member.objects.update(contact_email="Kontaktas@example.org")
    assert with_access(alfa) == {"kontaktas"}
    represent(alfa, "ona")
    assert with_access(alfa) == {"ona", "kontaktas"}
    Member.objects.update(contact_email="")
    assert with_access(alfa) == {"ona"}


@pytest.mark.parametrize("field", ["contact_email", "email"])
def test_a_removed_person_whom_the_record_still_names_stays_out_after_moving_their_account(field, coordinator):
    alfa = factories.member("Alfa", **{field: "Ona@example.org"})
    represent(alfa, "ona")
    alfa.representatives.all().delete()
    call = factories.call(members_only=True)
    send_post(call, all_members_audience(call, coordinator))
    assert mails("ona") + mails("Ona") == []
    move_account("ona", "nauja")
    factories.person("ona@example.org")
    assert with_access(alfa) == set()
    assert logged_in("ona").get(call.get_absolute_url()).status_code == 404


def test_a_removed_contact_person_is_not_invited_with_all_the_others(coordinator):
    alfa = factories.member("Alfa", contact_email="ona@example.org")
    factories.member("Beta", contact_email="jonas@example.org")
    represent(alfa, "ona")
    alfa.representatives.all().delete()
    invite_contacts(Member.objects.all(), coordinator)
    assert [invitation.email for invitation in MemberInvitation.objects.all()] == ["jonas@example.org"]


@pytest.mark.parametrize("folder", ["/mano-organizacija/", "/en/my-organisation/"])
def test_a_public_email_that_an_editor_typed_has_no_access_even_when_nobody_is_left(folder, desk):
    alfa = factories.member("Alfa")
    represent(alfa, "ona")
    editor = logged_in("ona")
    page = f"{folder}alfa/"
    editor.post(page, {**filled_in(editor.get(page), "email"), "email": "privatus@example.org"})
    assert Member.objects.get().email == "privatus@example.org"
    alfa.representatives.all().delete()
    record = reverse("admin:members_member_change", args=[alfa.pk])
    desk.post(record, {**filled_in(desk.get(record), "email"), "summary_lt": "Kita"})
    assert with_access(alfa) == set()
    desk.post(record, {**filled_in(desk.get(record), "email"), "email": "info@example.org"})
    assert with_access(alfa) == {"info"}
