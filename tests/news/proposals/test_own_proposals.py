"""Tests of an author's list of proposals, and of correcting and withdrawing one."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from members.models import Representative
from news.models import Proposal
from tests.support import factories
from tests.support.markup import markup
from tests.support.news.proposals.factories import proposal
from tests.support.news.proposals.proposing import LIST, NEW, edit_url, editor_of, form_data

pytestmark = pytest.mark.django_db
NOTE = "Nurodykite kiekį."


@pytest.fixture
def member():
    return factories.member()


def give_back(waiting):
    Proposal.objects.filter(pk=waiting.pk).update(returned_at=timezone.now(), note=NOTE)


def test_the_list_has_the_authors_own_proposals_and_posts_and_links_only_to_published_ones(signed_in, member, author):
    proposal(member, author, title="Laukiantis")
    give_back(proposal(member, author, title="Grąžintas"))
    draft = factories.call("juodrastis", title_lt="Priimtas", member=member, author=author, status="draft")
    published = factories.call("paskelbtas", member=member, author=author, members_only=True)
    colleague = editor_of(member)
    former_member = factories.member()
    for owner, person in ((member, colleague), (former_member, author)):
        proposal(owner, person, title="Svetimas")
        factories.call(f"svetimas-{owner.pk}", title_lt="Svetimas", member=owner, author=person)

    page = markup(signed_in.get(LIST))
    for words in ("Laukiantis", "Grąžintas", NOTE, "Priimtas", published.get_absolute_url()):
        assert words in page
    assert draft.get_absolute_url() not in page
    assert "Svetimas" not in page


def test_a_published_search_shows_its_kind_its_end_and_how_many_answers_the_author_may_read(signed_in, member, author):
    call = factories.call(member=member, author=author, is_closed_early=True)
    for fields in ({"is_for_author": True}, {"is_for_author": True, "is_withdrawn": True}, {}):
        call.answers.create(member=factories.member(), **fields)
    page = markup(signed_in.get(LIST))
    for words in ("Partnerių paieška ·", "1 atsakymas", "Partnerių paieška baigėsi"):
        assert words in page


def test_a_search_without_answers_says_so_and_names_its_date(signed_in, member, author):
    factories.call(member=member, author=author)
    page = markup(signed_in.get(LIST))
    assert "Atsakymų dar nėra" in page
    assert "· paskelbta " in page


def test_the_list_takes_as_many_queries_for_many_rows_as_for_one(signed_in, member, author):
    Representative.objects.create(member=factories.member(), user=author, role="editor")
    assert "Pasiūlytų įrašų neturite" in markup(signed_in.get(LIST))
    counts = []
    for number in range(3):
        proposal(member, author)
        give_back(proposal(member, author))
        factories.call(f"juodrastis-{number}", member=member, author=author, status="draft")
        factories.event(f"renginys-{number}", member=member, author=author)
        factories.call(f"paieska-{number}", member=member, author=author)
        with CaptureQueriesContext(connection) as queries:
            signed_in.get(LIST)
        counts.append(len(queries))
    assert counts[0] == counts[-1]


def test_a_corrected_proposal_waits_again_and_the_unsent_email_about_its_return_is_recalled(signed_in, member, author):
    long_ago = timezone.now() - timedelta(days=9)
    returned = proposal(member, author, "call", offers=["dažymas"], language="en", sent_at=long_ago)
    give_back(returned)
    mail = OutgoingMail.objects.create(to=author.email, key="a", topic=returned.topic, due_at=timezone.now())
    page = signed_in.get(edit_url(returned))
    assert NOTE in markup(page)
    assert signed_in.post(edit_url(returned), form_data(page, kind="news", title="Pataisyta")).url == LIST
    stored = Proposal.objects.waiting().get()
    assert (stored.title, stored.note, stored.language) == ("Pataisyta", NOTE, "en")
    assert (stored.answer_by, stored.offers) == (None, [])
    assert stored.sent_at > long_ago
    assert OutgoingMail.objects.get(pk=mail.pk).recalled


def test_a_double_press_on_a_correction_is_no_conflict(signed_in, member, author):
    returned = proposal(member, author, "event")
    give_back(returned)
    sent = form_data(signed_in.get(edit_url(returned)), kind="call", title="Pataisyta", offers="dažymas")
    assert [signed_in.post(edit_url(returned), sent).status_code for _ in range(2)] == [302, 302]


def test_a_correction_from_another_tab_is_not_overwritten_without_a_word(signed_in, member, author):
    url = edit_url(proposal(member, author))
    page = signed_in.get(url)
    signed_in.post(url, form_data(page, title="Pirmas"))
    refused = signed_in.post(url, form_data(page, title="Antras"))
    assert "„Pirmas“" in markup(refused)
    signed_in.post(url, form_data(refused))
    assert Proposal.objects.get().title == "Antras"


def test_a_proposal_that_was_returned_during_the_editing_shows_the_note_before_it_is_sent(signed_in, member, author):
    waiting = proposal(member, author)
    page = signed_in.get(edit_url(waiting))
    give_back(waiting)
    refused = signed_in.post(edit_url(waiting), form_data(page, title="Pataisyta"))
    assert "koordinatorius šį įrašą grąžino" in markup(refused)
    assert NOTE in markup(refused)
    assert not Proposal.objects.waiting().exists()
    signed_in.post(edit_url(waiting), form_data(refused))
    assert Proposal.objects.waiting().get().title == "Pataisyta"


def test_a_proposal_that_was_accepted_during_the_editing_keeps_the_text_for_a_new_one(signed_in, member, author):
    url = edit_url(proposal(member, author))
    page = signed_in.get(url)
    Proposal.objects.all().delete()
    refused = signed_in.post(url, form_data(page, title="Pataisyta"))
    assert "buvo priimtas arba atsiimtas" in markup(refused)
    assert f'action="{NEW}"' in markup(refused)
    assert not Proposal.objects.exists()
    signed_in.post(NEW, form_data(refused))
    assert Proposal.objects.get().title == "Pataisyta"


def test_withdrawing_asks_first_and_a_second_press_does_no_harm(signed_in, member, author):
    waiting = proposal(member, author)
    url = f"{edit_url(waiting)}atsiimti/"
    assert waiting.title in markup(signed_in.get(url))
    assert Proposal.objects.exists()
    assert [signed_in.post(url).url for _ in range(2)] == [LIST, LIST]
    assert not Proposal.objects.exists()


def test_a_colleagues_proposal_is_treated_like_one_that_is_gone(signed_in, member):
    theirs = proposal(member, editor_of(member), title="Svetimas")
    withdraw_url = f"{edit_url(theirs)}atsiimti/"
    for page in (
        signed_in.get(edit_url(theirs), follow=True),
        signed_in.get(withdraw_url, follow=True),
        signed_in.post(withdraw_url, follow=True),
        signed_in.post(edit_url(theirs), {"kind": "news", "title": "Mano", "body": "Tekstas"}),
    ):
        assert "priimtas arba atsiimtas" in markup(page)
        assert "Svetimas" not in markup(page)
    assert Proposal.objects.get().title == "Svetimas"
