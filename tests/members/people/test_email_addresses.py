"""Tests that adding someone else's email address without verifying it gains nothing and causes few emails."""

import pytest
from allauth.account.models import EmailAddress
from django.test import Client
from django.urls import reverse

from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import User
from members.people.email_addresses import may_staff_correct_address, users_with_address
from members.people.voters import create_voter
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.accounts import by_code, confirm_access, link

pytestmark = pytest.mark.django_db
OWNER = "nauja@example.org"


@pytest.fixture
def claimed():
    """Add another person's email address to an account whose owner cannot verify it."""
    thief = Client()
    confirm_access(thief, factories.person("vagies@example.org"))
    thief.post(reverse("account_email"), {"action_add": "", "email": OWNER})
    assert EmailAddress.objects.get(email=OWNER).user.email == "vagies@example.org"


def test_an_address_that_another_account_only_claims_is_free(claimed):
    assert not users_with_address(OWNER).exists()  # The coordinator can therefore still add the real owner.
    Client().post(reverse("account_reset_password"), {"email": OWNER})
    assert not OutgoingMail.objects.filter(to=OWNER, key__contains="password_reset_key").exists()
    assert str(by_code(OWNER).get(reverse("my-details")).wsgi_request.user) == OWNER


def test_a_person_whom_the_desk_has_added_gets_into_their_own_account(claimed):
    person = User.objects.create_user(OWNER)
    EmailAddress.objects.create(user=person, email=OWNER, primary=True)
    assert by_code(OWNER).get(reverse("my-details")).wsgi_request.user == person


def test_a_further_address_is_confirmed_by_whoever_is_logged_in_to_the_account(claimed):
    reader = Client()
    owner = Client()
    confirm_access(reader, factories.person())
    confirm_access(owner, User.objects.get(email="vagies@example.org"))
    for client, answer in ((Client(), "/paskyra/login/"), (reader, ""), (owner, "/paskyra/email/")):
        page = client.get(link(OutgoingMail.objects.get(to=OWNER)), follow=True).redirect_chain[-1][0]
        assert client.post(page).get("Location", "").partition("?")[0] == answer
        assert EmailAddress.objects.get(email=OWNER).verified is (client is owner)


def test_a_mailbox_gets_five_emails_an_hour_from_a_client_whatever_it_does():
    thief = Client()
    confirm_access(thief, factories.person("vagies@example.org"))
    for number in range(3):
        address = f"auka+{number}@example.org"
        thief.post(reverse("account_email"), {"action_add": "", "email": f"auka+k{number}@example.org"})
        for form in ("account_request_login_code", "account_reset_password"):
            Client().post(reverse(form), {"email": address})
    assert OutgoingMail.objects.filter(to__startswith="auka").count() == 5


def test_the_desk_corrects_an_address_that_takes_no_email_unless_somebody_has_come_by_it(client, coordinator):
    client.force_login(coordinator)
    new = User.objects.create_user("klaida@example.org")
    used = factories.person("ona@example.org")
    member = factories.member(contact_email="rastine@example.org")
    places = {}
    for address in (new.email, used.email, member.contact_email, "prenumeratorius@example.org"):
        bad = BadAddress.objects.create(address=address, answer="550")
        link = reverse("admin:members_user_address", args=[bad.pk])
        start = client.get("/admin/").content.decode()
        places[address] = (link in start, client.get(link).url)
    assert places == {
        new.email: (True, f"/admin/members/user/{new.pk}/change/"),
        used.email: (True, f"/admin/members/user/{used.pk}/change/"),
        member.contact_email: (True, f"/admin/members/member/{member.pk}/change/#id_contact_email"),
        "prenumeratorius@example.org": (False, "/admin/search/?q=prenumeratorius%40example.org"),
    }
    for person in (new, used):
        page = f"/admin/members/user/{person.pk}/change/"
        typed = {**filled_in(client.get(page), "first_name"), "email": f"nauja{person.pk}@example.org"}
        assert client.post(page, typed).status_code == 302
    assert {*User.objects.filter(pk__in=[new.pk, used.pk]).values_list("email", flat=True)} == {
        f"nauja{new.pk}@example.org",
        "ona@example.org",
    }
    assert OutgoingMail.objects.filter(to=f"nauja{new.pk}@example.org", key__contains=":account_made:").exists()


def test_nobody_takes_over_a_vote_or_the_desk_by_correcting_an_address():
    voter = User.objects.create_user("a@example.org")
    colleague = User.objects.create_user("b@example.org", is_staff=True)
    create_voter(factories.member("Alfa", is_founder=True), voter)
    assert not may_staff_correct_address(voter)
    assert not may_staff_correct_address(colleague)
