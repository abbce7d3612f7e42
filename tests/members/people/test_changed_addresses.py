"""Tests of what follows a person to a new email address."""

from importlib import import_module
from unittest.mock import Mock

import pytest
from allauth.account.models import EmailAddress
from django.db import connection
from django.db.models import F
from django.test import Client
from django.urls import reverse
from django.utils.text import slugify

from applications.models import Application
from cluster_portal.desk.models import Task
from cluster_portal.mail.models import Announcement, OutgoingMail, Subscription
from members.models import AccountChange, Billing, Member, MemberInvitation, User
from members.people import emails
from members.people.access import clean_up_replaced_contact, cleaning_up_lost_roles, describe_person_removal
from members.people.invitations import save_and_send_invitation
from members.privacy.erasure import anonymise, describe_erasure_effects
from members.privacy.tables import TABLES
from members.tasks import forget_account_changes
from news.models import CallAnswer, Registration
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.access import move_account, represent, undo_move, with_access
from tests.support.news.answers import link
from tests.support.news.registrations import register

pytestmark = pytest.mark.django_db
OLD = "ona@example.org"
NEW = "nauja@example.org"
ONA = {"first_name": "Ona", "last_name": "Onaitė"}
MAKE_PRIMARY = {"action_primary": "", "email": NEW}


def addresses_of_everything() -> dict[str, str]:
    """Return the address of each row that the table below creates."""
    return {
        "contact": Member.objects.get().contact_email.lower(),
        "billing": Billing.objects.get().email,
        "application": Application.objects.get().contact_email,
        "invitation": MemberInvitation.objects.get().email,
        "queued email": OutgoingMail.objects.get(kind="invitation").to,
        **dict(Registration.objects.values_list("name", "email")),
        **dict(CallAnswer.objects.values_list("name", "email")),
    }


OF_ACCOUNT = {"own place", "own answer"}
OF_MAILBOX = {"place by link", "answer by link", "invitation", "queued email"}
OF_ORGANISATION = {"contact", "billing", "application"}


@pytest.mark.parametrize("contact_name", ["Ona Jonienė", "Rasa Rasaitė"])
@pytest.mark.parametrize(
    ("answer", "has_role", "is_second_change", "following", "has_task"),
    [
        ("no", True, False, OF_ACCOUNT | OF_MAILBOX | OF_ORGANISATION, False),
        ("yes", True, False, OF_ACCOUNT, False),
        ("", True, False, OF_ACCOUNT, True),
        ("maybe", True, False, OF_ACCOUNT, True),
        ("no", False, False, OF_ACCOUNT | {"application"}, True),
        ("no", True, True, OF_ACCOUNT, True),
    ],
)
def test_the_answer_and_no_name_decides_what_leaves_an_organisations_address(
    contact_name, answer, has_role, is_second_change, following, has_task, coordinator
):
    member = factories.member("Alfa", contact_name=contact_name, contact_email=OLD)
    person = factories.person(OLD, **ONA)
    if has_role:
        represent(member, "ona")
    if is_second_change:
        person.account_changes.create(what="email_changed", old_address="pirma@example.org")
    Billing.objects.create(member=member, email=OLD)
    factories.application(person, contact_name=contact_name, contact_email=OLD)
    save_and_send_invitation(MemberInvitation(organisation=member, email=OLD, role="owner"), coordinator)
    event = factories.event()
    register(event, "ona", "own place", account=person)
    register(event, "ona", "place by link")
    for name, account in (("own answer", person), ("answer by link", None)):
        CallAnswer.objects.create(
            post=factories.call(slugify(name)), member=member, name=name, email=OLD, account=account
        )
    Subscription.objects.choose(OLD, Announcement.MAILINGS, False, "lt")

    move_account("ona", "nauja", answer)
    assert {row for row, address in addresses_of_everything().items() if address == NEW} == following
    assert Subscription.objects.refused(Announcement.MAILINGS) == ({NEW} if "contact" in following else {OLD, NEW})
    tasks = Task.objects.filter(assignee=coordinator, text__contains=OLD).filter(text__contains="Alfa")
    assert tasks.count() == int(has_task)

    undo_move(person, int(is_second_change))
    assert set(addresses_of_everything().values()) == {OLD}
    assert Subscription.objects.refused(Announcement.MAILINGS) == {OLD}


@pytest.mark.parametrize("answer", ["", "yes"])
def test_everything_leaves_an_address_that_is_no_organisations(answer, coordinator):
    person = represent(factories.member(), "ona", **ONA)
    register(factories.event(), "ona", "Ona Onaitė", "Jonas Bitė")
    move_account("ona", "nauja", answer)
    assert {row.email for row in Registration.objects.all()} == {NEW}
    assert person.account_changes.get(what="email_changed").move_record["is_shared"] is None
    assert not Task.objects.exists()


@pytest.mark.parametrize(
    ("used_as", "is_asked"),
    [
        ("contact", True),
        ("billing", True),
        ("own application", True),
        ("other application", False),
        ("contact after a recent change", False),
        ("nothing", False),
    ],
)
def test_the_page_asks_only_about_an_organisations_address_and_preselects_nothing(used_as, is_asked, client):
    member = factories.member(contact_email=OLD if "contact" in used_as else "")
    person = represent(member, "ona")
    EmailAddress.objects.create(user=person, email=NEW, verified=True)
    if used_as == "billing":
        Billing.objects.create(member=member, email=OLD)
    if "application" in used_as:
        factories.application(person if "own" in used_as else factories.person(), contact_email=OLD)
    if "recent" in used_as:
        person.account_changes.create(what="email_changed", old_address="pirma@example.org")
    client.force_login(person)
    page = client.get(reverse("account_email")).text
    assert ('name="is_shared"' in page) is is_asked
    assert "checked" not in page


def test_the_answer_outlasts_a_request_for_the_password(member, client):
    EmailAddress.objects.create(user=represent(member, "ona"), email=NEW, verified=True)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    factories.leave_open(client)
    asked = client.post(reverse("account_email"), {**MAKE_PRIMARY, "is_shared": "no"})
    assert with_access(member) == {"ona"}
    client.post(asked.url, {"password": factories.PASSWORD})
    assert with_access(member) == {"nauja"}


@pytest.mark.parametrize("is_erased", [False, True])
@pytest.mark.parametrize(
    ("answer", "contact_name", "is_still_verified", "stays"),
    [
        ("yes", "Ona Jonienė", False, True),
        ("yes", "Ona Jonienė", True, True),
        ("no", "Rasa Rasaitė", False, False),
        ("", "Rasa Rasaitė", False, True),
        ("", "Ona Jonienė", False, False),
    ],
)
def test_removal_and_erasure_go_by_the_answer_or_else_by_the_name(
    answer, contact_name, is_still_verified, stays, is_erased
):
    member = factories.member(contact_name=contact_name, contact_email=OLD)
    person = factories.person(OLD, **ONA)
    move_account("ona", "nauja", answer)
    represent(member, "nauja")
    if is_still_verified:
        EmailAddress.objects.create(user=person, email=OLD, verified=True)
    CallAnswer.objects.create(post=factories.call(), member=member, email=OLD, text="Domina")
    person.account_changes.update(changed_at=F("changed_at") - AccountChange.STOPPABLE)
    forget_account_changes()
    if is_erased:
        anonymise(person)
    else:
        with cleaning_up_lost_roles(member.representatives.all()):
            member.representatives.all().delete()
    assert Member.objects.filter(contact_email=OLD).exists() is stays
    assert CallAnswer.objects.filter(text="Domina").exists() is (stays or not is_erased)


@pytest.mark.parametrize("answer", ["yes", "no"])
def test_an_organisations_address_leaves_the_account_until_an_undo(answer):
    person = represent(factories.member(contact_email=OLD), "ona", **ONA)
    EmailAddress.objects.create(user=person, email=NEW, verified=True)
    client = Client()
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    client.post(reverse("account_email"), {**MAKE_PRIMARY, "is_shared": answer})
    assert set(person.emailaddress_set.values_list("email", flat=True)) == {NEW}
    undo_move(person)
    assert person.emailaddress_set.get(primary=True, verified=True).email == OLD


def test_erasure_takes_her_name_from_an_address_that_she_left_to_colleagues():
    member = factories.member(contact_name="Ona Onaitė", contact_email=OLD, contact_phone="+37060000000")
    person = represent(member, "ona", **ONA)
    CallAnswer.objects.create(post=factories.call(), member=member, name="Ona Onaitė", email=OLD, text="Domina")
    move_account("ona", "nauja", "yes")
    anonymise(person)
    assert Member.objects.values_list("contact_name", "contact_email", "contact_phone").get() == ("", OLD, "")
    assert not CallAnswer.objects.exists()


def test_a_colleagues_registration_stays_at_the_members_public_address():
    represent(factories.member(email=OLD), "ona", **ONA)
    register(factories.event(), "ona", "Jonas")
    move_account("ona", "nauja")
    assert Registration.objects.get().email == OLD


def test_erasure_deletes_the_task_that_names_the_person(member, coordinator):
    person = represent(member, "ona", **ONA)
    move_account("ona", "nauja")
    assert "Ona Onaitė" in Task.objects.get().text
    anonymise(person)
    assert not Task.objects.exists()


@pytest.mark.parametrize("logged_in", ["ona", "jonas", None])
def test_a_response_belongs_to_the_account_only_if_that_was_logged_in(logged_in, client):
    member = factories.member(contact_email=OLD)
    represent(member, "jonas")
    # An account's link refuses another logged-in user.
    if logged_in != "jonas":
        represent(member, "ona")
    if logged_in:
        client.force_login(User.objects.get(email=f"{logged_in}@example.org"))
    for post, typed in ((factories.event(), {"names": "Ona"}), (factories.call(), {"text": "Domina"})):
        page = client.get(link(post, "ona"))["Location"]
        client.post(page, {**filled_in(client.get(page), *typed), **typed})
    for model in (Registration, CallAnswer):
        assert model.objects.values_list("account__email", flat=True).get() == (OLD if logged_in == "ona" else None)


def test_the_download_and_the_erasure_find_responses_by_key_or_by_address(member):
    person = factories.person(NEW, **ONA)
    for number, (address, account) in enumerate([(OLD, person), (NEW, None), (OLD, None)]):
        fields = {"name": "Ona Onaitė", "email": address, "account": account}
        Registration.objects.create(post=factories.event(f"renginys-{number}"), **fields)
        call = factories.call(f"paieska-{number}", is_closed_early=True)
        CallAnswer.objects.create(post=call, member=member, **fields)
    assert [table.rows(person).count() for table in TABLES if table.key in ("registrations", "call_answers")] == [2, 2]
    anonymise(person)
    for model in (Registration, CallAnswer):
        assert list(model.objects.values_list("email", "account")) == [("", None), ("", None), (OLD, None)]


def test_the_upgrade_assigns_only_the_responses_from_an_accounts_own_address():
    member = factories.member(contact_email="Info@example.org", email="viesas@example.org")
    Billing.objects.create(member=member, email="saskaitos@example.org")
    for who in ("ona", "info", "viesas", "saskaitos"):
        factories.person(f"{who}@example.org")
    EmailAddress.objects.create(user=factories.person(), email="svecias@example.org")
    for who in ("ona", "info", "viesas", "saskaitos", "svecias"):
        Registration.objects.create(post=factories.event(f"renginys-{who}"), email=f"{who}@example.org")
        CallAnswer.objects.create(post=factories.call(who), member=member, email=f"{who}@example.org")
    fill = import_module("news.migrations.0016_account_of_a_response").FILL
    for model in (Registration, CallAnswer):
        with connection.cursor() as cursor:
            cursor.execute(fill.format(table=model._meta.db_table))
        assert list(model.objects.exclude(account=None).values_list("email", "account__email")) == [(OLD, OLD)]


def test_a_visit_to_an_organisations_address_takes_nothing_from_its_readers(client):
    member = factories.member(contact_name="Ona Tomaitė", contact_email=NEW)
    person = represent(member, "ona", **ONA)
    EmailAddress.objects.create(user=person, email=NEW, verified=True)
    event = factories.event()
    register(event, "ona", "Jonas Bitė", account=person)
    register(event, "nauja", "Ona Tomaitė")
    Subscription.objects.choose(NEW, Announcement.NEWS, True, "lt")
    Subscription.objects.choose(OLD, Announcement.MAILINGS, False, "lt")
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    assert "gali skaityti ir kiti" in client.post(reverse("account_email"), MAKE_PRIMARY, follow=True).text

    EmailAddress.objects.create(user=person, email=OLD, verified=True)
    client.post(reverse("account_email"), {"action_primary": "", "email": OLD, "is_shared": "no"})
    assert Subscription.objects.filter(address=NEW).values_list("announcement", "wanted").get() == ("news", True)
    assert dict(event.registrations.values_list("name", "email")) == {"Jonas Bitė": OLD, "Ona Tomaitė": NEW}
    assert with_access(member) == {"ona", "nauja"}


def test_the_old_mailbox_loses_its_access_and_invitation_until_the_change_is_undone(member, coordinator):
    person = represent(member, "ona", **ONA)
    save_and_send_invitation(MemberInvitation(organisation=member, email=OLD, role="owner"), coordinator)
    move_account("ona", "nauja", is_shared="no")
    assert with_access(member) == {"nauja"}
    assert MemberInvitation.objects.get().email == NEW

    User.objects.filter(pk=person.pk).update(first_name="Kitas", last_name="Žmogus")
    undo_move(person)
    assert with_access(member) == {"ona"}
    assert OutgoingMail.objects.get(kind="invitation").to == OLD


def test_a_contact_person_without_a_role_cannot_give_another_address_access(member, client):
    EmailAddress.objects.create(user=factories.person(OLD), email=NEW, verified=True)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    page = client.post(reverse("account_email"), {**MAKE_PRIMARY, "is_shared": "no"}, follow=True)
    assert f"kontaktinis adresas tebėra {OLD}" in page.text
    assert with_access(member) == {"ona"}


def test_queued_emails_follow_except_those_about_the_account():
    member = factories.member()
    person = factories.person(OLD, is_staff=True, is_superuser=True)
    emails.email_member_edited(member, factories.person(), [])
    emails.email_account_created(person)
    move_account("ona", "nauja")
    recipients = dict(OutgoingMail.objects.values_list("kind", "to"))
    assert (recipients["member_edited"], recipients["account_made"]) == (NEW, OLD)


def test_a_mistyped_address_that_staff_correct_loses_its_access(member, client, coordinator):
    client.force_login(coordinator)
    person = User.objects.create_user(OLD, first_name="Ona", last_name="Onaitė")
    represent(member, "ona")
    Billing.objects.create(member=factories.member(), email=OLD)
    url = reverse("admin:members_user_change", args=[person.pk])
    page = client.post(url, {**filled_in(client.get(url), "email"), "email": NEW}, follow=True)
    assert f"Pakeistas ir organizacijos „{member}“ kontaktinis adresas" in page.text
    assert Billing.objects.get().email == OLD
    assert with_access(member) == {"nauja"}


def test_an_answer_follows_a_corrected_contact_address(member):
    CallAnswer.objects.create(post=factories.call(), member=member, email=OLD)
    Member.objects.update(contact_email=NEW)
    clean_up_replaced_contact(Member.objects.get(), OLD, "Ona Onaitė")
    assert CallAnswer.objects.get().email == NEW


def test_a_shared_mailbox_stays_with_the_colleague_whom_the_contact_entry_names(coordinator):
    member = factories.member(contact_name="Rasa Rasaitė", contact_email=OLD, email=OLD)
    person = represent(member, "ona", **ONA)
    save_and_send_invitation(MemberInvitation(organisation=member, email=OLD, role="owner"), coordinator)
    assert "Rasa Rasaitė" in " ".join(describe_erasure_effects(person))
    Billing.objects.create(member=member, email=OLD)
    move_account("ona", "nauja")
    assert Billing.objects.get().email == OLD
    assert with_access(member) == {"ona", "nauja"}
    assert OutgoingMail.objects.get(kind="invitation").to == OLD
    person.refresh_from_db()
    assert f"{OLD} anksčiau buvo šio žmogaus" in " ".join(describe_person_removal(member, person))
    with cleaning_up_lost_roles(member.representatives.all()):
        member.representatives.all().delete()
    anonymise(person)
    assert Member.objects.values_list("contact_name", "email").get() == ("Rasa Rasaitė", OLD)
    assert with_access(member) == {"ona"}


def test_a_corrected_contact_hears_of_her_place_and_takes_no_other_members(member):
    event = factories.event(admits_guests=False)
    register(event, "ona", "Ona Onaitė", "Rasa Rasaitė")
    event.registrations.filter(name="Rasa Rasaitė").update(member=factories.member(contact_email=OLD))
    member.contact_email = NEW
    member.save()
    clean_up_replaced_contact(member, OLD, "Ona Onaitė")
    assert OutgoingMail.objects.get(to=NEW).kind == "registered"
    assert dict(event.registrations.values_list("name", "email")) == {"Ona Onaitė": NEW, "Rasa Rasaitė": OLD}


def test_an_event_link_for_the_old_address_says_where_the_registration_is(member, client):
    represent(member, "ona", **ONA)
    event = factories.event()
    register(event, "ona")
    move_account("ona", "nauja", is_shared="no")
    assert "prisijunkite nauju adresu" in client.get(link(event, "ona"), follow=True).text


def test_unsubscribing_outlasts_an_older_choice_of_the_new_address():
    factories.person(OLD)
    Subscription.objects.choose(NEW, Announcement.NEWS, True, "lt")
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    move_account("ona", "nauja")
    assert Subscription.objects.values_list("address", "wanted").get() == (NEW, False)


def test_the_timeline_says_that_the_contact_address_followed(member, client, coordinator):
    represent(member, "ona", **ONA)
    move_account("ona", "nauja", is_shared="no")
    client.force_login(coordinator)
    url = reverse("admin:members_member_overview", args=[member.pk])
    assert "pakeitė savo el." in client.get(url).text
    undo_move(User.objects.get(email=NEW))
    assert "atšaukė savo el." in client.get(url).text


def test_the_old_address_no_longer_logs_in(client):
    person = factories.person(OLD)
    EmailAddress.objects.create(user=person, email=NEW, verified=True)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    client.post(reverse("account_email"), MAKE_PRIMARY)
    assert list(EmailAddress.objects.values_list("email", flat=True)) == [NEW]
    assert not Client().login(email=OLD, password=factories.PASSWORD)


def test_making_the_primary_address_primary_again_keeps_its_choices(client):
    factories.person(OLD)
    Subscription.objects.choose(OLD, Announcement.NEWS, False, "lt")
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    assert client.post(reverse("account_email"), {"action_primary": "", "email": OLD}).url == reverse("account_email")
    assert Subscription.objects.refused(Announcement.NEWS) == {OLD}


def test_a_move_that_fails_leaves_the_account_at_its_address_and_reports_no_success(monkeypatch):
    person = factories.person(OLD)
    EmailAddress.objects.create(user=person, email=NEW, verified=True)
    client = Client(raise_request_exception=False)
    client.post(reverse("account_login"), {"login": OLD, "password": factories.PASSWORD})
    monkeypatch.setattr("members.people.moving.merge_choices", Mock(side_effect=RuntimeError))
    assert client.post(reverse("account_email"), {"action_primary": "", "email": NEW}).status_code == 500
    assert User.objects.get(pk=person.pk).email == OLD
    assert not list(client.get(reverse("account_email")).context["messages"])


def test_of_two_registrations_the_one_with_an_attendance_is_kept():
    factories.person(OLD)
    event = factories.event()
    register(event, "nauja", "Ona")
    event.registrations.create(name="Ona", email=OLD, language="lt", status="coming", attended=True)
    move_account("ona", "nauja")
    assert event.registrations.listed().values_list("email", "attended").get() == (NEW, True)


def test_another_members_invitation_stays_with_its_email(coordinator):
    factories.person(OLD)
    save_and_send_invitation(MemberInvitation(organisation=factories.member(), email=OLD, role="owner"), coordinator)
    move_account("ona", "nauja")
    assert MemberInvitation.objects.get().email == OutgoingMail.objects.get(kind="invitation").to == OLD
