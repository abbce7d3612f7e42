"""Tests of concurrent actions on a prospect, each on a separate database connection."""

from datetime import timedelta

import pytest
from django.utils import timezone

from applications.models import Application, Prospect
from applications.prospects.privacy import RULE, erase_address
from applications.workflow import admission, joining
from cluster_portal.desk.models import Note
from cluster_portal.desk.navigation import Subject
from members.desk.merging import merge_members
from members.privacy.erasure import anonymise
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.forms import filled_in
from tests.support.processes import after

pytestmark = pytest.mark.django_db(transaction=True)


def page_of(record) -> str:
    return Subject(type(record), record.pk).url


@pytest.fixture
def card():
    return factories.prospect(email="mantas@stakles.lt")


@pytest.fixture
def note_saver(coordinator):
    def prepare(record):
        client = browser_of(coordinator)
        typed = {**filled_in(client.get(page_of(record)), "about"), "kind": "call", "text": "Vėlyva pastaba"}
        return lambda: client.post("/admin/desk/note/add/", typed)

    return prepare


def test_a_note_waits_for_the_deletion_of_its_prospect_and_is_refused(desk, card, note_saver):
    refused = after(lambda: desk.post(f"{page_of(card)}delete/", {"post": "yes"}), note_saver(card))
    assert "Susijęs įrašas pašalintas." in refused.text
    assert "Vėlyva pastaba" in refused.text


@pytest.mark.parametrize("is_on_card", [True, False])
@pytest.mark.parametrize("is_note_first", [True, False])
def test_a_note_is_moved_by_the_admission_or_refused(
    card, applicant, coordinator, founders, note_saver, is_on_card, is_note_first
):
    application = factories.approved(applicant, coordinator, founders, contact_email=card.email)
    save = note_saver(card if is_on_card else application)
    if is_note_first:
        member = after(save, lambda: admission.admit(application, coordinator)).member
        assert Note.objects.get().record == member
    else:
        assert "Organizacija tapo nare" in after(lambda: admission.admit(application, coordinator), save).text
        assert not Note.objects.exists()


@pytest.mark.parametrize("has_account", [True, False])
def test_an_erasure_takes_a_note_of_the_same_moment_with_it(card, note_saver, has_account):
    if has_account:
        person = factories.person(email=card.email)
        after(note_saver(card), lambda: anonymise(person))
    else:
        after(note_saver(card), lambda: erase_address(card.email))
    assert not Note.objects.exists()


def test_a_note_of_the_same_moment_keeps_an_old_prospect(card, note_saver):
    year = timedelta(days=RULE.days)
    Prospect.objects.update(updated_at=timezone.now() - 2 * year)
    assert after(note_saver(card), lambda: RULE.erase(year)) == 0
    assert Note.objects.get().record == card


def test_of_two_cards_that_get_one_address_the_second_is_told(coordinator):
    def saver(name: str):
        client = browser_of(coordinator)
        address = f"{page_of(factories.prospect(name))}change/"
        typed = {**filled_in(client.get(address)), "email": "ona@alfa.lt"}
        return lambda: client.post(address, typed)

    assert "Jau yra tarp galimų narių: Alfa" in after(saver("Alfa"), saver("Beta")).text


def test_no_note_moves_to_a_member_that_is_being_merged_away(desk, card, coordinator):
    card.notes.create(text="Domisi stendu.", author=coordinator)
    member = factories.member(card.name)
    kept = factories.member("Kita")
    address = f"{page_of(card)}move/?member={member.pk}"
    refused = after(lambda: merge_members(kept, member, {}, coordinator), lambda: desk.post(address))
    assert refused.context["obstacles"]
    assert Note.objects.get().record == card


@pytest.mark.parametrize("is_note_first", [True, False])
def test_a_note_is_moved_by_a_merge_or_refused(coordinator, note_saver, is_note_first):
    member = factories.member("Alfa")
    kept = factories.member("Kita")
    if is_note_first:
        after(note_saver(member), lambda: merge_members(kept, member, {}, coordinator))
        assert Note.objects.get().record == kept
    else:
        after(lambda: merge_members(kept, member, {}, coordinator), note_saver(member))
        assert not Note.objects.exists()


@pytest.mark.parametrize("step", ["move", "link"])
def test_a_step_of_a_card_waits_for_an_erasure_without_a_deadlock(desk, applicant, step):
    card = factories.prospect(email=applicant.email)
    joining.withdraw(factories.submitted(applicant), applicant)
    address = f"{page_of(card)}{step}/?member={factories.member(card.name).pk}"
    typed = filled_in(desk.get(address))
    answer = after(
        lambda: list(Application.objects.select_for_update()),
        lambda: desk.post(address, typed),
        then=lambda: anonymise(applicant),
    )
    assert answer.status_code == 404
