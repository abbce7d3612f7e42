"""Browser test of a new coordinator doing a month's work in Lithuanian, only by clicking from the start page."""

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from applications.models import Application, Status
from members.models import Member, Representative
from news.models import Post
from tests.journeys.hand import Hand
from tests.journeys.pictures import PHOTOGRAPH
from tests.support import factories
from tests.support.processes import eventually

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
REGISTER = "Pavadinimas;Įmonės kodas;Savivaldybė;El. paštas\r\n" + "".join(
    f"UAB „Žąsis {number}“;{factories.company_code(5000 + number)};Šiaulių miestas;{number}@example.org\r\n"
    for number in range(200)
)


def test_a_months_work_from_the_start_page(person, inbox, founders, coordinator, live_server, settings):
    settings.SITE_URL = live_server.url
    spam = factories.submitted(factories.person("brukalas@example.org"), name="Pelningi kreditai")
    on_vote = factories.voting(factories.person(), coordinator, name="Gintaro robotika")
    approved = factories.approved(factories.person(), coordinator, founders, name="Žaliosios dangos")
    plain = factories.member("Be logotipo")
    Representative.objects.create(member=plain, user=factories.person("savininke@example.org"), role="owner")
    Member.objects.exclude(pk=plain.pk).update(logo="logos/a.png")
    inbox_before = len(eventually(lambda: inbox.to("brukalas@example.org")))

    desk = person(coordinator.email)
    refused = []  # This collects CSP violations and script errors.
    desk.on("console", lambda message: refused.append(message.text) if message.type == "error" else None)
    desk.on("pageerror", lambda error: refused.append(str(error)))
    hand = Hand(desk)

    hand.begin()  # Close a spam application.
    hand.open("Pelningi kreditai")
    hand.press("link", "Baigti be sprendimo")
    hand.press("radio", "brukalas")
    hand.press("button", "Baigti nagrinėti")
    hand.said("Prašymo nagrinėjimas baigtas.")

    hand.begin()  # Record the votes of a meeting.
    hand.open("Gintaro robotika")
    hand.press("link", "Įrašyti posėdyje ar raštu atiduotus balsus")
    desk.get_by_label("Rašto ar posėdžio data").fill(timezone.localdate().isoformat())
    desk.get_by_label("Dokumento rekvizitai").fill("Posėdžio protokolas Nr. 7")
    for founder in founders[:4]:
        hand.press("radio", f"{founder.name}: už")
    hand.press("button", "Įrašyti balsus")
    hand.said("Balsai įrašyti")

    hand.begin()  # Admit an organisation.
    desk.get_by_role("link", name="Priimti…").click()
    hand.press("button", "Priimti nariu")
    hand.said("Priimta: nario puslapis ir naujiena paskelbti")

    hand.begin()  # Publish a post with a picture.
    hand.press("link", "Rašyti naujieną")
    desk.locator("[name=title_lt]").fill("Nariai parodoje")
    desk.locator("#id_body_lt_editor").fill("Susitikime Kaune.")
    with desk.expect_file_chooser() as chooser:  # Choosing a file is not counted.
        desk.get_by_role("button", name="Paveikslėlis").click()
    chooser.value.set_files(PHOTOGRAPH)
    description = desk.get_by_role("dialog").get_by_role("textbox")
    description.fill("Nariai prie stendo")
    description.press("Enter")
    expect(desk.get_by_role("img", name="Nariai prie stendo")).to_be_visible()
    hand.press("button", "Paskelbti…")
    hand.press("button", "Paskelbti dabar")
    hand.said("Paskelbta: „Nariai parodoje“.")
    assert hand.presses == 3

    hand.begin()  # Write to all members.
    hand.press("link", "Rašyti nariams")
    desk.locator("[name=subject_lt]").fill("Susitikimas")
    desk.locator("#id_text_lt_editor").fill("Kviečiame į susitikimą.")
    hand.press("button", "Toliau: peržiūrėti prieš siunčiant")
    hand.press("button", "Išsiųsti (gavėjų: 7)")
    hand.said("Siunčiami 7 laiškai.")
    assert hand.presses == 3

    hand.begin()  # Write to the owners of all members without a logo.
    hand.press("link", "Nariai")
    desk.locator("summary", has_text="Ko trūksta").click()
    hand.press("link", "Logotipo")
    hand.press("button", "Rašyti šiems nariams")
    desk.locator("[name=subject_lt]").fill("Jūsų logotipas")
    desk.locator("#id_text_lt_editor").fill("Įkelkite logotipą.")
    hand.press("button", "Toliau: peržiūrėti prieš siunčiant")
    hand.press("button", "Išsiųsti (gavėjų: 2)")  # The newly admitted organisation has no logo either.
    hand.said("Siunčiami 2 laiškai.")

    hand.begin()  # Import a register of 200 rows.
    hand.press("link", "Nariai")
    hand.press("link", "Importuoti narius")
    file = {"name": "registras.csv", "mimeType": "text/csv", "buffer": REGISTER.encode("cp1257")}
    desk.set_input_files("[name=file]", file)
    hand.press("button", "Tikrinti failą")
    hand.press("button", "Importuoti 200 narių")
    expect(desk.get_by_role("heading", name="Nariai importuoti")).to_be_visible()
    before = hand.presses  # Invite the imported members' contact people.
    hand.press("link", "Pakviesti kontaktinius asmenis")
    hand.press("button", "Siųsti kvietimus")
    hand.said("Siunčiama 200 kvietimų.")
    assert hand.presses == before + 2

    hand.begin()  # Add a member that the general meeting has admitted.
    hand.press("link", "Nariai")
    hand.press("link", "Įvesti narį")
    desk.get_by_label("Pavadinimas").fill("Vėjo malūnas")
    desk.get_by_label("Kontaktinis el. paštas").fill("malunas@example.org")
    desk.get_by_label("Sprendimas, kuriuo priimtas").fill("Visuotinio susirinkimo protokolas Nr. 3")
    desk.get_by_label("Sprendimo diena").fill(timezone.localdate().isoformat())
    hand.press("button", "Įvesti narį")
    hand.said("Įvesta: Vėjo malūnas.")
    assert hand.presses == 3

    hand.begin()  # Download the annual report.
    hand.press("link", "Ataskaitos")
    with desk.expect_download() as download:
        hand.press("button", "Atsisiųsti PDF")
    assert download.value.path().read_bytes().startswith(b"%PDF")

    hand.begin()  # Hand over to a colleague for a holiday.
    hand.press("link", "Nustatymai")
    hand.press("link", "Kolegos")
    desk.get_by_label("El. pašto adresas").fill("pavaduotoja@example.org")
    desk.get_by_label("Paskutinė diena").fill(timezone.localdate().isoformat())
    hand.press("button", "Pakviesti")
    hand.said("pavaduotoja@example.org")
    assert hand.presses == 3

    assert refused == []
    statuses = dict(Application.objects.values_list("name", "status"))
    assert statuses == {spam.name: Status.CLOSED, on_vote.name: Status.VOTING, approved.name: Status.ADMITTED}
    assert Member.objects.filter(name__startswith="Žąsis", municipality__name_lt="Šiaulių miestas").count() == 200
    assert "Nariai parodoje" in Post.objects.published().values_list("title_lt", flat=True)
    eventually(lambda: "Jūsų logotipas" in [letter["Subject"] for letter in inbox.to("savininke@example.org")])
    assert len(inbox.to("brukalas@example.org")) == inbox_before  # The spammer is not notified.


def test_a_form_of_the_desk_is_sent_once_however_often_its_button_is_pressed(person, coordinator, applicant):
    page = person(coordinator.email)
    page.goto(f"/admin/members/user/{applicant.pk}/change/")
    press = """form => {
        const event = new SubmitEvent("submit", { bubbles: true, cancelable: true });
        form.dispatchEvent(event);
        return !event.defaultPrevented;
    }"""
    form = page.locator("form:has(#note-text)")
    assert [form.evaluate(press) for _press in range(3)] == [True, False, False]
