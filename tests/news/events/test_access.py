"""Tests that people who lose access also lose their queued emails and their places at events closed to guests."""

from datetime import timedelta

import pytest
from django.core.management import call_command
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from cluster_portal.base.database import lock_for_share
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.merging import merge_members
from members.desk.steps import end_due_memberships
from members.models import AccountChange, Billing, Departure, Member, MemberInvitation, Representative, User
from members.people.access import describe_person_removal
from members.people.invitations import save_and_send_invitation
from members.people.roles import set_roles
from members.permissions import lock_and_check_is_voter
from members.privacy.erasure import anonymise
from members.tasks import forget_account_changes
from news.events import emails, registering
from news.mail.audiences import all_members_audience
from news.mail.emails import send_post
from news.models import Post, Registration
from news.tasks import cancel_registrations_of_outsiders
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.access import close_account, previewed_step
from tests.support.members.import_export import press, preview
from tests.support.members.steps import apply_step_by_kind
from tests.support.news.access import move_account, represent, with_access
from tests.support.news.answers import link, logged_in
from tests.support.news.registrations import mails, register, statuses, subjects
from tests.support.processes import after

pytestmark = pytest.mark.django_db
JOIN = "https://meet.example.org/slapta"


@pytest.fixture
def meeting():
    return factories.event(admits_guests=False, places=1, online_url=JOIN)


@pytest.fixture
def alfa():
    """Return Alfa, whose editor and contact person is Ona. Its main representative is someone else."""
    member = factories.member("Alfa", contact_email="Ona@example.org", contact_name="Ona Onaitė")
    represent(member, "vadovas", "owner")
    represent(member, "ona", first_name="Ona", last_name="Onaitė")
    return member


@pytest.fixture
def beta():
    return factories.member("Beta", contact_email="benas@example.org")


def ona() -> User:
    return User.objects.get(first_name="Ona")


def was_sent_the_link(who: str) -> bool:
    return any(JOIN in mail.text or JOIN.encode() in bytes(mail.content.file or b"") for mail in mails(who))


def save_at_desk(desk, page: str, **changes):
    typed = {**filled_in(desk.get(page), "_save"), **changes}
    return desk.post(page, {name: value for name, value in typed.items() if value is not None}, follow=True)


def remove_on_people_page(alfa, desk):
    logged_in("vadovas").post(reverse("organisation-person-remove", args=["alfa", ona().pk]))


def leave(alfa, desk):
    set_roles(alfa, ona(), [], ona())


def remove_at_the_desk(alfa, desk):
    url, data = previewed_step(desk, alfa, "person_left", ona())
    assert "„Mokymai“" in desk.post(url, {**data, "_preview": ""}).text
    desk.post(url, data)


def close(alfa, desk):
    close_account(ona(), desk)


def erase(alfa, desk):
    anonymise(ona())


@pytest.mark.parametrize("has_moved", [False, True])
@pytest.mark.parametrize(
    "remove",
    [
        remove_on_people_page,
        leave,
        remove_at_the_desk,
        close,
        erase,
    ],
)
def test_every_way_of_removing_a_person_clears_the_contact_and_passes_their_place_on(
    remove, has_moved, alfa, beta, meeting, desk
):
    [hers] = register(meeting, "ona")
    register(meeting, "benas")
    if has_moved:
        move_account("ona", "nauja")
    remove(alfa, desk)
    alfa.refresh_from_db()
    hers.refresh_from_db()
    assert (alfa.contact_email, alfa.contact_name) == ("", "")
    assert hers.status == "cancelled"
    assert statuses(meeting)["Benas"] == "coming"
    assert was_sent_the_link("benas")


@pytest.mark.parametrize("has_second_member", [False, True])
def test_closing_an_account_first_names_the_place_the_contact_and_the_billing_email(
    has_second_member, alfa, beta, meeting, desk
):
    Billing.objects.create(member=alfa, email="ona@example.org")
    register(meeting, "ona")
    if has_second_member:
        represent(beta, "ona")
    said = close_account(ona(), desk)
    assert "Iš sąrašo išbraukiami: Ona." in said
    assert "ištrinami iš nario „Alfa“ kontaktinių duomenų" in said
    assert "adresas mokėjimo pranešimams ištrinamas" in said
    assert (statuses(meeting), Billing.objects.get().email) == ({"Ona": "cancelled"}, "")


def test_an_invitation_from_before_the_removal_is_revoked(alfa):
    save_and_send_invitation(
        MemberInvitation(organisation=alfa, email="ona@example.org", role="owner"), alfa.owners().get()
    )
    set_roles(alfa, ona(), [], ona())
    assert MemberInvitation.objects.get().revoked_at is not None


def test_a_person_who_keeps_another_role_loses_nothing(alfa, meeting):
    register(meeting, "ona")
    represent(alfa, "ona", "owner")
    set_roles(alfa, ona(), ["owner"], ona())
    assert statuses(meeting) == {"Ona": "coming"}
    assert Member.objects.get().contact_email


def test_the_removal_page_names_who_loses_a_place_and_which_colleagues_keep_theirs(alfa):
    meeting = factories.event(admits_guests=False, online_url=JOIN)
    register(meeting, "ona", "Jonas Jonaitis", "Ona Onaitė")
    page = f"/en/my-organisation/alfa/people/{ona().pk}/remove/"
    shown = logged_in("vadovas").get(page).content.decode()
    assert "go to the waiting list: Ona Onaitė." in shown
    assert "no more emails about it: Jonas Jonaitis." in shown
    logged_in("vadovas").post(page)
    assert list(meeting.registrations.active().values_list("name", "email")) == [("Jonas Jonaitis", "")]
    assert "Registracija atšaukta" in subjects("ona")
    assert not was_sent_the_link("ona")


@pytest.mark.parametrize("kind", ["suspend", "end"])
def test_a_step_out_of_the_cluster_names_and_frees_the_places_of_all_its_people(kind, alfa, beta, desk):
    meeting = factories.event(places=3, online_url=JOIN)
    register(meeting, "svecias")
    Post.objects.update(admits_guests=False)
    register(meeting, "ona", "Ona", "Jonas")
    registering.add_by_hand(meeting, Registration(name="Rūta Žilė", member=alfa, language="lt"))
    register(meeting, "benas")
    for_all = factories.event("atviras")
    begun = factories.event("prasidejes", admits_guests=False)
    register(for_all, "ona")
    register(begun, "ona")
    Post.objects.filter(pk=begun.pk).update(starts_at=timezone.now() - timedelta(hours=1))
    page = reverse("admin:members_member_step", args=[alfa.pk, kind])
    assert "Ona, Jonas, Rūta Žilė." in desk.get(page).content.decode()
    desk.post(page, {**filled_in(desk.get(page), "reason"), "reason": "Nemoka"})
    assert set(meeting.registrations.active().values_list("name", "status")) == {
        ("Svecias", "coming"),
        ("Benas", "coming"),
    }
    assert statuses(for_all) == statuses(begun) == {"Ona": "coming"}


def test_an_end_that_was_confirmed_for_a_later_day_frees_the_places_on_that_day(alfa, meeting, coordinator):
    register(meeting, "ona")
    tomorrow = timezone.localdate() + timedelta(days=1)
    Departure.objects.create(member=alfa, day=tomorrow, reason="Išeiname", asked_by=ona())
    apply_step_by_kind(alfa, "end", coordinator, tomorrow, "Išeina")
    assert statuses(meeting) == {"Ona": "coming"}
    Departure.objects.update(confirmed_day=timezone.localdate())
    end_due_memberships()
    assert statuses(meeting) == {"Ona": "cancelled"}


def test_a_person_of_two_members_chooses_for_which_one_people_come(alfa, beta, meeting, client):
    represent(beta, "ona")
    url = link(meeting, "ona")
    assert client.post(url, {"names": "Jonas", "member": ""}).status_code == 422
    assert "(Beta)" in client.post(url, {"names": "Jonas", "member": beta.pk}, follow=True).text
    assert client.post(url, {"names": "Rasa"}).status_code == 422
    client.post(url, {"names": "Rasa", "member": alfa.pk})
    assert dict(meeting.registrations.values_list("name", "member")) == {"Jonas": beta.pk, "Rasa": alfa.pk}


def test_nobody_is_registered_for_a_member_that_the_person_no_longer_acts_for(alfa, beta, meeting, client):
    assert client.post(link(meeting, "ona"), {"names": "Jonas", "member": beta.pk}).status_code == 422
    assert not meeting.registrations.exists()


def test_a_person_who_represents_two_members_keeps_the_place_until_both_are_gone(alfa, beta, meeting):
    represent(beta, "ona")
    register(meeting, "ona")
    apply_step_by_kind(alfa, "end", reason="Išeina")
    assert list(meeting.registrations.values_list("status", "member")) == [("coming", beta.pk)]
    apply_step_by_kind(beta, "suspend", reason="Nemoka")
    assert statuses(meeting) == {"Ona": "cancelled"}


@pytest.mark.parametrize("way", ["desk", "import", "merge"])
def test_a_replaced_contact_person_loses_the_place(way, beta, meeting, desk, coordinator, tmp_path):
    register(meeting, "benas")
    if way == "desk":
        url = reverse("admin:members_member_change", args=[beta.pk])
        question = save_at_desk(desk, url, contact_email="kitas@example.org")
        assert "Iš sąrašo išbraukiami: Benas." in question.text
        assert statuses(meeting) == {"Benas": "coming"}
        desk.post(url, filled_in(question, "_save"))
    elif way == "import":
        file = tmp_path / "nariai.csv"
        file.write_text("name,contact_email\nBeta,kitas@example.org\n")
        call_command("import_members", str(file), "--replace")
    else:
        merge_members(factories.member(contact_email="kitas@example.org"), beta, {}, coordinator)
    assert statuses(meeting) == {"Benas": "cancelled"}


def test_an_import_says_beside_the_tick_whose_place_it_would_take(beta, meeting, desk):
    register(meeting, "benas")
    assert "Iš sąrašo išbraukiami: Benas." in preview(desk, "name,contact_email\nBeta,kitas@example.org\n").text


def test_an_address_typed_in_an_import_takes_no_place_without_the_tick(beta, meeting, desk):
    register(meeting, "benas")
    checked = preview(desk, "name,contact_email\nBeta,kitas\n")
    checked = press(desk, checked, "recheck", typed={"2-contact_email": "kitas@example.org"}, tick="")
    assert "Iš sąrašo išbraukiami: Benas." in checked.text
    press(desk, checked, tick="")
    assert statuses(meeting) == {"Benas": "coming"}


def test_a_contact_person_whose_address_is_corrected_keeps_the_place(beta, meeting, desk):
    Member.objects.update(contact_name="Benas Benaitis")
    register(meeting, "benas")
    save_at_desk(desk, reverse("admin:members_member_change", args=[beta.pk]), contact_email="benas@beta.lt")
    assert list(meeting.registrations.values_list("email", "status")) == [("benas@beta.lt", "coming")]


@pytest.mark.parametrize("address", ["vadovas@example.org", ""])
def test_a_removed_person_loses_the_place_that_somebody_else_took_for_her(alfa, beta, meeting, address):
    registering.add_by_hand(meeting, Registration(name="Ona Onaite", member=alfa, email=address, language="lt"))
    register(meeting, "benas")
    assert any("Ona Onaite" in sentence for sentence in describe_person_removal(alfa, ona()))
    set_roles(alfa, ona(), [], ona())
    assert statuses(meeting) == {"Ona Onaite": "cancelled", "Benas": "coming"}
    assert ("Registracija atšaukta" in subjects("vadovas")) == bool(address)


def test_the_members_form_asks_again_if_more_would_be_lost_than_it_said(beta, meeting, desk):
    url = reverse("admin:members_member_change", args=[beta.pk])
    register(meeting, "benas")
    question = save_at_desk(desk, url, contact_email="")
    register(factories.event("kitas", admits_guests=False), "benas")
    assert desk.post(url, filled_in(question, "_save")).status_code == 200
    assert not Registration.objects.filter(status="cancelled").exists()


def test_a_removed_person_whom_the_coordinator_adds_comes_as_a_guest(alfa, meeting):
    set_roles(alfa, ona(), [], ona())
    registering.add_by_hand(meeting, Registration(name="Ona", member=alfa, email="ona@example.org", language="lt"))
    cancel_registrations_of_outsiders()
    assert (statuses(meeting), was_sent_the_link("ona")) == ({"Ona": "coming"}, True)


def test_cancelling_the_event_leaves_the_email_about_a_withdrawn_place(beta, meeting):
    register(meeting, "benas")
    apply_step_by_kind(beta, "suspend", reason="Nemoka")
    registering.call_off(meeting, "")
    assert "Registracija atšaukta" in subjects("benas")


def test_a_letter_to_the_participants_names_those_who_have_left(alfa, beta, desk):
    meeting = factories.event(admits_guests=False)
    register(meeting, "benas")
    register(meeting, "ona")
    Member.objects.filter(pk=beta.pk).update(status="suspended")
    assert "laiško negaus: Benas." in desk.get(f"/admin/news/post/{meeting.pk}/write/").text


@pytest.mark.django_db(transaction=True)
def test_a_vote_that_is_under_way_ends_before_its_voter_is_removed(founders):
    founder = founders[0]
    may_vote = []
    after(
        lambda: lock_for_share(Member.objects.filter(pk=founder.pk)),
        lambda: set_roles(founder, founder.voter, [], founder.voter),
        then=lambda: may_vote.append(lock_and_check_is_voter(founder.voter, founder)),
    )
    assert (may_vote, founder.voter.representations.exists()) == ([True], False)


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("kind", ["event", "call"])
def test_a_response_waits_for_whoever_closes_its_account_without_holding_the_member(kind, alfa):
    post = factories.event() if kind == "event" else factories.call()
    browser = logged_in("ona")
    answer = after(
        lambda: User.objects.select_for_update().get(first_name="Ona"),
        lambda: browser.post(link(post, "ona"), {"names": "Ona", "text": "Galime.", "member": alfa.pk}),
        then=lambda: Member.objects.select_for_update(nowait=True).get(pk=alfa.pk),
    )
    assert answer.status_code == 302
    assert [row.account for row in (*post.registrations.all(), *post.answers.all())] == [ona()]


@pytest.mark.parametrize("how", ["ended", "removed"])
def test_who_lost_access_before_the_event_closed_to_guests_gets_neither_a_place_nor_the_link(how, alfa, beta):
    meeting = factories.event(places=1, online_url=JOIN)
    represent(beta, "cezaris")
    [first] = register(meeting, "benas")
    register(meeting, "ona")
    register(meeting, "cezaris")
    if how == "ended":
        apply_step_by_kind(alfa, "end", reason="Išeina")
    else:
        set_roles(alfa, ona(), [], ona())
    Post.objects.update(admits_guests=False)
    meeting.refresh_from_db()
    registering.cancel(meeting, first.pk)
    assert statuses(meeting) == {"Benas": "cancelled", "Ona": "waiting", "Cezaris": "coming"}

    Post.objects.update(places=2)
    meeting.registrations.filter(name="Ona").update(status="coming")
    emails.email_reminder(meeting, {"ona@example.org"})
    assert not was_sent_the_link("ona")
    assert JOIN in Client().get(link(meeting, "cezaris"), follow=True).content.decode()
    assert JOIN not in Client().get(link(meeting, "ona"), follow=True).content.decode()
    Post.objects.update(members_only=True, status="members")
    assert Client().get(link(meeting, "ona"), follow=True).status_code == 410

    cancel_registrations_of_outsiders()
    assert statuses(meeting) == {"Benas": "cancelled", "Ona": "cancelled", "Cezaris": "coming"}


@pytest.mark.parametrize("is_closed_early", [False, True])
@pytest.mark.parametrize("step", ["members_member_end", "members_member_mistake"])
def test_a_waiting_email_for_members_is_not_sent_to_somebody_who_is_out(step, is_closed_early, beta, coordinator, desk):
    """An open call is sent as an invitation and a closed one as a mailing. Jonas also represents a second member."""
    gama = factories.member("Gama")
    represent(gama, "jonas")
    delta = factories.member("Delta")
    represent(delta, "jonas")
    call = factories.call(members_only=True, is_closed_early=is_closed_early)
    send_post(call, all_members_audience(call, coordinator))
    assert len(mails("benas")) == 1
    for member in (beta, gama):
        page = reverse(f"admin:{step}", args=[member.pk])
        desk.post(page, {**filled_in(desk.get(page), "reason"), "reason": "Sutarta"})
    check_unsent_emails()
    assert [mail for mail in mails("benas") if mail.kind != "step"] == []
    assert any("Stendas" in subject for subject in subjects("jonas"))


def test_an_erased_persons_address_does_not_get_in_as_the_public_email():
    alfa = factories.member("Alfa", email="Ona@example.org")
    anonymise(represent(alfa, "ona"))
    assert with_access(alfa) == set()


def test_an_earlier_address_is_remembered_while_a_member_names_it(alfa):
    Representative.objects.filter(user=ona()).delete()
    move_account("ona", "nauja")
    AccountChange.objects.update(changed_at=timezone.now() - AccountChange.KEPT * 2)
    forget_account_changes()
    assert with_access(alfa) == {"vadovas"}
    Member.objects.update(contact_email="")
    forget_account_changes()
    assert not AccountChange.objects.exists()


def test_the_people_page_and_the_desk_tell_whether_the_contact_address_has_access(alfa, desk):
    record = reverse("admin:members_member_overview", args=[alfa.pk])
    people = reverse("organisation-people", args=["alfa"])
    Member.objects.update(contact_name="", contact_email="biuras@example.org", email="info@example.org")
    listed = [(*one.emails, *one.roles) for one in desk.get(record).context["contacts"]]
    assert listed == [
        ("biuras@example.org", "kontaktinis asmuo"),
        ("vadovas@example.org", "pagrindinis atstovas"),
        ("ona@example.org", "redaktorius"),
    ]
    assert "Kontaktinis adresas prieigos neturi" not in desk.get(record).content.decode()
    assert "biuras@example.org" in logged_in("ona").get(people).content.decode()
    Member.objects.update(contact_email="ona@example.org")
    ona().representations.all().delete()
    assert "ona@example.org" not in logged_in("vadovas").get(people).content.decode()
    assert "Kontaktinis adresas prieigos neturi" in desk.get(record).content.decode()
