"""The members' start page."""

from datetime import date, timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone, translation

from applications.workflow.voting import cast_vote
from cluster_portal.identity.models import Identity
from cluster_portal.page_cache import generation
from cluster_portal.pages.for_members.waiting import to_do_items_for
from members.directory.partners import find_potential_customers
from members.models import Member, MemberAccessRequest, Representative, User
from members.people.voters import create_voter
from news.events.registering import register
from news.models import Post
from news.respondents import Respondent
from tests.support import factories
from tests.support.fees import factories as fee_factories
from tests.support.markup import markup
from tests.support.news.proposals.factories import proposal

pytestmark = pytest.mark.django_db
PAGE = "/en/for-members/"


@pytest.fixture
def member():
    return factories.member("Alfa", joined_on=date(2022, 5, 1), offers=["rėmai", "pjovimas"])


@pytest.fixture
def owner(member):
    return representative(member, "owner")


def representative(member, role, user=None):
    user = user or factories.person()
    Representative.objects.create(member=member, user=user, role=role)
    return user


def contact_person(member):
    """Return a user without a role, whose address is the member's contact address."""
    user = factories.person()
    Member.objects.filter(pk=member.pk).update(contact_email=user.email)
    return user


def set_status(member, status):
    Member.objects.filter(pk=member.pk).update(status=status)


def bill(member, amount="600", due_in=30, **fields):
    fee = fee_factories.fee(member, amount, **fields)
    fee_factories.notice(fee, due_in)
    return fee


def give_everything_to_do(member, author):
    """Give the member an unpaid fee, a request for access, a returned proposal, old data and a request for figures."""
    bill(member)
    MemberAccessRequest.objects.create(organisation=member, person=factories.person(), asked_for=member.name)
    proposal(member, author, returned_at=timezone.now(), note="Pridėkite datą.")
    Member.objects.filter(pk=member.pk).update(created_at=timezone.now() - timedelta(days=400))
    member.yearly_figures.create(year=2025, asked_at=timezone.now())


def titles(user):
    with translation.override("en"):
        return [item.title for item in to_do_items_for(user)]


def page_of(client, user):
    client.force_login(user)
    response = client.get(PAGE)
    assert response.status_code == 200
    return markup(response)


# What waits


def test_each_waiting_item_is_shown_only_to_those_who_can_do_it_and_leads_to_a_page_that_opens(client, member, owner):
    fee_factories.fee_settings()
    editor = representative(member, "editor")
    give_everything_to_do(member, editor)
    assert titles(owner) == [
        "Pay €600",
        "Answer the request for access",
        "Confirm your organisation’s data",
        "Enter your 2025 figures",
    ]
    assert titles(editor) == ["Correct the returned post", "Confirm your organisation’s data"]
    assert titles(contact_person(member)) == []
    assert titles(representative(factories.member(), "owner")) == []
    for user in (owner, editor):
        client.force_login(user)
        for item in to_do_items_for(user):
            path, _hash, anchor = item.url.partition("#")
            response = client.get(path)
            assert response.status_code == 200
            assert not anchor or f'id="{anchor}"' in markup(response)


def test_what_is_done_or_not_yet_asked_for_does_not_wait(member, owner):
    fee_factories.fee_settings()
    fee_factories.payment(bill(member, year=2024))
    fee_factories.fee(member, year=2025)
    MemberAccessRequest.objects.create(
        organisation=member, person=factories.person(), answered_at=timezone.now(), answered_by=owner
    )
    proposal(member, owner, note="Pastaba prieš pataisant.")
    Member.objects.update(created_at=timezone.now() - timedelta(days=400), confirmed_on=timezone.localdate())
    member.yearly_figures.create(year=2025, asked_at=timezone.now(), answered_at=timezone.now())
    assert titles(owner) == []


def test_a_members_fees_are_one_payment_that_is_late_as_soon_as_one_of_them_is(client, member, owner):
    fee_factories.fee_settings()
    bill(member, year=2026)
    page = page_of(client, owner)
    assert "Membership fee for 2026 · due by" in page
    fee_factories.payment(bill(member, year=2025, due_in=-2), "450")
    page = page_of(client, owner)
    assert "Pay €750" in page
    assert "Membership fee for 2025 · Membership fee for 2026" in page
    assert '<span class="meta late">The last day to pay was' in page
    assert "due by" not in page


def test_a_fee_does_not_wait_while_there_is_no_page_that_says_how_to_pay(member, owner):
    fee_settings = fee_factories.fee_settings()
    bill(member)
    fee_settings.delete()
    assert titles(owner) == []


def test_a_returned_proposal_is_named_by_its_title_as_text(client, member, owner):
    proposal(member, owner, title="<b>Staklės</b>", returned_at=timezone.now(), note="Kada?")
    assert "&lt;b&gt;Staklės&lt;/b&gt;" in page_of(client, owner)


def test_a_ballot_waits_for_a_voter_who_can_still_vote_and_has_not(founders, applicant, coordinator):
    application = factories.voting(applicant, coordinator, name="Beta")
    cast_vote(application, founders[0].voter, "for")
    assert titles(founders[1].voter) == ["Vote on an application: Beta"]
    assert titles(founders[0].voter) == []
    assert titles(representative(founders[1], "owner")) == []
    new_voter = representative(founders[1], "voter")
    assert titles(new_voter) == []
    factories.past_deadline(application)
    assert titles(founders[1].voter) == []


# Members who need what the person's organisation offers


def test_other_active_members_who_seek_the_most_of_the_offers_come_first_with_the_reason(member):
    Member.objects.update(seeks=["rėmai"])
    factories.member("Abu", seeks=["rėmai", "dažai", "pjovimas"])
    factories.member("Vienas", seeks=["pjovimas"])
    factories.member("Kitas", seeks=["dažai"], offers=["rėmai"])
    factories.member("Sustabdytas", seeks=["rėmai"], status="suspended")
    demand = find_potential_customers([member], limit=2)
    assert [(partner.member.name, partner.shared_tags) for partner in demand.partners] == [
        ("Abu", "pjovimas, rėmai"),
        ("Vienas", "pjovimas"),
    ]
    assert demand.more_url == ""


def test_the_directory_lists_those_who_do_not_fit_into_the_card(client, member):
    factories.member("Beta", seeks=["rėmai"])
    factories.member("Gama", seeks=["pjovimas"])
    factories.member("Delta", seeks=["dažai"])
    demand = find_potential_customers([member], limit=1)
    assert len(demand.partners) == 1
    listed = markup(client.get(demand.more_url))
    assert ["Beta" in listed, "Gama" in listed, "Delta" in listed] == [True, True, False]


def test_only_a_member_that_takes_messages_can_be_written_to(client, owner):
    factories.member("Beta", seeks=["pjovimas"])
    factories.member("Gama", seeks=["pjovimas"], takes_messages=False)
    page = page_of(client, owner)
    assert 'href="/en/members/beta/write/?seeks=pjovimas"' in page
    assert 'href="/en/members/gama/"' in page
    assert "/en/members/gama/write/" not in page


def test_partners_follow_what_waits_and_the_question_about_contacts_comes_last(client, member, owner):
    give_everything_to_do(member, owner)
    factories.member("Beta", seeks=["pjovimas"])
    factories.event()
    factories.call()
    page = page_of(client, owner)
    titles = ["Waiting for you", "Partner searches", "Members who need", "Upcoming events", "May we show you"]
    assert sorted(titles, key=lambda title: page.index(f">{title}")) == titles


# The page for each kind of person


def test_with_nothing_going_on_the_page_has_the_news_and_no_empty_card(client, owner):
    Post.objects.create(slug="zinia", title_lt="Paskelbta žinia", body_lt="Tekstas", status="published")
    Post.objects.create(slug="juodrastis", title_lt="Juodraštis", body_lt="Tekstas")
    page = page_of(client, owner)
    for text in ("member since 2022", "Paskelbta žinia", "Meet the members", "/en/for-members/proposals/new/"):
        assert text in page
    for text in ("Waiting for you", "Members who need", "My proposed posts", "Juodraštis"):
        assert text not in page
    factories.event()
    assert "Paskelbta žinia" not in page_of(client, owner)


def test_a_person_who_may_not_edit_is_led_to_the_public_page_of_the_organisation(client, member, owner, founders):
    assert '<a href="/en/my-organisation/alfa/">My organisation</a>' in page_of(client, owner)
    assert '<a href="/en/members/alfa/">My organisation</a>' in page_of(client, contact_person(member))
    assert '<a href="/en/members/aedilis/">My organisation</a>' in page_of(client, founders[0].voter)


def test_a_person_who_acts_for_several_members_is_told_which_one_each_row_is_about(client, member, owner):
    fee_factories.fee_settings()
    suspended = factories.member("Beta", status="suspended")
    representative(suspended, "owner", owner)
    bill(suspended, "300")
    former = factories.member("Gama")
    representative(former, "owner", owner)
    bill(former, "200")
    set_status(former, "former")
    page = page_of(client, owner)
    assert 'Pay €300</a> <span class="meta"><span translate="no">Beta</span>' in page
    assert '<a href="/en/my-organisation/alfa/" translate="no">Alfa</a>' in page
    assert "The membership is suspended" in page
    assert "Gama" not in page


def test_only_the_persons_own_waiting_proposals_are_counted(client, member, owner):
    proposal(member, owner)
    proposal(member, owner, returned_at=timezone.now(), note="Kada?")
    proposal(member, representative(member, "editor"))
    assert "1 is waiting for review" in page_of(client, owner)


def test_the_list_of_own_proposals_can_be_reached_after_the_last_one_was_published(client, member, owner):
    factories.call(member=member, author=owner, is_from_member=True)
    assert 'href="/en/for-members/proposals/"' in page_of(client, owner)


def test_the_coordinator_is_reached_by_the_clusters_contacts_or_else_by_its_own(client, owner, founders):
    def card():
        return page_of(client, owner).partition("Your coordinator")[2].partition("</section>")[0]

    Identity.objects.update(contact_email="", contact_phone="")
    assert "/en/about/write/" in card()
    Member.objects.filter(is_coordinator=True).update(email="biuras@example.org")
    assert "mailto:biuras@example.org" in card()
    Identity.objects.update(contact_email="klasteris@example.org")
    assert "mailto:klasteris@example.org" in card()
    Member.objects.update(is_coordinator=False)
    assert "mailto:klasteris@example.org" in card()


def test_a_suspended_members_people_see_only_whom_to_ask_and_the_fee_if_they_may(client, member, owner, founders):
    fee_factories.fee_settings()
    give_everything_to_do(member, owner)
    factories.document(factories.event(title_lt="Susirinkimas", members_only=True, admits_guests=False))
    factories.member("Beta", seeks=["rėmai"])
    others = [representative(member, "editor"), contact_person(member)]
    set_status(member, "suspended")
    for user in (owner, *others):
        page = page_of(client, user)
        assert "The membership is suspended" in page
        assert "Your coordinator" in page
        assert ("Pay €600" in page) == (user == owner)
        for text in ("Susirinkimas", "Protokolas", "Beta", "lazerio", "request for access", "proposals/", "documents/"):
            assert text not in page


@pytest.mark.parametrize("path", ["documents/", "proposals/", "proposals/new/"])
def test_a_refusal_tells_a_suspended_members_person_why_and_leads_to_the_start_page(
    client, member, owner, applicant, path
):
    set_status(member, "suspended")
    for user, is_suspended in ((owner, True), (contact_person(member), True), (applicant, False)):
        client.force_login(user)
        response = client.get(PAGE + path)
        assert response.status_code == 403
        assert ("To my start page" in response.text) == is_suspended
        assert ("ask its main representative" in markup(response)) != is_suspended


def test_the_people_of_a_former_member_are_refused(client, member, owner):
    contact = contact_person(member)
    set_status(member, "former")
    for user in (owner, contact):
        client.force_login(user)
        response = client.get(PAGE)
        assert response.status_code == 403
        assert "membership has ended" in response.text
        assert "ask its main representative" not in markup(response)


def test_the_number_of_queries_does_not_grow_with_the_rows(keeping, client, member, owner, founders, coordinator):
    fee_factories.fee_settings()
    Representative.objects.filter(user=founders[0].voter).delete()
    create_voter(founders[0], owner)

    def add_rows(organisation):
        give_everything_to_do(organisation, owner)
        proposal(organisation, owner)
        other = factories.member(seeks=["rėmai"])
        User.objects.filter(pk=representative(other, "owner").pk).update(in_contacts=True)
        event = factories.event(f"renginys-{other.pk}")
        register(event, Respondent(owner.email), ["Ona"], "lt")
        factories.document(event)
        factories.call(f"paieska-{other.pk}", offers=["rėmai"], member=other, is_from_member=True)
        factories.voting(factories.person(), coordinator)

    def count_queries():
        # Otherwise a change would cost one query more if it came within half a second of the previous request.
        generation.latest.expire()
        with CaptureQueriesContext(connection) as queries:
            assert client.get(PAGE).status_code == 200
        return len(queries)

    client.force_login(owner)
    client.get(PAGE)
    add_rows(member)
    uncached = count_queries()
    cached = count_queries()
    assert cached <= 22
    for _number in range(2):
        organisation = factories.member(offers=["rėmai"])
        representative(organisation, "owner", owner)
        add_rows(organisation)
    assert (count_queries(), count_queries()) == (uncached, cached)


def test_the_cached_cards_show_each_person_their_own_marks_and_partners(keeping, client, owner):
    other = representative(factories.member("Beta", offers=["dažai"]), "owner")
    factories.member("Gama", seeks=["rėmai"])
    factories.call(offers=["rėmai"])
    register(factories.event(), Respondent(owner.email), ["Ona"], "lt")
    texts = ["Registered: Ona", "You offer: rėmai", "Gama"]
    for user, shown in ((owner, texts), (other, [])):
        page = page_of(client, user)
        assert [text for text in texts if text in page] == shown
