"""Tests of inviting contact persons to the portal, on its own page and with the request for figures."""

import re
from datetime import timedelta

import pytest
from django.db.models import F
from django.test import Client

from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import Member, MemberInvitation, User
from members.people.contact_persons import uninvited_members_without_owner
from members.people.invitations import describe_why_invalid, resend_invitation, save_and_send_invitation
from tests.support import factories
from tests.support.figures.factories import ASK, YEAR, inputs, member, representative
from tests.support.markup import markup
from tests.support.members.accounts import ONA, by_code

pytestmark = pytest.mark.django_db
PAGE = "/admin/members/member/invite/"
NAME = {"first_name": "Rasa", "last_name": "Rasaitė"}


@pytest.fixture
def desk(desk):
    """Log in a coordinator whose account has no name."""
    User.objects.update(first_name="", last_name="")
    return desk


@pytest.fixture
def alfa():
    return member("Alfa", contact_email=ONA, is_founder=True)


def send(desk, url=PAGE, **typed):
    return desk.post(url, inputs(desk.get(url)) | typed)


def emails():
    return list(OutgoingMail.objects.filter(kind="invitation").order_by("pk"))


def link(mail):
    return re.findall(r"/kvietimas/\S+", mail.text)[0]


def let_days_pass(days):
    MemberInvitation.objects.update(invited_at=F("invited_at") - timedelta(days=days))


def test_a_request_that_comes_from_no_preview_invites_nobody(desk, alfa):
    for typed in ({}, {"member": alfa.pk}):
        assert desk.post(PAGE, typed).status_code == 200
    assert (emails(), MemberInvitation.objects.count()) == ([], 0)


def test_the_email_is_previewed_with_her_words_and_name_and_sent_once(desk, alfa):
    typed = inputs(desk.get(PAGE)) | NAME | {"message": "Laukiu <b>visų</b> {link}"}
    assert "Rasa Rasaitė iš klasterio koordinatoriaus komandos kviečia" in markup(
        desk.post(PAGE, typed | {"_preview": ""})
    )
    assert (emails(), User.objects.get().first_name) == ([], "")
    desk.post(PAGE, typed)
    assert "šiandien jau išsiųsti" in markup(desk.post(PAGE, typed))
    [mail] = emails()
    assert "Laukiu &lt;b&gt;visų&lt;/b&gt; {link}" in mail.content.html
    assert "Rasa Rasaitė iš klasterio koordinatoriaus komandos kviečia" in mail.text
    assert "first_name" not in desk.get(PAGE).context["step"].fields


def test_a_sender_without_a_name_is_never_a_bare_address(desk, alfa, coordinator):
    send(desk)
    resend_invitation(MemberInvitation.objects.get(), coordinator)
    first, second = emails()
    for text in (first.text, second.text, markup(Client().get(link(first), follow=True))):
        assert "Klasterio koordinatorius" in text
        assert coordinator.email not in text


def test_a_contact_person_is_not_warned_of_their_own_acceptance(desk, alfa):
    send(desk)
    by_code(ONA).post(link(emails()[0]), NAME)
    assert [owner.email for owner in alfa.owners()] == [ONA]
    assert not OutgoingMail.objects.filter(kind="people_changed").exists()


def test_a_changed_address_is_shown_before_it_is_invited(desk, alfa):
    typed = inputs(desk.get(PAGE)) | {"message": "Mano žodžiai"}
    Member.objects.update(contact_email="kita@example.org")
    assert "Mano žodžiai</textarea>" in markup(desk.post(PAGE, typed))
    assert emails() == []


def test_those_who_cannot_be_invited_are_named_and_other_invitations_stay(desk, alfa, coordinator):
    as_voter = save_and_send_invitation(MemberInvitation(organisation=alfa, email=ONA, role="voter"), coordinator)
    no_address = member()
    closed = member(contact_email=factories.person(is_active=False).email)
    refusing = member(contact_email=BadAddress.objects.create(address="nera@example.org", answer="550").address)
    groups = send(desk, message="").context["step"].contacts.unreachable_groups
    assert [members for _advice, members in groups] == [[no_address], [closed], [refusing], [alfa]]
    assert list(MemberInvitation.objects.filter(revoked_at=None)) == [as_voter]


def test_a_voter_who_serves_two_members_gets_both_roles_and_keeps_her_vote(desk, alfa):
    member("Beta", contact_email=ONA)
    ona = representative(alfa, "voter", email=ONA)
    votes_from = ona.representations.get().votes_from
    send(desk)
    browser = by_code(ONA)
    for mail in emails():
        browser.post(link(mail), NAME)
    assert ona.representations.filter(role="owner").count() == 2
    assert ona.representations.get(role="voter").votes_from == votes_from


def test_it_lasts_thirty_days_and_a_repetition_renews_the_first_link(desk, alfa):
    send(desk)
    let_days_pass(29)
    assert (describe_why_invalid(MemberInvitation.objects.get()), list(uninvited_members_without_owner())) == ("", [])
    assert PAGE in markup(desk.get("/admin/members/member/"))
    let_days_pass(2)
    assert Client().get(link(emails()[0]), follow=True).status_code == 410
    send(desk)
    assert Client().get(link(emails()[0]), follow=True).status_code == 200


@pytest.mark.parametrize(("query", "address"), [("", "beta@example.org"), ("?again=1", ONA)])
def test_new_contacts_and_silent_ones_are_emailed_separately(desk, alfa, query, address):
    send(desk)
    let_days_pass(3)
    member("Beta", contact_email="beta@example.org")
    typed = inputs(desk.get(PAGE + query))
    for _press in range(2):
        desk.post(PAGE + query, typed)
    assert [mail.to for mail in emails()] == [ONA, address]


def test_many_invitations_are_sent_in_batches(desk, alfa, monkeypatch):
    monkeypatch.setattr("members.desk.people.inviting.INVITATIONS_PER_REQUEST", 1)
    member("Beta", contact_email="beta@example.org")
    assert "likusiems (1)" in markup(desk.get(PAGE))
    assert [send(desk).url for _batch in range(2)] == [PAGE, "/admin/"]
    assert [mail.to for mail in emails()] == [ONA, "beta@example.org"]


def test_a_successor_repeats_the_invitations_of_a_sender_who_has_left(desk, alfa):
    send(desk)
    User.objects.update(is_staff=False)
    desk.force_login(factories.person(is_staff=True))
    send(desk)
    assert describe_why_invalid(MemberInvitation.objects.get()) == ""


def test_one_members_page_invites_only_its_contact(desk, alfa):
    member(contact_email="beta@example.org")
    overview = f"/admin/members/member/{alfa.pk}/"
    assert f'href="{overview}invite/"' in desk.get(overview).text
    assert send(desk, f"{overview}invite/").url == overview
    assert [mail.to for mail in emails()] == [ONA]


@pytest.mark.parametrize("is_invited", [False, True])
def test_asking_for_figures_invites_the_contact_and_leads_her_to_the_form(desk, alfa, is_invited):
    if is_invited:
        send(desk)
    page = desk.get(ASK)
    assert ONA in markup(page)
    for _press in range(2):
        desk.post(ASK, inputs(page))
    assert OutgoingMail.objects.count() == 1 + is_invited
    mail = emails()[-1]
    assert f"{YEAR} m. rodiklius" in mail.subject
    assert by_code(ONA).post(link(mail), NAME, follow=True).context["figures"] == alfa.yearly_figures.get(year=YEAR)


def test_the_preview_links_to_other_sites_but_not_to_the_recipients_pages(desk, alfa, settings):
    page = send(desk, message="Žr. https://example.org/planas", _preview="", **NAME).text
    assert 'href="https://example.org/planas"' in page
    assert f"{settings.SITE_URL}/kvietimas/" in page
    assert f'href="{settings.SITE_URL}' not in page
