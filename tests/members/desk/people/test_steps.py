"""Tests of the steps in the card "People" of a member's overview."""

from urllib.parse import urlencode

import pytest
from django.urls import reverse
from django.utils.timezone import now
from lxml import html

from cluster_portal.desk.models import Task
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.people.contacts import contacts_of
from members.fees.mail.recipients import payer_of
from members.fees.notices import fees_awaiting_first_notice, send_notices
from members.models import Billing, Member, MemberInvitation, User
from members.people.access import clean_up_replaced_contact
from members.people.contact_persons import invite_contacts, open_invitations
from members.people.invitations import describe_why_invalid, make_invitation_token, save_and_send_invitation
from members.people.represented import members_represented_by
from news.events import registering
from news.mail.audiences import all_members_audience
from news.mail.emails import send_post
from news.models import Post, Registration
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.members import admin_forms
from tests.support.members.access import roles_in

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_english")]
ONA = "ona@alfa.example"
JONAS = "jonas@alfa.example"


@pytest.fixture
def alfa():
    return factories.member(
        "Alfa", is_founder=True, contact_name="Ona Onaitė", contact_email=ONA, contact_phone="+37061234567"
    )


def step_url(member: Member, step: str) -> str:
    """Return the URL of the step for the first of the member's people."""
    return reverse(f"admin:members_member_{step}", args=[member.pk], query={"person": contacts_of(member)[0].key})


def preview(desk, url: str, **typed):
    return desk.post(url, {**typed, "_preview": ""})


def confirm(desk, url: str, page, **typed):
    return desk.post(url, {**typed, "previewed": filled_in(page)["previewed"]})


def take(desk, member: Member, step: str, **typed) -> str:
    """Preview and confirm the step, and return what its preview said."""
    url = step_url(member, step)
    page = preview(desk, url, **typed)
    assert confirm(desk, url, page, **typed).status_code == 302
    member.refresh_from_db()
    return " ".join(page.context["preview"].lines)


def represent(member: Member, *roles: str, address: str = ONA) -> User:
    person = factories.person(address, first_name="Ona", last_name="Onaitė")
    for role in roles:
        member.representatives.create(user=person, role=role)
    return person


def register_ona(member: Member) -> None:
    place = Registration(name="Ona Onaitė", member=member, email=ONA, language="lt")
    registering.add_by_hand(factories.event(admits_guests=False), place)


def invite(member: Member, address: str, by: User) -> None:
    save_and_send_invitation(MemberInvitation(organisation=member, email=address, role="owner"), by)


@pytest.mark.parametrize("has_account", [False, True])
def test_a_person_is_added_with_or_without_an_account(desk, alfa, has_account):
    if has_account:
        factories.person(JONAS, first_name="Jonas", in_contacts=True)
    said = take(desk, alfa, "add_person", email=JONAS.upper(), name="Jonas", roles=["owner", "editor"])
    assert roles_in(alfa) == {(JONAS, "owner")}
    assert User.objects.get(email=JONAS).in_contacts is None
    assert ("gets an account" in said) == OutgoingMail.objects.filter(kind="account_made").exists() != has_account
    if not has_account:
        assert "atstovaujate organizacijai „Alfa“" in OutgoingMail.objects.get(kind="account_made").text
    assert "nothing to change" in preview(desk, step_url(alfa, "add_person"), email=JONAS, roles=["owner"]).text


def test_the_preview_names_the_invitation_that_a_first_main_representative_ends(desk, alfa, coordinator):
    invite(alfa, ONA, coordinator)
    assert f"{ONA} stops working" in take(desk, alfa, "add_person", email=JONAS, roles=["owner"])
    assert describe_why_invalid(MemberInvitation.objects.get())


@pytest.mark.parametrize("role", ["contact", "editor"])
def test_the_administrators_hear_of_staff_who_add_themselves(desk, alfa, coordinator, superuser, role):
    take(desk, alfa, "add_person", email=coordinator.email, roles=[role])
    assert OutgoingMail.objects.get(kind="own_access").to == superuser.email


def test_a_contact_without_an_account_is_replaced_once(desk, alfa, coordinator):
    register_ona(alfa)
    invite(alfa, ONA, coordinator)
    Billing.objects.create(member=alfa, email=ONA)
    url = step_url(alfa, "person_left")
    assert url in desk.get(reverse("admin:members_member_overview", args=[alfa.pk])).text

    said = take(desk, alfa, "person_left", name="Jonas", email=JONAS, roles=["contact"])

    for effect in ("cancelled for good", "is revoked", "The billing email of “Alfa” is cleared"):
        assert effect in said
    assert (alfa.contact_name, alfa.contact_email, alfa.contact_phone) == ("Jonas", JONAS, "")
    assert Registration.objects.get().status == "cancelled"
    assert MemberInvitation.objects.get(email=ONA).revoked_by == coordinator
    assert [to.email for to in payer_of(alfa.pk).recipients] == [JONAS]
    assert not User.objects.filter(email=JONAS).exists()
    assert "no longer listed" in desk.post(url, follow=True).text


def test_a_shared_mailbox_passes_to_the_successor(desk, alfa):
    register_ona(alfa)
    assert "address is the same" in take(desk, alfa, "person_left", name="Jonas", email=ONA, roles=["contact"])
    assert (alfa.contact_name, Registration.objects.get().status) == ("Jonas", "coming")


@pytest.mark.parametrize("address", [ONA, "ona@home.example"])
def test_the_successor_takes_over_every_role_and_waits_to_vote(desk, alfa, address):
    represent(alfa, "owner", "voter", address=address)
    other_voter = factories.founder().voter
    Billing.objects.create(member=alfa, email=address)
    ticked = desk.get(step_url(alfa, "person_left")).context["step"]["roles"].value()

    said = take(desk, alfa, "person_left", email=JONAS, roles=ticked)

    assert "billing email of “Alfa” is cleared" in said
    assert (alfa.contact_email, Billing.objects.get().email) == (JONAS, "")
    assert roles_in(alfa) == {(JONAS, "owner"), (JONAS, "voter")}
    assert alfa.representatives.get(role="voter").waits_until
    assert OutgoingMail.objects.get(to=other_voter.email).kind == "voters_changed"
    assert "balsuoti gali nuo" in OutgoingMail.objects.get(to=other_voter.email).content.text
    assert not members_represented_by(ONA)


def test_the_preview_says_what_is_vacant_without_a_successor(desk, alfa):
    represent(alfa, "owner", "voter")
    said = take(desk, alfa, "person_left", roles=["contact", "owner", "voter"])
    assert "nobody can vote on behalf of Alfa" in said
    assert "without a main representative" in said
    assert contacts_of(alfa) == []


def test_a_change_of_role_keeps_the_vote_and_the_registrations(desk, alfa):
    take(desk, alfa, "change_role", roles=["contact", "owner", "voter"])
    vote = alfa.representatives.get(role="voter")
    register_ona(alfa)
    assert "cancelled" not in take(desk, alfa, "change_role", roles=["editor", "voter"])
    assert roles_in(alfa) == {(ONA, "editor"), (ONA, "voter")}
    assert alfa.representatives.get(role="voter") == vote
    assert (alfa.contact_email, Registration.objects.get().status) == ("", "coming")


def test_nothing_is_saved_that_was_not_previewed(desk, alfa):
    url = step_url(alfa, "person_left")
    page = preview(desk, url)
    assert "Nothing is saved yet" in confirm(desk, url, page, email=JONAS, roles=["owner"]).text
    register_ona(alfa)
    assert "cancelled for good" in confirm(desk, url, page).text
    assert Member.objects.get(pk=alfa.pk).contact_email == ONA


def test_slips_are_refused(desk, alfa):
    represent(alfa, "owner")
    voter = factories.founder("Beta").voter
    slips: list[tuple[str, dict[str, str], str]] = [
        ("person_left", {"name": "Jonas", "roles": "owner"}, "Enter the successor’s email"),
        ("person_left", {"email": JONAS}, "at least one role"),
        ("person_left", {"email": ONA, "roles": "owner"}, "has an account with this address"),
        ("add_person", {"email": voter.email, "roles": "voter"}, "already votes on behalf of Beta"),
        ("change_role", {"roles": "contact"}, "needs a role besides"),
    ]
    for step, typed, error in slips:
        page = preview(desk, step_url(alfa, step), **typed)
        assert error in page.text
        assert "previewed" not in filled_in(page)


def press(desk, page, label: str, **typed):
    """Follow the link or submit the form with this label, as a browser without JavaScript does."""
    document = html.fromstring(page.text)
    control = document.xpath("(//a|//button)[starts-with(normalize-space(), $label)]", label=label)[0]
    if control.tag == "a":
        return desk.get(control.get("href"), follow=True)
    form = next(control.iterancestors("form"))
    form.fields.update(typed)
    data = urlencode([*form.form_values(), (control.get("name", ""), "")])
    url = page.wsgi_request.get_full_path()
    return desk.post(url, data, content_type="application/x-www-form-urlencoded", follow=True)


def test_a_contact_person_is_replaced_in_five_presses_without_scripts(desk, alfa):
    page = press(desk, desk.get("/admin/"), "Members")
    page = press(desk, page, "Alfa")
    page = press(desk, page, "Has left")
    page = press(desk, page, "Show what will happen", name="Jonas", email=JONAS)
    press(desk, page, "Confirm that the person has left")
    alfa.refresh_from_db()
    assert (alfa.contact_name, alfa.contact_email) == ("Jonas", JONAS)


def test_a_person_is_added_and_a_role_changed_without_scripts(desk, alfa):
    page = press(desk, desk.get(reverse("admin:members_member_overview", args=[alfa.pk])), "Add a person")
    page = press(desk, page, "Show what will happen", name="Jonas", email=JONAS, roles=["editor"])
    page = press(desk, page, "Add the person")
    page = press(desk, page, "Change the role: Jonas")
    page = press(desk, page, "Show what will happen", roles=["owner"])
    press(desk, page, "Change the role")
    assert roles_in(alfa) == {(JONAS, "owner")}


@pytest.mark.parametrize("account", ["none", "under another address", "removed earlier"])
def test_the_billing_email_goes_with_a_contact_who_has_left(desk, alfa, account):
    if account == "under another address":
        represent(alfa, "owner", address="ona@home.example")
    elif account == "removed earlier":
        represent(alfa, "owner").representations.all().delete()
    Billing.objects.create(member=alfa, email=ONA.capitalize())
    said = take(desk, alfa, "person_left")
    assert "“Alfa” is cleared" in said
    assert "“Alfa” stays" not in said
    assert Billing.objects.get().email == ""


@pytest.mark.parametrize(("step", "address"), [("add_person", JONAS), ("person_left", ONA)])
def test_the_billing_email_stays_while_somebody_at_the_member_reads_it(desk, alfa, step, address):
    Billing.objects.create(member=alfa, email=ONA)
    take(desk, alfa, step, name="Jonas", email=address, roles=["contact"])
    assert Billing.objects.get().email == ONA


def test_a_mistyped_address_is_replaced_at_no_cost_to_the_person_who_was_meant(desk, alfa):
    typo = "ona@alfa.example.org"
    register_ona(alfa)
    said = take(desk, alfa, "add_person", name="Ona Onaitė", email=typo, roles=["owner", "voter"])
    assert f"Check the address {typo}" in said
    assert typo in desk.get(reverse("admin:members_member_voters")).text
    stranger = browser_of(User.objects.get(email=typo))
    assert stranger.get(reverse("ballots:list")).status_code == 200

    said = take(desk, alfa, "person_left", name="Ona Onaitė", email=ONA, roles=["contact", "owner", "voter"])

    assert "cancelled" not in said
    assert (alfa.contact_phone, Registration.objects.get().status) == ("+37061234567", "coming")
    assert roles_in(alfa) == {(ONA, "owner"), (ONA, "voter")}
    assert not members_represented_by(typo)
    assert stranger.get(reverse("ballots:list")).status_code == 403
    check_unsent_emails()
    assert not OutgoingMail.objects.unsent().filter(to=typo, kind="voter_appointed")


def correct_address(desk, member: Member, address: str) -> str:
    """Change only the address in the form that the card links to, and return what the preview said."""
    url = step_url(member, "correct_address")
    assert url in desk.get(reverse("admin:members_member_overview", args=[member.pk])).text
    page = desk.get(url)
    typed = filled_in(page) | {"roles": page.context["step"].initial["roles"]}
    assert "This is the present address" in preview(desk, url, **typed).text
    return take(desk, member, "correct_address", **(typed | {"email": address}))


def test_an_invited_contact_is_listed_once_and_a_corrected_address_gets_the_invitation(desk, alfa, coordinator):
    invite_contacts(Member.objects.all(), coordinator)
    page = html.fromstring(desk.get(reverse("admin:members_member_overview", args=[alfa.pk])).text)
    (row,) = page.xpath(f"//*[@id='people']//li[contains(., '{ONA}')]")
    assert row.xpath(".//form[input[@name='csrfmiddlewaretoken']]/button[@name='again']")

    said = correct_address(desk, alfa, JONAS)
    assert f"The contact person’s address becomes {JONAS}." in said
    assert "“Edit”" not in said

    assert (alfa.contact_name, alfa.contact_email, alfa.contact_phone) == ("Ona Onaitė", JONAS, "+37061234567")
    assert [invitation.email for invitation in open_invitations()] == [JONAS]


def test_the_roles_follow_a_corrected_address_until_somebody_has_logged_in(desk, alfa):
    represent(alfa, "owner", "voter")
    correct_address(desk, alfa, JONAS)
    assert roles_in(alfa) == {(JONAS, "owner"), (JONAS, "voter")}
    User.objects.filter(email=JONAS).update(last_login=now())
    assert "Correct the address" not in desk.get(reverse("admin:members_member_overview", args=[alfa.pk])).text


def test_a_corrected_address_keeps_the_job_title_and_is_not_told_to_the_wrong_one(desk, alfa):
    Member.objects.update(contact_name="Ona Onaitė, direktorė")
    represent(alfa, "owner")
    correct_address(desk, alfa, JONAS)
    assert (alfa.contact_name, alfa.contact_email) == ("Ona Onaitė, direktorė", JONAS)
    assert JONAS not in OutgoingMail.objects.get(to=ONA, kind="people_changed").text


def test_correcting_an_account_leaves_another_contact_address_alone(desk, alfa):
    Member.objects.update(contact_email="info@example.org")
    represent(alfa, "voter")
    correct_address(desk, alfa, JONAS)
    assert (alfa.contact_email, roles_in(alfa)) == ("info@example.org", {(JONAS, "voter")})


def test_editing_the_contact_is_not_advised_if_the_wrong_address_would_keep_a_role(desk, alfa):
    represent(alfa, "voter")
    assert "“Edit”" not in take(desk, alfa, "person_left", name="Ona Onaitė", email=JONAS, roles=["contact", "voter"])


@pytest.mark.parametrize("roles", [["contact"], ["contact", "voter"]])
def test_the_invitation_and_its_request_for_figures_pass_to_the_new_contact(desk, alfa, coordinator, roles):
    invite_contacts(Member.objects.all(), coordinator)
    alfa.yearly_figures.create(year=2024, asked_at=now())
    said = take(desk, alfa, "person_left", email=JONAS, roles=roles)
    assert f"{JONAS} is invited to be the main representative instead." in said
    assert "It also asks for the figures of 2024." in said
    assert "sends no email" not in said
    assert open_invitations().get().email == JONAS
    assert "2024" in OutgoingMail.objects.get(to=JONAS, kind="invitation").subject


@pytest.mark.parametrize(
    ("invited", "roles"), [([], ["contact"]), ([ONA], ["contact", "owner"]), ([ONA, "rasa@alfa.example"], ["contact"])]
)
def test_a_new_contact_gets_no_needless_or_rival_invitation(desk, alfa, coordinator, invited, roles):
    for address in invited:
        invite(alfa, address, coordinator)
    assert "new invitation" not in take(desk, alfa, "person_left", email=JONAS, roles=roles)
    assert not MemberInvitation.objects.filter(email=JONAS).exists()


def test_a_former_members_invitation_is_shown_as_invalid_to_both_sides(desk, client, alfa, coordinator):
    invite(alfa, ONA, coordinator)
    Member.objects.update(status="former")
    overview = desk.get(reverse("admin:members_member_overview", args=[alfa.pk])).text
    assert "no longer valid" in overview
    assert 'name="again"' not in overview
    link = reverse("invitation", args=[make_invitation_token(MemberInvitation.objects.get())])
    assert client.get(link, follow=True).status_code == 410


@pytest.mark.parametrize(
    ("typed", "name", "title"),
    [
        ("Rūta Žukienė, direktorė", "Rūta Žukienė", "direktorė"),
        ("Žukienė, Rūta", "Žukienė, Rūta", ""),
        ("Pardavimų vadovė, Rūta Žukienė", "Pardavimų vadovė, Rūta Žukienė", ""),
    ],
)
def test_a_job_title_stays_out_of_a_new_accounts_name(desk, alfa, typed, name, title):
    take(desk, alfa, "add_person", name=typed, email=JONAS, roles=["voter"])
    account = User.objects.get(email=JONAS)
    assert (account.get_full_name(), account.job_title) == (name, title)


def test_the_timeline_says_that_the_contact_changed_without_keeping_the_address(desk, alfa):
    desk.post(admin_forms.page("member_change", alfa.pk), admin_forms.record(desk, alfa, contact_email="o@example.org"))
    take(desk, alfa, "add_person", name="Jonas Jonaitis", email=JONAS, roles=["contact"])
    timeline = desk.get(admin_forms.page("member_overview", alfa.pk)).context["timeline"]
    said = " ".join(" ".join([entry.what, *entry.details]) for entry in timeline.entries)
    assert "contact email" in said
    assert "The contact person was changed" in said
    assert "@" not in said


def test_no_page_calls_the_invitation_of_a_removed_sender_valid(desk, alfa):
    sender = represent(alfa, "owner")
    staying = represent(alfa, "owner", address=JONAS)
    save_and_send_invitation(MemberInvitation(organisation=alfa, email="rasa@example.org", role="editor"), sender)
    sender.representations.all().delete()
    assert "the invitation is no longer valid" in desk.get(admin_forms.page("member_overview", alfa.pk)).text
    page = browser_of(staying).get(reverse("organisation-people", args=[alfa.slug]))
    assert [is_valid for _invitation, is_valid in page.context["invitations"]] == [False]
    assert 'name="again"' not in page.text


@pytest.mark.parametrize("step", ["add_person", "change_role"])
def test_a_contact_who_shares_a_mailbox_is_listed_but_not_given_its_account(desk, step):
    member = factories.member(contact_name="Rasa Onaitė", contact_email=ONA)
    represent(member, "editor")
    assert [contact.name for contact in contacts_of(member)] == ["Rasa Onaitė", "Ona Onaitė"]
    page = preview(desk, step_url(member, step), name="Rasa Onaitė", email=ONA, roles=["owner"])
    assert "Ona Onaitė has an account with this address." in page.text


def email_notices_and_invitations(member: Member, coordinator: User, status: str = "sent"):
    """Email an unpaid and a paid fee, and a coming and a cancelled event. Return the first of each."""
    fees.fee_settings()
    unpaid, paid = fees.fee(member), fees.fee(member, kind="entry")
    send_notices([unpaid, paid], coordinator)
    fees.payment(paid)
    coming, cancelled = factories.event(), factories.event("atsauktas")
    for event in (coming, cancelled):
        send_post(event, all_members_audience(event, coordinator))
    Post.objects.filter(pk=cancelled.pk).update(cancelled_at=now())
    factories.event("be-kvietimo")
    OutgoingMail.objects.update(status=status, sent_at=now() if status == "sent" else None)
    return unpaid, coming


def waiting_invitations() -> list[tuple[str, str]]:
    check_unsent_emails()
    return list(OutgoingMail.objects.unsent().filter(topic__startswith="post:").values_list("to", "topic"))


@pytest.mark.parametrize("status", ["sent", "failed"])
@pytest.mark.parametrize("has_account", [True, False])
def test_what_went_to_a_mistyped_address_is_made_up_for(desk, alfa, coordinator, status, has_account):
    if has_account:
        represent(alfa, "owner")
    else:
        invite_contacts(Member.objects.all(), coordinator)
    fee, event = email_notices_and_invitations(alfa, coordinator, status)
    correct_address(desk, alfa, JONAS)
    assert waiting_invitations() == [(JONAS, event.topic)]
    assert list(fees_awaiting_first_notice()) == [fee]
    assert "The invitation “Mokymai” is sent to the new address." in desk.get("/admin/").text
    assert "Notice sent" not in desk.get(reverse("admin:members_fee_overview", args=[fee.pk])).text


def test_a_notice_that_a_colleague_has_got_stays_sent(desk, alfa, coordinator):
    represent(alfa, "owner")
    represent(alfa, "owner", address="rasa@alfa.example")
    email_notices_and_invitations(alfa, coordinator)
    correct_address(desk, alfa, JONAS)
    assert not fees_awaiting_first_notice()


def test_a_notice_that_has_been_paid_in_part_stays_sent_and_becomes_a_task(desk, alfa, coordinator):
    represent(alfa, "owner")
    fee, _event = email_notices_and_invitations(alfa, coordinator)
    fees.payment(fee, "300")
    correct_address(desk, alfa, JONAS)
    assert not fees_awaiting_first_notice()
    assert fee.notice.number in Task.objects.get().text


@pytest.mark.parametrize("name", ["Ona Onaitė", ""])
def test_an_edited_address_may_have_been_right_so_its_notice_becomes_a_task(alfa, coordinator, name):
    alfa.contact_name = name
    fee, event = email_notices_and_invitations(alfa, coordinator)
    alfa.contact_email = JONAS
    alfa.save()
    clean_up_replaced_contact(alfa, ONA, alfa.contact_name)
    assert waiting_invitations() == [(JONAS, event.topic)]
    assert not fees_awaiting_first_notice()
    assert fee.notice.number in Task.objects.get().text


@pytest.mark.parametrize(("address", "tasks"), [(JONAS, 1), ("Apskaita@alfa.example", 0)])
def test_a_notice_to_an_earlier_billing_email_becomes_a_task(desk, alfa, coordinator, address, tasks):
    Billing.objects.create(member=alfa, email="apskaita@alfa.example")
    email_notices_and_invitations(alfa, coordinator)
    url = reverse("admin:fees-billing", args=[alfa.pk])
    assert desk.post(url, {**filled_in(desk.get(url), "seen"), "email": address}).status_code == 302
    assert Task.objects.count() == tasks


def test_the_refusals_links_give_the_heir_of_a_mailbox_a_new_account(desk, alfa):
    predecessor = represent(alfa, "owner", "voter")
    successor = {"name": "Jonas Jonaitis", "email": ONA, "roles": ["contact", "owner", "voter"]}

    def links_in_refusal(url: str) -> list[str]:
        return html.fromstring(preview(desk, url, **successor).text).xpath("//section/ol//a/@href")

    has_left, erase, add = links_in_refusal(step_url(alfa, "person_left"))
    confirm(desk, has_left, preview(desk, has_left))
    assert links_in_refusal(add) == [erase, add]
    desk.post(erase)
    confirm(desk, add, preview(desk, add, **successor), **successor)

    assert roles_in(alfa) == {(ONA, "owner"), (ONA, "voter")}
    assert User.objects.get(email=ONA) != predecessor
    assert list(members_represented_by(ONA)) == [alfa]


@pytest.mark.parametrize(("name", "role"), [("Ona", "contact"), ("", "owner")])
def test_a_former_representatives_account_does_not_pass_to_a_successor(desk, alfa, name, role):
    predecessor = factories.person(ONA, first_name=name, last_name="")
    alfa.representatives.create(user=predecessor, role="owner").delete()
    factories.member("Beta").representatives.create(user=predecessor, role="editor")
    page = preview(desk, step_url(alfa, "add_person"), name="Jonas Jonaitis", email=ONA, roles=[role])
    assert "previewed" not in filled_in(page)
    assert "This account also acts for “Beta”" in page.text
    take(desk, alfa, "add_person", email=ONA, roles=["owner"])


@pytest.mark.parametrize("language", ["lt", "en"])
def test_a_new_account_and_its_email_are_in_the_members_language(desk, alfa, language):
    Member.objects.update(language=language)
    take(desk, alfa, "add_person", email=JONAS, roles=["owner"])
    assert User.objects.get(email=JONAS).language == language
    assert {mail.language for mail in OutgoingMail.objects.filter(to=JONAS)} == {language}
