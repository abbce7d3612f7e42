"""Tests of a request to erase personal data, from the user's click to the coordinator's decision."""

from datetime import date

import pytest
from django.db import IntegrityError, transaction
from django.urls import reverse
from django.utils import timezone

from cluster_portal.base.dates import day_in_words
from cluster_portal.desk.models import Note
from cluster_portal.mail.models import OutgoingMail
from members.models import ErasureRequest, Member, Representative, User
from members.privacy import erasure
from members.privacy.erasure import add_one_month
from tests.support import factories
from tests.support.clients import log_in
from tests.support.forms import filled_in

ASK = "/paskyra/mano-duomenys/istrinti/"


def erasing(person):
    return reverse("admin:members_user_anonymise", args=[person.pk])


def outcomes():
    return list(ErasureRequest.objects.order_by("pk").values_list("outcome", flat=True))


def test_a_person_asks_once_and_may_take_it_back(client, applicant):
    log_in(client, applicant)
    assert "atšaukti negalima" in client.get(ASK).content.decode()
    assert ErasureRequest.objects.count() == 0
    for _press in range(2):
        client.post(ASK)
    assert outcomes() == [""]
    assert OutgoingMail.objects.filter(to=applicant.email, subject__contains="ištrinti duomenis").count() == 1
    assert "Atšaukti prašymą" in client.get(reverse("my-details")).content.decode()
    for _press in range(2):
        client.post(ASK, {"take_back": ""})
    assert outcomes() == ["taken_back"]
    client.post(ASK)
    assert outcomes() == ["taken_back", ""]


def test_only_the_desk_sees_the_notes_that_hold_the_address_and_they_stay(client, desk, coordinator, applicant):
    def write_note(record):
        return Note.objects.create(record=record, text=f"Vadovė: {applicant.email.upper()}", author=coordinator)

    write_note(applicant)
    on_member = write_note(factories.member("Alfa"))
    on_application = write_note(factories.submitted(factories.person(), name="Slapta"))
    assert set(desk.get(erasing(applicant)).context["step"].notes) == {on_member, on_application}

    User.objects.filter(pk=coordinator.pk).update(desk_areas=["members"])
    page = desk.get(erasing(applicant))
    assert reverse("admin:desk_note_change", args=[on_member.pk]) in page.text
    assert "Slapta" not in page.text
    assert "dirbantys kolegos: 1" in page.text
    log_in(client, applicant)
    assert "Alfa" not in client.get(ASK).text

    erasure.anonymise(applicant)
    assert set(Note.objects.all()) == {on_member, on_application}


def test_the_desk_shows_who_asks_and_until_when(client, coordinator, applicant):
    log_in(client, applicant)
    client.post(ASK)
    due = add_one_month(timezone.localdate())
    log_in(client, coordinator)
    start = client.get(reverse("admin:index")).content.decode()
    assert f"Ištrinti asmens duomenis: {applicant.email}" in start
    assert f"iki {day_in_words(due)}" in start
    assert erasing(applicant) in start
    assert "BDAR 12 straipsnio 3 dalis" in client.get(erasing(applicant)).content.decode()


def test_what_is_in_the_way_is_said_to_both(client, coordinator, applicant):
    factories.submitted(applicant)
    log_in(client, applicant)
    obstacle = "pirma jis turi būti išnagrinėtas"
    assert obstacle in client.get(ASK).content.decode()
    client.post(ASK)
    log_in(client, coordinator)
    assert obstacle in client.get(erasing(applicant)).content.decode()


def said_of_roles(client, coordinator, person) -> list[list[str]]:
    """Return what the requester's page and the coordinator's page say about roles and obstacles to erasure."""
    found = []
    for reader, page in ((person, ASK), (coordinator, erasing(person))):
        log_in(client, reader)
        context = client.get(page).context
        effects = context["preview"].lines if context.get("preview") else context.get("effects", [])
        sentences = [*effects, *context["obstacles"]]
        found.append([words for words in map(str, sentences) if "„" in words])
    return found


def test_an_editors_role_ends_with_the_erasure_and_the_main_representatives_hear_of_it(client, coordinator):
    alfa = factories.member("Alfa")
    owner = factories.person("ona@example.org")
    editor = factories.person("petras@example.org", first_name="Petras", last_name="Petraitis")
    Representative.objects.create(member=alfa, user=owner, role="owner")
    Representative.objects.create(member=alfa, user=editor, role="editor")
    ends = (
        "Paskyros savininkas nebeatstovauja organizacijai „Alfa“: apie tai el. paštu pranešama jos pagrindiniams"
        " atstovams."
    )
    assert said_of_roles(client, coordinator, editor) == [[ends], [ends]]
    client.post(erasing(editor))
    editor.refresh_from_db()
    assert editor.is_erased
    assert [role.user for role in alfa.representatives.all()] == [owner]
    notice = OutgoingMail.objects.get(to="ona@example.org").text
    assert "[asmens duomenys ištrinti]: nebeturi prieigos\n> Pakeitė coordinator@example.org." in notice
    assert not OutgoingMail.objects.filter(to="petras@example.org").exists()


def test_only_a_members_last_main_representative_stays_until_there_is_another(client, coordinator):
    alfa = factories.member("Alfa")
    owner = factories.person("ona@example.org")
    Representative.objects.create(member=alfa, user=owner, role="owner")
    needed = "„Alfa“ kito pagrindinio atstovo neturi: pirma juo turi tapti kitas asmuo."
    assert [words[-1] for words in said_of_roles(client, coordinator, owner)] == [needed, needed]
    client.post(erasing(owner))
    assert User.objects.get(pk=owner.pk).email == "ona@example.org"
    Member.objects.filter(pk=alfa.pk).update(status="former")
    assert said_of_roles(client, coordinator, owner) == [[], []]
    Member.objects.filter(pk=alfa.pk).update(status="active")
    Representative.objects.create(member=alfa, user=factories.person(), role="owner")
    client.post(erasing(owner))
    assert User.objects.get(pk=owner.pk).is_erased


def test_the_founders_hear_of_a_voter_whose_data_are_erased(client, coordinator, founders):
    voter = founders[0].voter
    assert (
        said_of_roles(client, coordinator, voter)
        == [
            [
                "Paskyros savininkas nebebalsuoja steigėjo „Aedilis“ vardu: apie tai el. paštu pranešama steigėjams.",
                "Po to steigėjo „Aedilis“ vardu niekas negalės balsuoti, kol nebus paskirtas kitas balsuotojas.",
            ]
        ]
        * 2
    )
    client.post(erasing(voter))
    notices = OutgoingMail.objects.filter(key__contains=":voters_changed:")
    others = notices.exclude(to__endswith="anonymised.invalid")
    assert {mail.to for mail in others} == {founder.voter.email for founder in founders[1:]}
    assert all("Nebebalsuoja: [asmens duomenys ištrinti]." in mail.text for mail in others)


def test_erasing_ends_the_request_and_its_last_email_is_forgotten(client, coordinator, applicant):
    log_in(client, applicant)
    client.post(ASK)
    log_in(client, coordinator)
    client.post(erasing(applicant))
    assert outcomes() == ["erased"]
    last = OutgoingMail.objects.get(to=applicant.email)
    assert last.subject == "Jūsų duomenys ištrinti"
    erasure.anonymise_sent_erasure_emails()  # The last email is still queued, so it must not be erased yet.
    last.refresh_from_db()
    assert (last.to, last.status) == (applicant.email, "queued")
    OutgoingMail.objects.filter(pk=last.pk).update(status="sent", sent_at=timezone.now())
    erasure.anonymise_sent_erasure_emails()
    last.refresh_from_db()
    assert (last.to, last.status, last.content) == (User.objects.get(pk=applicant.pk).email, "sent", None)


def test_nobody_is_told_who_did_not_ask(client, coordinator, applicant):
    log_in(client, coordinator)
    client.post(erasing(applicant))
    assert not OutgoingMail.objects.filter(to=applicant.email).exists()


def test_the_database_keeps_one_open_request_a_person(applicant):
    ErasureRequest.objects.create(user=applicant, due_on=date(2027, 1, 31))
    with pytest.raises(IntegrityError, match="one_open_erasure_request"), transaction.atomic():
        ErasureRequest.objects.create(user=applicant, due_on=date(2027, 1, 31))


@pytest.mark.parametrize(
    ("asked", "due"),
    [
        (date(2027, 1, 31), date(2027, 2, 28)),
        (date(2028, 1, 30), date(2028, 2, 29)),
        (date(2026, 12, 22), date(2027, 1, 22)),
        (date(2027, 3, 31), date(2027, 4, 30)),
    ],
)
def test_a_month_ends_on_the_same_day_or_the_last(asked, due):
    assert add_one_month(asked) == due


def test_who_takes_it_back_while_the_coordinators_page_is_open_is_not_erased(client, coordinator, applicant):
    log_in(client, applicant)
    client.post(ASK)
    draft = factories.application(applicant)
    log_in(client, coordinator)
    opened = filled_in(client.get(erasing(applicant)))
    log_in(client, applicant)
    client.post(ASK, {"take_back": ""})
    log_in(client, coordinator)
    refused = client.post(erasing(applicant), opened)
    assert "asmuo savo prašymą atšaukė. Duomenys neištrinti." in refused.content.decode()
    assert (User.objects.get(pk=applicant.pk).email, draft.applicant.applications.count()) == (applicant.email, 1)
    # The coordinator can erase the person without a request.
    assert client.post(erasing(applicant), filled_in(refused)).status_code == 302
    assert User.objects.get(pk=applicant.pk).is_erased
    again = client.post(erasing(applicant), opened, follow=True)
    assert "jau ištrinti" in again.content.decode()
