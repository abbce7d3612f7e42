"""Tests of what happens to proposals and authorship when people lose access, and when members leave or are merged."""

from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.roles import check_unsent_emails
from members.desk.merging import merge_members
from members.desk.steps import end_due_memberships
from members.models import Departure, Member, MembershipStep, User
from members.people import access
from members.people.roles import set_roles
from news.models import Picture, Post, Proposal
from tests.support import factories
from tests.support.members.steps import apply_step_by_kind
from tests.support.news.access import represent
from tests.support.news.answers import logged_in
from tests.support.news.proposals.authorship import write

pytestmark = pytest.mark.django_db
DELETED = "Bus negrįžtamai ištrintas 1 dar nepaskelbtas šio asmens pasiūlytas įrašas."


def authors(member):
    return sorted(proposal.author.email.partition("@")[0] for proposal in Proposal.objects.filter(member=member))


def still_emailed():
    check_unsent_emails()
    mails = OutgoingMail.objects.filter(topic__startswith="proposal:", status="queued")
    return sorted(mail.to.partition("@")[0] for mail in mails)


def account(who):
    return User.objects.get(email=f"{who}@example.org")


@pytest.fixture
def alfa():
    """Return Alfa. Its main representative, its editor Ona and its contact person Jonas have each proposed posts."""
    member = factories.member("Alfa", contact_email="Jonas@example.org", contact_name="Jonas Jonaitis")
    for author in (
        represent(member, "vadovas", "owner"),
        represent(member, "ona"),
        factories.person("jonas@example.org"),
    ):
        write(member, author)
    return member


@pytest.fixture
def beta(alfa):
    """Return Beta, for which Ona has proposed posts too."""
    member = factories.member("Beta")
    write(member, represent(member, "ona"))
    return member


@pytest.mark.parametrize("change", ["leaving", "suspension", "removal"])
def test_only_leaving_closes_the_members_own_searches_as_the_preview_says(alfa, beta, change):
    factories.call("koordinatoriaus", member=alfa)
    event = factories.event(member=alfa, is_from_member=True)
    loss = access.access_loss_for_membership(alfa, leaves=change == "leaving")
    if change == "removal":
        loss = access.access_loss_for_person(alfa, account("ona"))
    preview = access.describe_access_loss(loss)
    access.apply_access_loss(loss)

    leaves = change == "leaving"
    assert ("Bus baigtos 3 nario partnerių paieškos." in preview) == leaves
    assert ("Liks paskelbtas 1 nario pasiūlytas būsimas renginys." in preview) == leaves
    closed = Post.objects.closed_calls().values_list("member", "is_from_member")
    assert list(closed) == ([(alfa.pk, True)] * 3 if leaves else [])
    assert event in Post.objects.live().upcoming()


@pytest.mark.parametrize(("step", "status"), [("end", "active"), ("end", "suspended"), ("mistake", "active")])
def test_those_of_a_member_that_leaves_are_deleted_as_the_preview_says(desk, alfa, beta, step, status):
    Member.objects.filter(pk=alfa.pk).update(status=status)
    page = reverse(f"admin:members_member_{step}", args=[alfa.pk])
    assert "Bus negrįžtamai ištrinti 3 dar nepaskelbti šio nario pasiūlyti įrašai." in desk.get(page).text
    assert desk.post(page, {"reason": "Paprašė."}).status_code == 302
    assert (authors(alfa), authors(beta), Picture.objects.count()) == ([], ["ona"], 1)
    assert still_emailed() == ["ona", "ona"]


def test_a_dated_departure_deletes_them_only_on_its_day(alfa, coordinator):
    day = timezone.localdate() + timedelta(days=10)
    Departure.objects.create(member=alfa, asked_by=account("vadovas"), day=day, reason="Keičiame veiklą.")
    apply_step_by_kind(alfa, "end", by=coordinator, day=day, reason="Paprašė.")
    assert len(authors(alfa)) == 3
    Departure.objects.update(confirmed_day=timezone.localdate())
    assert (end_due_memberships(), authors(alfa)) == (1, [])


def test_the_posts_of_a_member_entered_by_mistake_are_nobodys(desk, alfa):
    post = alfa.posts.first()
    desk.post(reverse("admin:members_member_mistake", args=[alfa.pk]), {"reason": "Ne tas failas"})
    post.refresh_from_db()
    assert (post.member, post.author, post.is_from_member) == (None, None, False)


def test_those_of_a_suspended_member_stay_but_no_email_about_them_leaves(desk, alfa):
    Member.objects.update(is_founder=True)
    page = f"/admin/members/member/{alfa.pk}/step/suspend/"
    assert "bus paslėpti 3 dar nepaskelbti šio nario pasiūlyti įrašai" in desk.get(page).text
    desk.post(page, {"reason": "Nemoka."})
    # Every step on a member that is not active shuts its people out once more.
    apply_step_by_kind(alfa, MembershipStep.Kind.END_FOUNDING, reason="Paprašė.")
    assert (len(authors(alfa)), still_emailed()) == (3, [])


def test_a_removed_person_loses_only_hers_at_that_member_and_colleagues_read_no_title(alfa, beta):
    page = reverse("organisation-person-remove", args=[alfa.slug, account("ona").pk])
    preview = logged_in("vadovas").get(page).text
    assert DELETED in preview
    assert Proposal.objects.first().title not in preview
    logged_in("vadovas").post(page)
    assert (authors(alfa), authors(beta)) == (["jonas", "vadovas"], ["ona"])
    assert still_emailed() == ["jonas", "jonas", "ona", "ona", "vadovas", "vadovas"]


def test_a_person_who_only_changes_roles_keeps_hers(alfa):
    represent(alfa, "ona", "owner")
    set_roles(alfa, account("ona"), ["editor"], by=account("vadovas"))
    assert "ona" in authors(alfa)


@pytest.mark.parametrize("who", ["ona", "jonas"])
def test_a_closed_account_loses_all(alfa, beta, who):
    User.objects.filter(pk=account(who).pk).update(is_active=False)
    access.clean_up_closed_account(account(who))
    assert who not in authors(alfa) + authors(beta) + still_emailed()


def replace_contact(member, address, name):
    previous = (member.contact_email, member.contact_name)
    member.contact_email = address
    member.contact_name = name
    member.save()
    return " ".join(access.clean_up_replaced_contact(member, *previous))


@pytest.mark.parametrize("status", ["active", "suspended"])
def test_a_replaced_contact_person_loses_his_unless_he_is_a_representative(alfa, status):
    alfa.status = status
    assert DELETED in replace_contact(alfa, "ona@example.org", "Ona Onaitė")
    assert replace_contact(alfa, "rasa@example.org", "Rasa Rasaitė") == ""
    assert authors(alfa) == ["ona", "vadovas"]


def test_they_stay_with_the_account_of_a_contact_person_who_gets_a_new_address(alfa):
    factories.person("naujas@example.org")
    replace_contact(alfa, "naujas@example.org", "Jonas Jonaitis")
    assert authors(alfa) == ["jonas", "ona", "vadovas"]
    assert alfa.posts.filter(author=account("jonas")).count() == 1
    assert "jonas" not in still_emailed()


def test_a_merge_moves_them_and_authors_go_on_acting_but_for_a_contact_person_who_does_not_stay(alfa, coordinator):
    kept = factories.member("Alfa, UAB", contact_email="rasa@example.org")
    merge_members(kept, alfa, {}, coordinator)
    assert authors(kept) == ["ona", "vadovas"]
    assert {post.acting_author() for post in kept.posts.all()} == {account("ona"), account("vadovas"), None}


@pytest.mark.parametrize(("status", "count"), [("suspended", 3), ("former", 0)])
def test_a_merge_of_a_suspended_member_keeps_them_unless_the_other_has_left(alfa, coordinator, status, count):
    alfa.status = "suspended"
    alfa.save()
    kept = factories.member("Alfa, UAB", status=status)
    merge_members(kept, alfa, {"contact_email": alfa.contact_email}, coordinator)
    assert len(authors(kept)) == count
