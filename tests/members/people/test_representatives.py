"""Tests of a member's representatives: invitations, role changes, handover, removal and access requests."""

import re
from datetime import timedelta
from typing import Any

import pytest
from allauth.account.models import EmailAddress
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.desk.merging import merge_members
from members.models import Member, MemberAccessRequest, MemberInvitation, Representative, RepresentativeEvent, User
from members.people.invitations import request_member_access
from members.people.voters import create_voter
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.desk_pages import waits
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.members.access import roles_in, take_step
from tests.support.members.accounts import by_code

pytestmark = pytest.mark.django_db
PAGE = "/mano-organizacija/alfa/zmones/"
NAME = {"first_name": "Petras", "last_name": "Petraitis"}


def browser(person: User | None = None) -> Any:
    client = Client()
    if person:
        client.force_login(person)
    return client


@pytest.fixture
def owner(alfa) -> User:
    person = factories.person("ona@example.org", first_name="Ona")
    Representative.objects.create(member=alfa, user=person, role="owner")
    return person


def invite(owner: User, email: str = "petras@example.org", role: str = "editor") -> Any:
    return browser(owner).post(PAGE, {"email": email, "role": role})


def invite_contact(desk: Client, member: Member) -> None:
    url = f"/admin/members/member/{member.pk}/invite/"
    desk.post(url, filled_in(desk.get(url), "seen"))


def link(email: str = "petras@example.org") -> str:
    """Return the path of the latest invitation sent to this email address."""
    mail = require_not_none(
        OutgoingMail.objects.filter(to=email, key__startswith="memberinvitation").order_by("pk").last()
    )
    return require_not_none(re.search(r"https?://[^/]+(/kvietimas/\S+/)", mail.text))[1]


def notices(recipient: str) -> list[str]:
    """Return the texts of the recipient's emails about representatives, excluding invitations."""
    return [mail.text for mail in OutgoingMail.objects.filter(to=recipient, key__contains=":people:").order_by("pk")]


def test_an_invited_person_opens_the_link_logs_in_and_accepts(alfa, owner):
    assert invite(owner).url == PAGE
    path = link()
    visitor = browser()
    for _look in range(2):  # An email client may prefetch the link before the person opens it.
        page = visitor.get(path, follow=True)
        assert "Priimti kvietimą" not in page.content.decode()
    assert roles_in(alfa) == {("ona@example.org", "owner")}
    person = factories.person("petras@example.org", first_name="Petras", last_name="Petraitis")
    visitor.force_login(person)
    place = page.request["PATH_INFO"]
    shown = visitor.get(place)
    assert "Priimti kvietimą" in shown.content.decode()
    assert list(shown.context["form"].fields) == []
    assert visitor.post(place).url == "/nariams/"
    assert roles_in(alfa) == {("ona@example.org", "owner"), ("petras@example.org", "editor")}
    [text] = notices("ona@example.org")
    assert "Petras Petraitis (petras@example.org): redaktorius" in text
    assert "Pakvietė" in text
    assert notices("petras@example.org") == []
    assert "Šį kvietimą priėmėte" in visitor.get(place).content.decode()
    assert visitor.post(place).status_code == 200
    assert alfa.representatives.count() == 2


@pytest.mark.parametrize("address", ["petras@example.org", "petras@žalgiris.lt"])
def test_whoever_has_no_account_gets_one_on_the_way_without_typing_the_address_and_comes_back(alfa, owner, address):
    invite(owner, address)
    visitor = browser()
    opened = visitor.get(link(address), follow=True)
    page = opened.request["PATH_INFO"]
    sent = dict(re.findall(r'type="hidden" name="(email|next)" value="([^"]*)"', markup(opened)))
    assert sent == {"email": address, "next": page}
    by_code(sent["email"], visitor, sent["next"])
    assert visitor.post(page, NAME).url == "/nariams/"
    assert (address, "editor") in roles_in(alfa)


def test_whoever_accepts_gives_a_name_where_the_portal_has_none(alfa, owner):
    invite(owner)
    visitor = browser(factories.person("petras@example.org"))
    path = link()
    refused = visitor.post(path, {"first_name": "Petras", "last_name": ""})
    assert refused.status_code == 422
    assert refused.context["form"].errors == {"last_name": ["Įrašykite savo pavardę."]}
    assert 'value="Petras"' in refused.content.decode()
    assert roles_in(alfa) == {("ona@example.org", "owner")}
    assert visitor.post(path, NAME).url == "/nariams/"
    assert "Petras Petraitis (petras@example.org): redaktorius" in notices("ona@example.org")[0]
    assert "Petras Petraitis" in browser(owner).get(PAGE).content.decode()


def test_the_invited_address_is_told_only_to_who_has_the_link(alfa, owner):
    invite(owner)
    page = browser().get(link(), follow=True).request["PATH_INFO"]
    answer = browser().get(page)
    assert (answer.status_code, "petras@example.org" in answer.content.decode()) == (404, False)


def test_an_invitation_says_why_it_opens_nothing(alfa, owner):
    invite(owner)
    path = link()
    person = factories.person("petras@example.org")
    invitation = MemberInvitation.objects.filter(organisation=alfa)

    def page(who: User = person) -> str:
        return browser(who).get(path, follow=True).content.decode()

    def accept(who: User = person) -> int:
        return browser(who).post(path).status_code

    other = factories.person("jonas@example.org")
    assert "Kvietimas skirtas adresui petras@example.org, o Jūs prisijungę kaip jonas@example.org." in page(other)
    assert accept(other) == 200
    invitation.update(invited_at=timezone.now() - timedelta(days=7))
    assert "Kvietimo galiojimas baigėsi" in page()
    assert accept() == 410
    invitation.update(invited_at=timezone.now())
    Representative.objects.filter(user=owner).update(role="editor")
    assert "dėl organizacijos atstovų nebesprendžia" in page()
    assert accept() == 410
    Representative.objects.filter(user=owner).update(role="owner")
    browser(owner).post(f"/mano-organizacija/alfa/kvietimai/{invitation.get().pk}/atsaukti/")
    assert "Kvietimas atšauktas" in page()
    assert accept() == 410
    assert OutgoingMail.objects.get(key__startswith="memberinvitation").status == "discarded"
    assert roles_in(alfa) == {("ona@example.org", "owner")}
    assert browser().get("/kvietimas/netikra/", follow=True).status_code == 404


def test_an_invitation_that_expired_or_got_lost_is_sent_again(alfa, owner, coordinator):
    invite(owner)
    path = link()
    sent = MemberInvitation.objects.get()
    mails = OutgoingMail.objects.filter(to="petras@example.org", key__startswith="memberinvitation")
    MemberInvitation.objects.update(invited_at=timezone.now() - timedelta(days=8))
    assert "Siųsti dar kartą" in browser(owner).get(PAGE).content.decode()
    for who, address in (
        (owner, f"/mano-organizacija/alfa/kvietimai/{sent.pk}/atsaukti/"),
        (coordinator, f"/admin/members/member/invitation/{sent.pk}/revoke/"),
    ):
        before = mails.count()
        browser(who).post(address, {"again": ""})
        assert mails.count() == before + 1
    person = factories.person("petras@example.org", first_name="Petras", last_name="Petraitis")
    assert browser(person).post(path).status_code == 302  # The link in the first email still works.
    browser(owner).post(f"/mano-organizacija/alfa/kvietimai/{sent.pk}/atsaukti/", {"again": ""})
    assert mails.count() == 3
    assert MemberInvitation.objects.get().invited_by == owner


@pytest.mark.parametrize("again", ["Petras@Example.org", "pet.ras+darbas@example.org"])
def test_a_mailbox_is_invited_once_however_it_is_written(alfa, owner, again):
    invite(owner)
    answer = invite(owner, again)
    assert answer.status_code == 422
    assert "Šiuo adresu kvietimas jau išsiųstas" in answer.content.decode()
    assert MemberInvitation.objects.count() == 1
    MemberInvitation.objects.update(invited_at=timezone.now() - timedelta(days=8))
    assert invite(owner, again).status_code == 302
    assert MemberInvitation.objects.filter(revoked_at=None).count() == 1


def test_the_invited_address_may_be_a_further_one_of_an_account_in_another_form(alfa, owner):
    person = factories.person("petras@example.org")
    further = EmailAddress.objects.create(user=person, email="petras@žalgiris.lt", verified=False)
    invite(owner, "petras@xn--algiris-cxb.lt")
    path = link("petras@žalgiris.lt")
    assert browser(person).post(path).status_code == 200  # An unverified email address does not count as the person's.
    further.verified = True
    further.save()
    assert browser(person).post(path, NAME).status_code == 302
    assert ("petras@example.org", "editor") in roles_in(alfa)


def test_an_organisation_is_handed_over_when_both_have_confirmed(alfa, owner):
    person = factories.person("petras@example.org")
    Representative.objects.create(member=alfa, user=person, role="editor")
    invite(owner, role="successor")
    assert ("ona@example.org", "owner") in roles_in(alfa)
    assert browser(person).post(link(), NAME).status_code == 302
    assert roles_in(alfa) == {("ona@example.org", "editor"), ("petras@example.org", "owner")}
    assert "Petras Petraitis (petras@example.org): pagrindinis atstovas" in notices("ona@example.org")[0]
    assert "Ona (ona@example.org): redaktorius" in notices("ona@example.org")[0]


def test_the_last_main_representative_stays_until_there_is_a_successor(alfa, owner):
    page = f"{PAGE}{owner.pk}/"
    assert "Perduoti pagrindinio atstovo vaidmenį" in browser(owner).get(f"{page}pasalinti/").content.decode()
    for answer in (browser(owner).post(f"{page}pasalinti/"), browser(owner).post(page, {"role": "editor"})):
        assert answer.status_code == 422
        assert "Organizacijai reikia pagrindinio atstovo" in answer.content.decode()
    closed = factories.person(is_active=False)
    Representative.objects.create(member=alfa, user=closed, role="owner")
    assert browser(owner).post(f"{page}pasalinti/").status_code == 422
    User.objects.filter(pk=closed.pk).update(is_active=True)
    assert browser(owner).post(f"{page}pasalinti/").url == "/"
    assert roles_in(alfa) == {(closed.email, "owner")}


def test_an_owner_changes_and_removes_others_and_nobody_else_does(alfa, owner):
    editor = factories.person("petras@example.org")
    Representative.objects.create(member=alfa, user=editor, role="editor")
    stranger = factories.person()
    for who in (editor, stranger):
        assert invite(who, "jonas@example.org").status_code == 403
        assert browser(who).post(f"{PAGE}{owner.pk}/", {"role": "editor"}).status_code == 403
        assert browser(who).post(f"{PAGE}{owner.pk}/pasalinti/").status_code == 403
    # Nobody becomes a main representative without accepting the role.
    assert browser(owner).post(f"{PAGE}{editor.pk}/", {"role": "owner"}).status_code == 422
    assert browser(owner).post(f"{PAGE}{editor.pk}/pasalinti/").url == PAGE
    assert roles_in(alfa) == {("ona@example.org", "owner")}
    assert "petras@example.org: nebeturi prieigos\n> Pakeitė Ona." in notices("petras@example.org")[0]
    event = RepresentativeEvent.objects.latest("pgh_id")
    assert (event.pgh_label, event.pgh_context.metadata["user"]) == ("delete", owner.pk)


def test_a_founders_owner_appoints_a_voter_who_waits_and_agrees_to_leave_it_without_one():
    founder = factories.founder("Alfa")
    owner = factories.person("ona@example.org")
    Representative.objects.create(member=founder, user=owner, role="owner")
    voter = f"{PAGE}{founder.voter.pk}/"
    seen = filled_in(browser(owner).get(voter), "role")["seen"]
    answer = browser(owner).post(voter, {"role": "editor", "seen": seen})
    assert answer.status_code == 422
    assert "niekas negalės balsuoti" in markup(answer)
    assert "niekas negalės balsuoti" in markup(browser(owner).get(f"{voter}pasalinti/"))
    assert browser(owner).post(voter, filled_in(answer, "role")).status_code == 302
    assert browser(owner).post(f"{PAGE}{owner.pk}/", {"role": "owner", "votes": "on"}).status_code == 302
    assert require_not_none(founder.representatives.get(role="voter").waits_until) > timezone.now()
    assert founder.representatives.get(role="voter").user == owner


def test_a_person_votes_for_one_founder_and_only_a_founder_has_voters(alfa, owner):
    assert invite(owner, role="voter").status_code == 422
    alfa.is_founder = True
    alfa.save()
    invite(owner, role="voter")
    person = factories.person("petras@example.org")
    create_voter(factories.member("Beta", is_founder=True), person)
    page = browser(person).post(link())
    assert "jau balsuoja steigėjo „Beta“ vardu" in page.content.decode()
    assert roles_in(alfa) == {("ona@example.org", "owner")}


def test_a_representative_whose_emails_come_back_is_marked(alfa, owner):
    words = "El. laiškai šiuo adresu grįžta"
    assert words not in browser(owner).get(PAGE).content.decode()
    BadAddress.objects.create(address="ona@example.org", answer="550")
    assert words in browser(owner).get(PAGE).content.decode()


def test_the_people_page_costs_the_same_however_many_there_are(alfa, owner):
    client = browser(owner)
    client.get(PAGE)

    def cost() -> int:
        with CaptureQueriesContext(connection) as found:
            client.get(PAGE)
        return len(found)

    def more(number: int) -> None:
        Representative.objects.create(member=alfa, user=factories.person(), role="editor")
        MemberInvitation.objects.create(
            organisation=alfa,
            email=f"a{number}@example.org",
            mailbox=f"a{number}@example.org",
            role="editor",
            invited_by=owner,
        )
        MemberAccessRequest.objects.create(organisation=alfa, person=factories.person(), asked_for="Alfa")

    more(0)
    one = cost()
    for number in range(1, 5):
        more(number)
    assert cost() == one


def test_who_asks_for_access_learns_nothing_and_the_owner_answers(alfa, owner):
    Member.objects.filter(pk=alfa.pk).update(name="Slaptas vardas")
    person = factories.person("petras@example.org", first_name="Petras")
    asked = request_member_access(person, alfa, "301844044", "Dirbu rinkodaroje.")
    assert request_member_access(person, alfa, "301844044") == asked
    [mail] = OutgoingMail.objects.all()
    assert mail.to == "ona@example.org"
    assert "Petras (petras@example.org)" in mail.text
    assert "Dirbu rinkodaroje." in mail.text
    assert "asked" not in waiting()
    page = asked.get_absolute_url()
    content = browser(person).get(page).content.decode()
    assert "301844044" in content
    assert "Slaptas" not in content
    assert browser(factories.person()).get(page).status_code == 404
    assert browser(person).post(page, {"role": "owner"}).status_code == 200
    assert browser(owner).post(page, {"role": "none"}).url == page
    declined = OutgoingMail.objects.get(to="petras@example.org")
    assert "301844044" in declined.text
    assert "Slaptas" not in declined.text + declined.subject + browser(person).get(page).content.decode()
    again = request_member_access(person, alfa, "301844044").get_absolute_url()
    assert browser(owner).post(again, {"role": "editor"}).status_code == 302
    assert roles_in(alfa) == {("ona@example.org", "owner"), ("petras@example.org", "editor")}
    # This repeats the request, as from a second window.
    assert browser(owner).post(again, {"role": "none"}).status_code == 302
    assert ("petras@example.org", "editor") in roles_in(alfa)


def waiting() -> dict[str, list[str]]:
    client = browser(User.objects.filter(is_staff=True).first() or factories.person(is_staff=True))
    return waits(client)


def waits_at_the_desk() -> bool:
    return "members-access" in waiting()


@pytest.mark.slow
def test_the_coordinator_answers_where_there_is_no_owner_or_none_has_answered(alfa, owner, coordinator):
    asked = request_member_access(factories.person("petras@example.org"), alfa, "Alfa")
    assert not waits_at_the_desk()
    MemberAccessRequest.objects.update(asked_at=timezone.now() - timedelta(days=7))
    assert waits_at_the_desk()
    MemberAccessRequest.objects.update(asked_at=timezone.now())
    User.objects.filter(pk=owner.pk).update(is_active=False)
    assert waits_at_the_desk()
    elsewhere = factories.person(is_staff=True, desk_areas=["news"])
    assert browser(elsewhere).get(asked.get_absolute_url()).status_code == 404
    assert browser(coordinator).post(asked.get_absolute_url(), {"role": "owner"}).status_code == 302
    assert not waits_at_the_desk()
    assert ("petras@example.org", "owner") in roles_in(alfa)
    log = browser(coordinator).get("/admin/log/").content.decode()
    assert "Prieigos prašo: petras@example.org" in log
    assert "Prieiga suteikta: petras@example.org (pagrindinis atstovas)" in log


def test_a_change_of_roles_at_the_desk_is_told_as_one_of_the_members_own(alfa, owner, coordinator):
    petras = factories.person("petras@example.org")
    desk = browser(coordinator)
    take_step(desk, alfa, "add_person", email=petras.email, roles=["editor"])
    for recipient in ("ona@example.org", "petras@example.org"):
        [text] = notices(recipient)
        assert "petras@example.org: redaktorius" in text
        assert "Pakeitė coordinator@example.org." in text
    take_step(desk, alfa, "person_left", petras)
    assert "petras@example.org: nebeturi prieigos" in notices("petras@example.org")[1]


@pytest.mark.slow
def test_the_desk_invites_the_contact_of_every_member_without_a_main_representative(alfa, owner, coordinator):
    """The daily invitation limit does not apply, and nobody is invited twice.

    The invitations are valid even though the coordinator does not represent these members.
    """
    Member.objects.update(contact_email="ona@example.org")  # This person already represents the member.
    many = [factories.member(f"Narys {number}", contact_email=f"{number}@example.org") for number in range(22)]
    factories.member("Buvęs", status="former", contact_email="buves@example.org")
    factories.member("Pavyzdys", is_example=True, contact_email="pavyzdys@example.org")
    factories.member("Be adreso")
    desk = browser(coordinator)
    assert "members-without-owner" in waiting()
    typed = filled_in(desk.get("/admin/members/member/invite/"), "seen")
    for _press in range(2):
        desk.post("/admin/members/member/invite/", typed)
    assert set(MemberInvitation.objects.values_list("organisation", "role")) == {
        (member.pk, "owner") for member in many
    }
    assert OutgoingMail.objects.count() == 22
    visitor = browser(factories.person("7@example.org", first_name="Petras", last_name="Petraitis"))
    visitor.post(link("7@example.org"))
    assert roles_in(many[7]) == {("7@example.org", "owner")}
    User.objects.filter(pk=coordinator.pk).update(is_staff=False)
    refused = browser().get(link("8@example.org"), follow=True)
    assert (refused.status_code, "klasterio koordinatoriaus" in markup(refused)) == (410, True)


def test_the_coordinator_revokes_an_invitation_that_went_to_a_wrong_address(coordinator):
    member = factories.member("Beta", contact_email="petras@example.org")
    desk = browser(coordinator)
    page = f"/admin/members/member/{member.pk}/"
    invite_contact(desk, member)
    button = f"/admin/members/member/invitation/{MemberInvitation.objects.get().pk}/revoke/"
    assert f'action="{button}"' in desk.get(page).content.decode()
    assert desk.post(button).url == page
    assert browser(factories.person("petras@example.org")).post(link(), NAME).status_code == 410
    again = desk.get(page)
    assert (button in again.content.decode(), "Pakviesti petras@example.org" in markup(again)) == (False, True)
    invite_contact(desk, member)
    browser(User.objects.get(email="petras@example.org")).post(link(), NAME)
    late = desk.post(
        f"/admin/members/member/invitation/{MemberInvitation.objects.latest('pk').pk}/revoke/", follow=True
    )
    assert "Kvietimas buvo priimtas anksčiau" in late.content.decode()


def test_an_invitation_ends_when_the_desk_corrects_the_contact_persons_address(coordinator):
    member = factories.member("Beta", contact_email="petras@example.org")
    desk = browser(coordinator)
    whole_list = "/admin/members/member/?lacks=owner"
    invite_contact(desk, member)
    assert list(desk.get(whole_list).context["cl"].result_list) == []
    page = f"/admin/members/member/{member.pk}/change/"
    opened = filled_in(desk.get(page), "contact_email")
    assert desk.post(page, {**opened, "contact_email": "ona@example.org"}).status_code == 302
    assert browser(factories.person("petras@example.org")).post(link(), NAME).status_code == 410
    assert list(desk.get(whole_list).context["cl"].result_list) == [member]


def test_erasing_a_person_covers_invitations_and_requests(alfa, owner):
    person = factories.person("petras@example.org")
    invite(owner)
    request_member_access(person, alfa, "Alfa")
    anonymise(person)
    assert (MemberInvitation.objects.count(), MemberAccessRequest.objects.count()) == (0, 0)


def test_merging_two_members_keeps_one_request_and_no_open_invitation(alfa, owner, coordinator):
    other = factories.member("Alfa 2")
    person = factories.person()
    for member in (alfa, other):
        request_member_access(person, member, "Alfa")
        MemberInvitation.objects.create(
            organisation=member, email="a@example.org", mailbox="a@example.org", role="editor", invited_by=owner
        )
    merge_members(alfa, other, {}, coordinator)
    assert MemberAccessRequest.objects.get().organisation == alfa
    assert MemberInvitation.objects.get(revoked_at=None).organisation == alfa


def test_of_two_who_change_a_persons_roles_the_second_is_told_of_the_first(owner, founders):
    founder = founders[0]
    person = founders[0].voter
    Representative.objects.create(member=founder, user=owner, role="owner")
    page = reverse("organisation-person", args=[founder.slug, person.pk])
    opened = filled_in(browser(owner).get(page), "role")
    assert browser(owner).post(page, {**opened, "role": "editor"}).status_code == 302
    refused = browser(owner).post(page, opened)
    assert "vaidmenis pakeitė kitas asmuo. Dabar: redaktorius, balsuotojas." in refused.content.decode()
    assert set(founder.representatives.filter(user=person).values_list("role", flat=True)) == {"editor", "voter"}


def test_a_person_acts_for_two_members_and_chooses(alfa, owner):
    beta = factories.member("Beta")
    Representative.objects.create(member=beta, user=owner, role="editor")
    page = browser(owner).get(PAGE).content.decode()
    assert f'href="{reverse("organisation-people", args=["beta"])}"' in page
    assert "Pakviesti žmogų" in page
    assert "Pakviesti žmogų" not in browser(owner).get("/mano-organizacija/beta/zmones/").content.decode()


def test_saving_roles_again_gives_back_no_vote_that_a_colleague_took_away(owner):
    founder = factories.founder("Beta")
    Representative.objects.create(member=founder, user=owner, role="owner")
    voter = founder.voter
    page = f"/mano-organizacija/beta/zmones/{voter.pk}/"
    Representative.objects.create(member=founder, user=voter, role="owner")
    opened = filled_in(browser(owner).get(page), "role")
    founder.representatives.filter(role="voter").delete()
    warned = browser(owner).post(page, opened | {"role": "editor"})
    assert browser(owner).post(page, filled_in(warned, "role")).status_code == 302
    assert [row.role for row in founder.representatives.filter(user=voter)] == ["editor"]
