"""Tests that whoever has left a member gets nothing more on its behalf, and that the member misses nothing."""

import pghistory
import pytest
from allauth.account.models import EmailAddress
from django.db.models import EmailField
from django.urls import reverse

from applications.vote_links import VoteLink
from applications.workflow.admission import admit
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient
from members.desk.merging import merge_members
from members.desk.steps import STEPS
from members.desk.steps.applying import apply_membership_step
from members.fees.mail.emails import email_remaining_debt
from members.fees.mail.recipients import payer_of
from members.fees.notices import fees_awaiting_first_notice, send_notices
from members.mail import mailings
from members.models import Billing, FeeSettings, Member, MemberInvitation, User
from members.people import invitations
from members.people.named_fields import NAMING_FIELDS
from members.privacy.erasure import anonymise
from news.mail.audiences import Audience
from news.mail.emails import send_post
from tests.support import factories
from tests.support.applications import questions
from tests.support.clients import browser_of
from tests.support.desk_pages import waits
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.mail.waiting import waiting
from tests.support.members.access import (
    account,
    close_account,
    edit_member,
    edit_person,
    represent,
    save,
    say_has_left,
    take_step,
)
from tests.support.members.import_export import press, preview
from tests.support.news.posts import make_post

pytestmark = pytest.mark.django_db


def removal_page(member: Member) -> str:
    return reverse("organisation-person-remove", args=[member.slug, account("ona").pk])


def is_notice_to_do() -> bool:
    return bool(waits(browser_of(fees.staff_member())).get("fees-to-send"))


def remove(member: Member, by: str = "jonas") -> None:
    assert browser_of(account(by)).post(removal_page(member)).status_code == 302


def hand_over(member: Member) -> None:
    member.representatives.filter(user=account("jonas")).delete()
    invitation = MemberInvitation(organisation=member, email="jonas@example.org", role="successor")
    assert invitations.accept_invitation(
        invitations.save_and_send_invitation(invitation, account("ona")), account("jonas")
    )


def enter_billing_email(member: Member, who: str, address: str) -> None:
    save(account(who), reverse("organisation-fees", args=[member.slug]), "email", {"email": address})


def send_notice(member: Member) -> None:
    send_notices([fees.fee(member)], fees.staff_member())


@pytest.fixture
def alfa(coordinator):
    """Create a member whose main representatives are Ona and Jonas."""
    fees.fee_settings()
    member = factories.member("Alfa")
    represent(member, "ona")
    represent(member, "jonas")
    return member


WAYS = {
    "removed": remove,
    "leaves": lambda member: remove(member, by="ona"),
    "has left": lambda member: say_has_left(member, "ona"),
    "lowered": lambda member: take_step(
        browser_of(fees.staff_member()), member, "change_role", account("ona"), roles=["editor"]
    ),
    "hands over": hand_over,
    "deactivated": lambda member: close_account(account("ona"), browser_of(fees.staff_member())),
    "erased": lambda member: anonymise(account("ona")),
}


def test_the_next_notice_does_not_go_to_the_private_billing_email_of_a_removed_person(alfa):
    enter_billing_email(alfa, "ona", "private@example.net")
    page = browser_of(account("jonas")).get(removal_page(alfa))
    remove(alfa)
    send_notice(alfa)
    assert waiting(kind="notice") == ["jonas"]
    assert "private@example.net" in page.text
    assert "billing email was cleared" in OutgoingMail.objects.get(kind="people_changed", to="jonas@example.org").text


@pytest.mark.parametrize("way", WAYS)
def test_a_waiting_notice_is_recalled_when_she_leaves(alfa, way):
    enter_billing_email(alfa, "ona", "private@example.net")
    send_notice(alfa)
    WAYS[way](alfa)
    assert waiting(kind="notice") == []
    send_notices(fees_awaiting_first_notice(), fees.staff_member())
    assert waiting(kind="notice") == waiting(content__file__isnull=False) == ["jonas"]
    assert Billing.objects.get().email == ""


def test_a_main_representative_is_told_before_a_lower_role_clears_the_billing_email(alfa):
    enter_billing_email(alfa, "ona", "private@example.net")
    jonas = browser_of(account("jonas"))
    url = reverse("organisation-person", args=[alfa.slug, account("ona").pk])
    question = jonas.post(url, filled_in(jonas.get(url), "role") | {"role": "editor"})
    assert "private@example.net" in question.text
    assert Billing.objects.get().email
    assert jonas.post(url, filled_in(question, "role")).status_code == 302
    assert Billing.objects.get().email == ""


def test_she_is_told_before_she_invites_a_successor_that_her_billing_email_will_go(alfa):
    enter_billing_email(alfa, "ona", "private@example.net")
    ona = browser_of(account("ona"))
    url = reverse("organisation-people", args=[alfa.slug])
    question = ona.post(url, {"email": "rasa@example.org", "role": "successor"})
    assert "private@example.net" in question.text
    assert not MemberInvitation.objects.exists()
    assert ona.post(url, filled_in(question, "role")).status_code == 302


def test_a_billing_email_that_the_desk_entered_is_shown_and_a_correction_recalls_its_notice(alfa, coordinator):
    save(coordinator, reverse("admin:fees-billing", args=[alfa.pk]), "seen", {"email": "private@example.net"})
    send_notice(alfa)
    assert "private@example.net" in browser_of(account("jonas")).get(removal_page(alfa)).text
    remove(alfa, by="ona")
    assert "billing email stays" in OutgoingMail.objects.get(kind="people_changed", to="jonas@example.org").text
    assert waiting(kind="notice") == ["private"]
    enter_billing_email(alfa, "jonas", "books@example.org")
    assert (waiting(kind="notice"), is_notice_to_do()) == ([], True)


@pytest.mark.parametrize("areas", [["members"], ["members", "fees"]])
def test_the_desk_shows_the_billing_email_only_to_those_who_work_on_fees(alfa, areas):
    enter_billing_email(alfa, "jonas", "books@example.org")
    said = say_has_left(alfa, "ona", factories.person(is_staff=True, desk_areas=areas))
    assert ("books@example.org" in said) == ("fees" in areas)


@pytest.mark.parametrize(("by", "address", "stays"), [("ona", "jonas", True), ("jonas", "second", False)])
def test_a_billing_email_whose_holder_is_known_stays_or_goes_with_that_person(alfa, by, address, stays):
    EmailAddress.objects.create(user=account("ona"), email="second@example.org", verified=True)
    enter_billing_email(alfa, by, f"{address}@example.org")
    remove(alfa)
    assert bool(Billing.objects.get().email) == stays


def test_a_merge_does_not_hide_who_entered_the_billing_email(alfa, coordinator):
    enter_billing_email(alfa, "ona", "private@example.net")
    kept = factories.member("Beta")
    with pghistory.context(user=coordinator.pk):
        merge_members(kept, alfa, {}, coordinator)
    remove(kept)
    assert Billing.objects.get().email == ""


@pytest.mark.parametrize("field", ["contact_email", "email"])
@pytest.mark.parametrize("is_imported", [False, True])
def test_a_notice_does_not_go_to_a_replaced_address(alfa, coordinator, field, is_imported):
    desk = browser_of(coordinator)
    beta = factories.member("Beta", **{field: "old@example.org"})
    send_notice(beta)
    if is_imported:
        press(desk, preview(desk, f"name,{field}\nBeta,new@example.org\n"))
    else:
        edit_member(beta, {field: "new@example.org"})
    assert (waiting(kind="notice"), is_notice_to_do()) == ([], True)


def test_replacing_the_contact_points_out_that_their_address_stays_the_billing_email(alfa):
    Member.objects.update(contact_name="Petras", contact_email="old@example.org")
    Billing.objects.create(member=alfa, email="old@example.org")
    desk = edit_member(alfa, {"contact_name": "Rūta", "contact_email": "new@example.org"})
    assert "adresas mokėjimo pranešimams nesikeičia" in desk.get(reverse("admin:index")).text


@pytest.mark.parametrize("way", WAYS)
def test_she_loses_her_call_to_a_written_vote_and_its_link(alfa, coordinator, client, way):
    question = questions.opened(coordinator)
    link = VoteLink.make(question.ballot, alfa, account("ona"))
    assert "ona" in waiting(topic=question.topic)
    WAYS[way](alfa)
    assert "ona" not in waiting(topic=question.topic)
    assert client.post(link.path, {"choice": "for"}).status_code == 410


def write_to(member: Member, by: User, **fields) -> None:
    members = Member.objects.filter(pk=member.pk)
    mailings.send_mailing(
        mailings.create_draft_mailing(members, by, subject_lt="Tema", text_lt="Tekstas", **fields), by
    )


def test_a_valid_invitation_still_goes_to_a_replaced_public_email(alfa):
    Member.objects.update(email="petras@example.org")
    invitations.save_and_send_invitation(
        MemberInvitation(organisation=alfa, email="petras@example.org", role="editor"), account("ona")
    )
    edit_member(alfa, {"email": "info@example.org"})
    assert waiting(kind="invitation") == ["petras"]


def test_nothing_goes_to_an_account_that_was_mistyped(alfa):
    beta = factories.member("Beta")
    User.objects.create_user("rtua@example.org")
    represent(beta, "rtua")
    send_notice(beta)
    edit_person("rtua", {"email": "ruta@example.org"})
    assert (waiting(to="rtua@example.org"), is_notice_to_do()) == ([], True)


def readmit(member: Member, founders: list[Member]) -> None:
    """Admit the member again on Jonas's application."""
    application = factories.approved(account("jonas"), fees.staff_member(), founders)
    Member.objects.filter(pk=member.pk).update(company_code=application.company_code)
    admit(application, fees.staff_member())


def test_a_readmission_shuts_out_those_who_do_not_come_back(alfa, coordinator, founders):
    enter_billing_email(alfa, "ona", "private@example.net")
    send_notice(alfa)
    apply_membership_step(STEPS["end"], alfa, coordinator, reason="Išstojo", tells=True)
    readmit(alfa, founders)
    assert waiting(kind="notice") == waiting(to="ona@example.org") == []
    assert Billing.objects.get().email == ""


@pytest.mark.parametrize("who", ["ona", "jonas"])
def test_a_readmitted_member_is_not_told_that_it_owes_as_a_former_one(alfa, coordinator, founders, who):
    enter_billing_email(alfa, who, "private@example.net")
    fee = fees.notice(fees.fee(alfa)).fee
    apply_membership_step(STEPS["end"], alfa, coordinator, reason="Išstojo")
    email_remaining_debt(payer_of(alfa.pk), [fee], FeeSettings.objects.get())
    readmit(alfa, founders)
    assert waiting(topic=f"fee:{fee.pk}") == []


def test_she_hears_of_her_removal_also_if_the_same_step_replaces_her_as_the_contact(alfa):
    Member.objects.update(contact_email="ona@example.org")
    say_has_left(alfa, "ona", email="new@example.org", roles=["contact"])
    assert waiting(kind="people_changed") == ["jonas", "ona"]


def test_a_removal_clears_her_public_name_and_shows_the_fields_that_may_be_hers(alfa):
    User.objects.filter(email="ona@example.org").update(first_name="Ona", last_name="Žukė")
    Member.objects.update(public_contact="Ona Zuke, vadovė", email="one@example.net", contact_email="two@example.net")
    page = browser_of(account("jonas")).get(removal_page(alfa)).text
    remove(alfa)
    assert "one@example.net" in page
    assert "two@example.net" in page
    assert Member.objects.values_list("public_contact", "email").get() == ("", "one@example.net")


@pytest.mark.parametrize(
    ("name", "address", "stays"),
    [("Ona Žukė", "", False), ("Ona Žukė", "info@example.net", True), ("Ona Žukė, Petras", "", True)],
)
def test_a_contact_entry_in_her_name_is_cleared_or_told_apart_from_the_public_one(alfa, name, address, stays):
    User.objects.filter(email="ona@example.org").update(first_name="Ona", last_name="Žukė")
    Member.objects.update(public_contact="Ona Žukė", contact_name=name, contact_email=address)
    page = browser_of(account("jonas")).get(removal_page(alfa)).text
    remove(alfa)
    assert bool(Member.objects.get().contact_name) == stays
    assert ("(neviešas): Ona Žukė" in page) == stays


def test_every_email_field_of_a_member_has_a_decision_for_a_removal():
    decided = {
        **{f"Member.{name}": "cleared or shown by named_fields.py" for name in NAMING_FIELDS},
        "Billing.email": "cleared or shown by fees/billing.py",
        "MemberInvitation.email": "revoked by access.py",
        "Registration.email": "cancelled by events/access.py",
        "CallAnswer.email": "written to only while it acts for the member",
        "Application.contact_email": "not written to after the admission",
        "Prospect.email": "never written to, and gives no access",
        "RollEntry.address": "only warned, without the question, and not after a removal",
        "MemberEvent.email": "history, which is never written to",
    }
    relations = [field for field in Member._meta.get_fields(include_hidden=True) if field.auto_created]
    models = {Member, *(relation.related_model for relation in relations if relation.is_relation)}
    found = {
        f"{model.__name__}.{field.name}"
        for model in models
        for field in model._meta.fields
        if isinstance(getattr(field, "base_field", field), EmailField)
    }
    assert found - set(decided) == set()


def test_an_invitation_follows_a_corrected_address_and_the_desk_names_news_that_cannot(coordinator):
    beta = factories.member("Beta", contact_email="onna@example.org", contact_name="Ona Žukė")
    event = factories.event()
    for post in (event, make_post("paroda", title_lt="Paroda")):
        send_post(post, Audience([Recipient("onna@example.org", "lt")], "mailings"))
    write_to(beta, coordinator)
    desk = edit_member(beta, {"contact_email": "ona@example.org"})
    [cancelled] = [str(said) for said in desk.get("/admin/").context["messages"] if "atšauktas" in str(said)]
    assert "Paroda" in cancelled
    assert waiting() == ["ona", "ona"]
    assert waiting(topic=event.topic) == waiting(topic__startswith="mailing:") == ["ona"]


def test_the_desk_warns_that_a_replaced_contacts_address_stays_public(alfa):
    Member.objects.update(contact_email="rasaa@example.org", email="rasaa@example.org")
    desk = edit_member(alfa, {"contact_email": "rasa@example.org"})
    assert "rasaa@example.org tebėra viešas" in desk.get("/admin/").text


def test_the_desk_warns_that_a_leavers_address_stays_public(alfa):
    Member.objects.update(email="ona@example.org")
    assert "ona@example.org tebėra viešas" in say_has_left(alfa, "ona")
