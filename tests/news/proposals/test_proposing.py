"""Tests of the form on which a member's person proposes a post, and of the limit on waiting proposals."""

import pytest
from django.utils import timezone

from members.models import Member, Representative
from news import text
from news.models import Proposal
from news.models.proposal import BODY_LENGTH, WAITING_MAX
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.clock import in_days
from tests.support.markup import markup
from tests.support.news.proposals.factories import proposal
from tests.support.news.proposals.proposing import LIST, NEW, NEWS, edit_url, editor_of, form_data
from tests.support.processes import after

pytestmark = pytest.mark.django_db
AT_LIMIT = "Metalas: koordinatoriaus sprendimo jau laukia 5 pasiūlyti įrašai."
STORED_PICTURE = "/media/news/0123456789abcdef-10x10.webp"


@pytest.fixture
def member():
    return factories.member("Metalas")


def fill_to(count, member):
    colleague = editor_of(member)
    return [proposal(member, colleague) for _ in range(count)]


def test_a_partner_search_needs_only_its_kind_a_title_and_a_text(signed_in, member, author):
    page = signed_in.get(NEW)
    assert page.context["form"]["member"].is_hidden
    sent = signed_in.post(NEW, form_data(page, kind="call", title="Ieškome dažytojo", body="Miltelinis dažymas."))
    assert sent.url == LIST
    stored = Proposal.objects.waiting().get()
    assert (stored.member, stored.author, stored.kind, stored.language) == (member, author, "call", "lt")
    assert stored.answer_by == page.context["form"]["answer_by"].initial > in_days(14)
    assert not stored.members_only


def test_the_language_is_that_of_the_page_and_the_editors_text_renders_as_a_post(signed_in):
    html = "<p><strong>Steel</strong> 2*3*4</p>"
    signed_in.post("/en/for-members/proposals/new/", {**NEWS, "body_html": html, "members_only": "on"})
    stored = Proposal.objects.get()
    assert (stored.language, stored.members_only, text.markdown_to_html(stored.body)) == ("en", True, html)


@pytest.mark.parametrize(
    ("kind", "kept"),
    [("news", set()), ("event", {"starts_at", "ends_at", "venue", "places"}), ("call", {"answer_by", "offers"})],
)
def test_only_the_fields_of_the_chosen_kind_are_stored(signed_in, kind, kept):
    fields = {
        "starts_at": f"{in_days(5)}T10:00",
        "ends_at": f"{in_days(5)}T12:00",
        "venue": "Kaunas",
        "places": 15,
        "answer_by": in_days(5),
        "offers": "dažymas, suvirinimas",
    }
    signed_in.post(NEW, {**NEWS, **fields, "kind": kind})
    stored = Proposal.objects.get()
    assert {name for name in fields if getattr(stored, name)} == kept


def test_mistakes_in_the_fields_of_other_kinds_are_ignored(signed_in):
    sent = signed_in.post(
        NEW, {**NEWS, "starts_at": "rytoj", "venue": "a" * 201, "answer_by": "x", "offers": "a" * 500}
    )
    assert sent.url == LIST


def test_each_mistake_is_named_at_its_field_and_nothing_is_stored(signed_in):
    event = {"kind": "event", "starts_at": f"{in_days(5)}T10:00", "ends_at": f"{in_days(5)}T12:00", "venue": "Kaunas"}
    cases = [
        ({"kind": "", "title": "", "body": ""}, {"kind", "title", "body"}),
        ({"body": "a" * (BODY_LENGTH + 1)}, {"body"}),
        ({"kind": "event"}, {"starts_at", "ends_at", "venue"}),
        ({**event, "starts_at": "rytoj"}, {"starts_at"}),
        ({**event, "starts_at": f"{in_days(-2)}T10:00"}, {"starts_at"}),
        ({**event, "ends_at": f"{in_days(5)}T09:00"}, {"ends_at"}),
        ({**event, "ends_at": "9999-12-31T23:59"}, {"ends_at"}),
        ({**event, "places": 0}, {"places"}),
        ({"kind": "call"}, {"answer_by"}),
        ({"kind": "call", "answer_by": in_days(-2)}, {"answer_by"}),
        ({"kind": "call", "answer_by": "9999-12-31"}, {"answer_by"}),
    ]
    for typed, faulty in cases:
        errors = signed_in.post(NEW, NEWS | typed).context["form"].errors
        assert {name: len(messages) for name, messages in errors.items()} == dict.fromkeys(faulty, 1), typed
    assert not Proposal.objects.exists()


@pytest.mark.parametrize(
    "typed",
    [
        {"body": "![Kita](https://example.org/a.png)"},
        {"body": f"<!-- {STORED_PICTURE} -->"},
        {"body": f'<a href="{STORED_PICTURE.replace("/", "&#47;")}">čia</a>'},
        {"body": STORED_PICTURE.replace("news/", "news/<span></span>")},
        {"body_html": f'<p><img src="{STORED_PICTURE}" alt="Kita"></p>'},
        {"body": "<!-- " + STORED_PICTURE.replace("news/", "news/\u200b") + " -->"},
        {"picture_description": STORED_PICTURE},
    ],
)
def test_no_text_can_show_a_picture_or_name_a_stored_one(signed_in, typed):
    assert "Čia negalima dėti" in markup(signed_in.post(NEW, NEWS | typed))
    assert not Proposal.objects.exists()


@pytest.mark.parametrize(
    "body", ["Labas <rp>slapta</rp>", "<details>slapta</details>", '[Kainos](https://example.org "slapta")']
)
def test_no_text_can_have_words_that_the_review_page_would_hide(signed_in, body):
    assert signed_in.post(NEW, NEWS | {"body": body}).context["form"].has_error("body", "hidden")


def test_a_text_that_is_typed_without_the_editor_may_use_markdown(signed_in):
    body = "## Kainos\n\n| a | b |\n| - | - |\n| 1 < 2 | **3** |\n\n> [Čia](https://example.org) <b>ir</b> <vardas>"
    assert signed_in.post(NEW, NEWS | {"body": body}).url == LIST


def test_a_person_of_several_members_must_choose_one_of_their_own(signed_in, author):
    second = factories.member()
    Representative.objects.create(member=second, user=author, role="editor")
    for choice in ({}, {"member": factories.member().pk}):
        assert signed_in.post(NEW, NEWS | choice).context["form"].errors == {"member": ["Pasirinkite organizaciją."]}
    signed_in.post(NEW, {**NEWS, "member": second.pk})
    assert Proposal.objects.get().member == second


def test_a_text_for_a_member_that_the_author_has_left_is_not_sent_for_their_other_member(signed_in):
    form = signed_in.post(NEW, {**NEWS, "member": factories.member().pk}).context["form"]
    assert list(form.errors) == ["member"]
    assert not form["member"].is_hidden


def test_a_contact_person_without_a_role_can_propose_and_gets_suggestions():
    factories.member(contact_email="ona@example.org")
    signed_in = browser_of(factories.person("ona@example.org"))
    suggestions = signed_in.get(NEW).context["form"].fields["offers"].widget.attrs["data-tags"]
    assert signed_in.get(suggestions).status_code == 200
    assert signed_in.post(NEW, NEWS).url == LIST


def test_a_double_press_makes_one_proposal_even_if_it_is_the_last_that_may_wait(signed_in, member, author):
    fill_to(WAITING_MAX - 1, member)
    assert [signed_in.post(NEW, NEWS).url for _ in range(2)] == [LIST, LIST]
    assert Proposal.objects.filter(author=author).count() == 1


def test_the_same_text_with_another_date_is_another_proposal(signed_in):
    for days in (5, 6):
        signed_in.post(NEW, {**NEWS, "kind": "call", "answer_by": in_days(days)})
    assert Proposal.objects.count() == 2


def test_the_limit_is_told_before_typing_and_a_later_refusal_keeps_the_text(signed_in, member, author):
    waiting = fill_to(WAITING_MAX, member)
    page = markup(signed_in.get(NEW))
    assert AT_LIMIT in page
    assert 'name="title"' not in page
    own_list = markup(signed_in.get(LIST))
    assert (AT_LIMIT in own_list, NEW in own_list) == (True, False)
    refused = signed_in.post(NEW, NEWS)
    assert AT_LIMIT in markup(refused)
    assert not Proposal.objects.filter(author=author).exists()

    Proposal.objects.filter(pk=waiting[0].pk).update(returned_at=timezone.now(), note="Per trumpa.")
    assert AT_LIMIT not in markup(signed_in.get(NEW))
    signed_in.post(NEW, form_data(refused))
    assert Proposal.objects.filter(author=author).get().body == NEWS["body"]


def test_one_members_limit_leaves_the_form_open_for_the_authors_other_member(signed_in, member, author):
    Representative.objects.create(member=factories.member(), user=author, role="editor")
    fill_to(WAITING_MAX, member)
    page = markup(signed_in.get(NEW))
    assert AT_LIMIT in page
    assert 'name="title"' in page
    assert NEW in markup(signed_in.get(LIST))


def test_at_the_limit_a_waiting_proposal_can_be_corrected_but_a_returned_one_cannot_be_sent(signed_in, member, author):
    fill_to(WAITING_MAX - 1, member)
    waiting = proposal(member, author)
    returned = proposal(member, author, returned_at=timezone.now(), note="Per trumpa.")
    assert signed_in.post(edit_url(waiting), NEWS).url == LIST
    assert AT_LIMIT in markup(signed_in.get(edit_url(returned)))
    assert AT_LIMIT in markup(signed_in.post(edit_url(returned), NEWS))
    assert Proposal.objects.returned().get() == returned


@pytest.mark.django_db(transaction=True)
def test_of_two_colleagues_who_send_at_once_only_one_takes_the_last_place(signed_in, member):
    fill_to(WAITING_MAX - 1, member)
    colleague = browser_of(editor_of(member))
    second = after(lambda: signed_in.post(NEW, NEWS), lambda: colleague.post(NEW, NEWS))
    assert AT_LIMIT in markup(second)
    assert Proposal.objects.count() == WAITING_MAX


@pytest.mark.django_db(transaction=True)
def test_an_author_whose_member_is_suspended_while_sending_gets_the_text_to_copy(signed_in, member):
    def suspend():
        Member.objects.filter(pk=member.pk).update(status=Member.Status.SUSPENDED)

    refused = after(suspend, lambda: signed_in.post(NEW, {**NEWS, "body_html": "<p>Dažome <em>plieną</em>.</p>"}))
    assert refused.status_code == 403
    assert "Dažome plieną." in markup(refused)
    assert not Proposal.objects.exists()


def test_the_text_survives_an_expired_session_and_is_sent_only_by_another_press(client, author):
    client.post(NEW, {**NEWS, "body_html": "<p>Dažome plieną.</p>", "person": author.pk})
    client.force_login(author)
    page = client.get(NEW)
    assert not Proposal.objects.exists()
    client.post(NEW, form_data(page))
    assert Proposal.objects.get().body == "Dažome plieną."
