"""Tests that whoever has left a member gets nothing more on its behalf, and that the member misses nothing."""

from uuid import uuid4

import pghistory
import pytest
from allauth.account.models import EmailAddress
from django.db.models import EmailField
from django.urls import reverse
from django.utils import timezone

from applications.vote_links import VoteLink
from applications.workflow.admission import admit
from cluster_portal.mail.models import Content, OutgoingMail, Subscription
from cluster_portal.mail.outbox import Recipient, resendable
from cluster_portal.mail.topics import TOPICS
from members import emails, mailings
from members.desk.merging import merge_members
from members.desk.steps import STEPS
from members.desk.steps.applying import apply_membership_step
from members.fees.mail.emails import email_remaining_debt
from members.fees.mail.recipients import payer_of
from members.fees.notices import resend_notice, send_notices
from members.fees.reminders import send_reminders
from members.models import Billing, Fee, FeeSettings, Member, MemberInvitation, PaymentNotice, Representative, User
from members.people import invitations
from members.people.access import recall_emails_to_old_public_address
from members.people.named_fields import NAMING_FIELDS
from members.people.roles import set_roles
from members.people.waiting_emails import KEEPS
from members.privacy.erasure import anonymise
from news.mail.audiences import all_members_audience
from news.mail.emails import queue_invitations, send_post
from tests.support import factories
from tests.support.applications import questions
from tests.support.desk_pages import waits
from tests.support.fees import factories as fees
from tests.support.members.access import account, browser_of, edit_member, edit_person, represent, save
from tests.support.members.import_export import choose, press

pytestmark = [pytest.mark.django_db, pytest.mark.slow]


def removal_page(member: Member) -> str:
    return reverse("organisation-person-remove", args=[member.slug, account("ona").pk])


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


def waiting(**filters) -> list[str]:
    """Return the recipients of the emails that will go, or that the desk could send again."""
    return sorted(mail.to.partition("@")[0] for mail in resendable(OutgoingMail.objects.filter(**filters)))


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
    "member's form": lambda member: edit_member(member, {"representatives-0-DELETE": "on"}),
    "person's form": lambda member: edit_person("ona", {"representations-0-DELETE": "on"}),
    "lowered": lambda member: edit_person("ona", {"representations-0-role": "editor"}),
    "hands over": hand_over,
    "deactivated": lambda member: edit_person("ona", {"is_active": None}),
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
def test_a_waiting_notice_goes_to_whoever_remains(alfa, way):
    enter_billing_email(alfa, "ona", "private@example.net")
    send_notice(alfa)
    WAYS[way](alfa)
    assert waiting(kind="notice") == waiting(content__file__isnull=False) == ["jonas"]
    assert Billing.objects.get().email == ""


@pytest.mark.parametrize("status", ["queued", "failed", "uncertain"])
def test_a_notice_is_recalled_and_nobody_gets_it_twice(alfa, status):
    send_notice(alfa)
    OutgoingMail.objects.filter(to="ona@example.org").update(status=status)
    remove(alfa)
    assert waiting(kind="notice") == ["jonas"]
    assert waiting(kind="people_changed") == ["jonas", "ona"]


def test_a_billing_email_that_the_desk_entered_is_shown_and_its_notice_follows_a_correction(alfa, coordinator):
    save(coordinator, reverse("admin:fees-billing", args=[alfa.pk]), "seen", {"email": "private@example.net"})
    send_notice(alfa)
    assert "private@example.net" in browser_of(account("jonas")).get(removal_page(alfa)).text
    remove(alfa, by="ona")
    assert "billing email stays" in OutgoingMail.objects.get(kind="people_changed", to="jonas@example.org").text
    assert waiting(kind="notice") == ["private"]
    enter_billing_email(alfa, "jonas", "books@example.org")
    assert waiting(kind="notice") == ["books"]
    assert PaymentNotice.objects.count() == 1


@pytest.mark.parametrize("areas", [["members"], ["members", "fees"]])
def test_the_desk_shows_the_billing_email_only_to_those_who_work_on_fees(alfa, areas):
    enter_billing_email(alfa, "jonas", "books@example.org")
    desk = edit_member(alfa, {"representatives-0-DELETE": "on"}, factories.person(is_staff=True, desk_areas=areas))
    assert ("books@example.org" in desk.get(reverse("admin:index")).text) == ("fees" in areas)


@pytest.mark.parametrize(("by", "address", "stays"), [("ona", "jonas", True), ("jonas", "second", False)])
def test_a_billing_email_whose_holder_is_known_stays_or_goes_with_that_person(alfa, by, address, stays):
    EmailAddress.objects.create(user=account("ona"), email="second@example.org", verified=True)
    enter_billing_email(alfa, by, f"{address}@example.org")
    remove(alfa)
    assert bool(Billing.objects.get().email) == stays


def test_a_merge_does_not_hide_who_entered_the_billing_email_or_whom_an_email_concerns(alfa, coordinator):
    enter_billing_email(alfa, "ona", "private@example.net")
    queue(f"member:{alfa.pk}", "figures_asked")
    kept = factories.member("Beta")
    with pghistory.context(user=coordinator.pk):
        merge_members(kept, alfa, {}, coordinator)
    remove(kept)
    assert Billing.objects.get().email == ""
    assert waiting(kind="figures_asked") == []


def test_the_desk_is_asked_to_send_a_notice_for_which_nobody_remained(alfa, coordinator):
    send_notice(alfa)
    desk = edit_member(alfa, {"representatives-0-DELETE": "on", "representatives-1-DELETE": "on"})
    fees.payment(Fee.objects.get(), "100")
    assert waiting(kind="notice") == []
    assert waits(desk)["fees-recalled"] == ["Alfa"]
    represent(alfa, "ona")
    resend_notice(Fee.objects.get(), coordinator)
    assert waiting(kind="notice") == ["ona"]
    assert not waits(desk).get("fees-recalled")


def test_a_reminder_goes_to_whoever_remains_and_does_not_count_if_nobody_does(alfa):
    enter_billing_email(alfa, "ona", "private@example.net")
    fees.notice(fees.fee(alfa), due_in=-5)
    send_reminders([alfa.pk])
    remove(alfa)
    assert waiting(kind="reminder") == ["jonas"]
    edit_person("jonas", {"is_active": None})
    assert (waiting(kind="reminder"), Fee.objects.get().reminded_at) == ([], None)


@pytest.mark.parametrize("field", ["contact_email", "email"])
def test_a_notice_follows_a_replaced_address_there_and_back(alfa, field):
    beta = factories.member("Beta", **{field: "old@example.org"})
    send_notice(beta)
    desk = edit_member(beta, {field: "new@example.org"})
    assert waiting(kind="notice") == ["new"]
    press(desk, choose(desk, f"name,{field}\nBeta,old@example.org\n"))
    assert waiting(kind="notice") == ["old"]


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


def queue(topic: str, kind: str, to: str = "ona") -> None:
    content = Content.objects.create(text="Labas")
    key = str(uuid4())
    OutgoingMail.objects.create(
        key=key, occasion=key, topic=topic, kind=kind, to=f"{to}@example.org", content=content, due_at=timezone.now()
    )


def test_every_topic_has_a_rule():
    assert set(KEEPS) == {"", *TOPICS}


@pytest.mark.parametrize("kind", ["invented_later", ""])
def test_an_email_of_an_unknown_kind_or_of_an_old_release_is_recalled_from_all_her_addresses(alfa, applicant, kind):
    EmailAddress.objects.create(user=account("ona"), email="second@example.org", verified=True)
    records = {
        "member": alfa,
        "fee": fees.fee(alfa),
        "post": factories.event(),
        "application": factories.application(applicant),
    }
    for name in [*TOPICS, "invented_later"]:
        queue(f"{name}:{records[name].pk}" if name in records else name, kind, to="Second")
    remove(alfa)
    left = OutgoingMail.objects.unsent().filter(kind=kind).values_list("topic", flat=True)
    assert set(left) == {"account", "subscription", "registration"}


def test_she_keeps_what_she_gets_for_another_member_or_as_staff(alfa, coordinator):
    User.objects.filter(email="ona@example.org").update(is_staff=True, desk_areas=["members"])
    beta = factories.member("Beta")
    represent(beta, "ona")
    queue(f"member:{alfa.pk}", "member_edited")
    for member in (beta, alfa):
        kept = set(OutgoingMail.objects.all())
        send_notice(member)
        queue(f"member:{member.pk}", "figures_asked")
        write_to(member, coordinator)
    remove(alfa)
    assert set(OutgoingMail.objects.unsent().filter(to="ona@example.org").exclude(kind="people_changed")) == kept


@pytest.mark.parametrize(("members_only", "left"), [(False, ["ona"]), (True, [])])
def test_a_subscriber_keeps_only_public_posts(alfa, coordinator, members_only, left):
    Subscription.objects.choose("ona@example.org", "news", True, "lt")
    post = factories.call(members_only=members_only)
    send_post(post, all_members_audience(post, coordinator))
    remove(alfa)
    assert waiting(topic=post.topic, to="ona@example.org") == left


def write_to(member: Member, by: User, **fields) -> None:
    members = Member.objects.filter(pk=member.pk)
    mailings.send_mailing(
        mailings.create_draft_mailing(members, by, subject_lt="Tema", text_lt="Tekstas", **fields), by
    )


def test_a_mandatory_notice_and_a_buyers_message_go_to_whoever_remains(alfa, coordinator, applicant):
    write_to(alfa, coordinator, duty="įstatai")
    emails.email_message_to_member(
        alfa, emails.users_as_recipients([account("ona")]), applicant, None, "Užsakymas", "Tekstas", "1"
    )
    remove(alfa)
    assert waiting(kind="notice") == waiting(kind="message") == ["jonas"]
    edit_person("jonas", {"is_active": None})
    passed_on = OutgoingMail.objects.unsent().get(kind="message")
    assert (passed_on.to, passed_on.content.reply_to) == (coordinator.email, applicant.email)
    assert passed_on.full_subject == "Please pass on to the member – New enquiry: Užsakymas"
    assert Content.objects.filter(reply_to=applicant.email).count() == 1


def test_a_buyers_message_goes_to_the_staff_once_if_the_membership_ends(alfa, coordinator, applicant):
    people = emails.users_as_recipients([account("ona"), account("jonas")])
    emails.email_message_to_member(alfa, people, applicant, None, "Užsakymas", "Tekstas", "1")
    apply_membership_step(STEPS["end"], alfa, coordinator, reason="Išstojo")
    passed_on = OutgoingMail.objects.unsent().get(kind="message")
    assert passed_on.to == coordinator.email
    assert passed_on.full_subject == "Please pass on to the member – New enquiry: Užsakymas"


def test_an_email_to_a_suspended_member_survives_a_lowered_role(alfa, coordinator):
    apply_membership_step(STEPS["suspend"], alfa, coordinator, reason="Skola")
    write_to(alfa, coordinator)
    edit_member(alfa, {"representatives-0-role": "editor"})
    assert "ona" in waiting(topic__startswith="mailing:")


def test_a_buyers_message_survives_a_replaced_contact_that_is_put_back(coordinator, applicant):
    beta = factories.member("Beta", contact_email="old@example.org")
    emails.email_message_to_member(
        beta, emails.users_as_recipients([account("old")]), applicant, None, "Užsakymas", "Tekstas", "1"
    )
    edit_member(beta, {"contact_email": "new@example.org"})
    edit_member(beta, {"contact_email": "old@example.org"})
    assert waiting(kind="message") == ["old"]


@pytest.mark.parametrize(
    ("chosen", "is_suspended", "left"),
    [(["Alfa", "Beta"], False, ["jonas", "ona"]), (["Beta"], False, ["ona"]), (["Alfa", "Beta"], True, ["ona"])],
)
def test_a_member_does_not_miss_a_mandatory_notice_that_she_keeps_for_another(
    alfa, coordinator, chosen, is_suspended, left
):
    represent(factories.member("Beta"), "ona")
    members = Member.objects.filter(name__in=chosen)
    mailings.send_mailing(
        mailings.create_draft_mailing(members, coordinator, subject_lt="Tema", text_lt="Tekstas", duty="įstatai"),
        coordinator,
    )
    if is_suspended:
        apply_membership_step(STEPS["suspend"], alfa, coordinator, reason="Skola")
    assert waiting(kind="notice") == ["ona"]
    remove(alfa)
    assert waiting(kind="notice") == left


def test_a_valid_invitation_still_goes_to_a_replaced_public_email(alfa):
    Member.objects.update(email="petras@example.org")
    invitations.save_and_send_invitation(
        MemberInvitation(organisation=alfa, email="petras@example.org", role="editor"), account("ona")
    )
    edit_member(alfa, {"email": "info@example.org"})
    assert waiting(kind="invitation") == ["petras"]


def test_a_replaced_public_email_costs_an_import_one_query_if_nothing_waits(alfa, django_assert_num_queries):
    with django_assert_num_queries(1):
        recall_emails_to_old_public_address(alfa, "old@example.org")


def test_she_keeps_the_answer_to_her_request_to_help_with_an_application(alfa, applicant):
    queue(factories.application(applicant).topic, "access_declined")
    remove(alfa)
    assert waiting(kind="access_declined") == ["ona"]


def test_a_notice_follows_the_correction_of_a_mistyped_account(alfa):
    beta = factories.member("Beta")
    User.objects.create_user("rtua@example.org")
    represent(beta, "rtua")
    send_notice(beta)
    queue(f"member:{beta.pk}", "figures_asked", to="rtua")
    edit_person("rtua", {"email": "ruta@example.org"})
    assert waiting(kind="notice") == ["ruta"]
    assert waiting(to="rtua@example.org") == []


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
    assert waiting(kind="notice") == ["jonas"]
    assert waiting(to="ona@example.org") == []
    assert Billing.objects.get().email == ""


@pytest.mark.parametrize("who", ["ona", "jonas"])
def test_a_readmitted_member_is_not_told_that_it_owes_as_a_former_one(alfa, coordinator, founders, who):
    enter_billing_email(alfa, who, "private@example.net")
    fee = fees.notice(fees.fee(alfa)).fee
    apply_membership_step(STEPS["end"], alfa, coordinator, reason="Išstojo")
    email_remaining_debt(payer_of(alfa.pk), [fee], FeeSettings.objects.get())
    readmit(alfa, founders)
    assert waiting(topic=f"fee:{fee.pk}") == []


def test_a_lowered_role_loses_only_its_own_emails(founders, applicant, coordinator):
    founder = founders[0]
    represent(founder, "jonas")
    Representative.objects.create(member=founder, user=founder.voter, role="owner")
    factories.voting(applicant, coordinator)
    who = founder.voter.email.partition("@")[0]
    for kind in ("figures_asked", "message"):
        queue(f"member:{founder.pk}", kind, to=who)
    set_roles(founder, founder.voter, ["editor"], account("jonas"))
    left = OutgoingMail.objects.unsent().filter(to=founder.voter.email).values_list("kind", flat=True)
    assert set(left) == {"message", "people_changed"}
    assert len(waiting(kind="please_vote")) == 4


def test_the_end_of_a_membership_leaves_only_its_own_news_and_the_debt(alfa, coordinator):
    send_notice(alfa)
    queue(f"member:{alfa.pk}", "confirmation_asked")
    invitations.save_and_send_invitation(
        MemberInvitation(organisation=alfa, email="new@example.org", role="editor"), account("ona")
    )
    apply_membership_step(STEPS["end"], alfa, coordinator, reason="Išstojo", tells=True)
    assert set(OutgoingMail.objects.unsent().values_list("kind", flat=True)) == {"notice", "step"}


def test_she_hears_of_her_removal_also_if_the_same_save_replaces_her_as_the_contact(alfa):
    Member.objects.update(contact_email="ona@example.org")
    edit_member(alfa, {"representatives-0-DELETE": "on", "contact_email": "new@example.org"})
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
    page = edit_member(alfa, {"representatives-0-DELETE": "on"}).get(reverse("admin:index")).text
    assert bool(Member.objects.get().contact_name) == stays
    assert ("(neviešas): Ona Žukė" in page) == stays


@pytest.mark.parametrize("who", ["ona", "jonas"])
def test_removing_two_people_says_once_what_stays_after_both(alfa, who):
    Member.objects.update(contact_name="Vadyba", contact_email=f"{who}@example.org", email="info@example.net")
    enter_billing_email(alfa, who, "private@example.net")
    desk = edit_member(alfa, {"representatives-0-DELETE": "on", "representatives-1-DELETE": "on"})
    page = desk.get(reverse("admin:index")).text
    assert [page.count(detail) for detail in ("Vadyba", "info@example.net", "private@example.net")] == [0, 1, 1]


def test_every_email_field_of_a_member_has_a_decision_for_a_removal():
    decided = {
        **{f"Member.{name}": "cleared or shown by named_fields.py" for name in NAMING_FIELDS},
        "Billing.email": "cleared or shown by fees/billing.py",
        "MemberInvitation.email": "revoked by access.py",
        "Registration.email": "cancelled by events/access.py",
        "CallAnswer.email": "written to only while it acts for the member",
        "Application.contact_email": "not written to after the admission",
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


def test_the_staff_get_no_message_that_has_reached_the_member(alfa, coordinator, applicant):
    emails.email_message_to_member(
        alfa, emails.users_as_recipients([account("ona"), account("jonas")]), applicant, None, "Tema", "Tekstas", "1"
    )
    OutgoingMail.objects.filter(to=account("jonas").email).update(status="sent", sent_at=timezone.now())
    apply_membership_step(STEPS["end"], alfa, coordinator, reason="Išstojo")
    assert waiting(kind="message") == []


def test_a_person_keeps_a_notice_that_is_also_for_her_suspended_member(alfa, coordinator):
    beta = factories.member("Beta", status="suspended")
    represent(beta, "ona")
    both = Member.objects.filter(pk__in=[alfa.pk, beta.pk])
    mailings.send_mailing(
        mailings.create_draft_mailing(both, coordinator, subject_lt="Tema", text_lt="T", duty="įstatai"), coordinator
    )
    remove(alfa)
    assert sorted(waiting(kind="notice")) == ["jonas", "ona"]


@pytest.mark.parametrize(("name", "recipients"), [("Ona Žukė", ["ona"]), ("Rasa Kita", [])])
def test_a_waiting_mailing_follows_the_corrected_address_of_a_contact(coordinator, name, recipients):
    beta = factories.member("Beta", contact_email="onna@example.org", contact_name="Ona Žukė")
    write_to(beta, coordinator)
    edit_member(beta, {"contact_email": "ona@example.org", "contact_name": name})
    assert waiting(topic__startswith="mailing:") == recipients


def test_the_desk_names_an_invitation_that_cannot_follow_a_corrected_address(coordinator):
    beta = factories.member("Beta", contact_email="onna@example.org", contact_name="Ona Žukė")
    queue_invitations(factories.event(title_lt="Paroda"), [Recipient("onna@example.org", "lt")], "mailings")
    write_to(beta, coordinator)
    desk = edit_member(beta, {"contact_email": "ona@example.org"})
    [cancelled] = [str(said) for said in desk.get("/admin/").context["messages"] if "atšauktas" in str(said)]
    assert "Paroda" in cancelled


@pytest.mark.parametrize("change", [{"contact_email": "rasa@example.org"}, {"representatives-0-DELETE": "on"}])
def test_the_desk_warns_that_a_persons_address_stays_public(alfa, change):
    address = "rasaa@example.org" if "contact_email" in change else account("ona").email
    Member.objects.update(contact_email="rasaa@example.org", email=address)
    assert f"{address} tebėra viešas" in edit_member(alfa, change).get("/admin/").text
