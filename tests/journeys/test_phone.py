"""Browser tests of joining and later tasks on the narrowest phone, without JavaScript and by keyboard only."""

from datetime import date, timedelta
from typing import Any

import pytest
from django.utils import timezone
from playwright.sync_api import expect

from applications.models import Recusal
from applications.vote_links import VoteLink
from applications.workflow import joining
from members.models import User, YearlyConfirmation
from members.organisation.yearly_confirmation import signed_confirmation_url
from members.people.invitations import request_member_access
from tests.journeys.accounts import link_to
from tests.journeys.pictures import SVG
from tests.support import factories
from tests.support.members.accounts import NEW, code_for

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
CODE = "301844044"

# This script finds faults that matter with any input method. Enter in a field presses the form's first button.
FAULTS = """() => [
  document.documentElement.scrollWidth > innerWidth ? "wider than the window" : "",
  ...[...document.querySelectorAll("main form:has(input:not([type=hidden], [type=radio], [type=checkbox], [type=file]))")]
    .filter((form) => form.checkVisibility())
    .map((form) => [...form.elements].find((element) => element.type === "submit"))
    .filter((button) => button.matches("[class*=btn-outline]"))
    .map((button) => `Enter presses ${button.outerHTML}`),
].filter(Boolean)"""  # noqa: E501
# This script finds visible buttons that do nothing without JavaScript.
DEAD = (
    "() => [...document.querySelectorAll('button[type=button]')].filter((one) => one.checkVisibility()).map((one) =>"
    " one.outerHTML)"
)
# This script moves the focus past the header, unless the page sets the focus itself.
BEGIN = """(main) => {
  const begin = main.querySelector(".error-summary, [autofocus], :target");
  if (!begin) main.focus();
  return document.activeElement === (begin ?? main);
}"""
# This script returns the number of Tab presses from the focus to the wanted element or its radio group. Once the focus
# is there, it reports whether the focus is visible.
WAY = """(wanted) => {
  const stop = document.activeElement, isOneOf = (one, other) => one.type === "radio" && one.name === other.name && one.form === other.form;
  if (stop !== wanted && !isOneOf(stop, wanted)) {
    const stops = [...document.querySelectorAll("a[href], button, input, select, textarea, summary")]
      .filter((one, i, all) => one.tabIndex >= 0 && one.checkVisibility() && all.findIndex((other) => other === one || isOneOf(one, other)) === i);
    const isBefore = stop.compareDocumentPosition(wanted) & Node.DOCUMENT_POSITION_PRECEDING;
    const [first, last] = isBefore ? [wanted, stop] : [stop, wanted], { DOCUMENT_POSITION_FOLLOWING: follows } = Node;
    const between = stops.filter((one) => first.compareDocumentPosition(one) & follows && one.compareDocumentPosition(last) & follows);
    return { key: isBefore ? "Shift+Tab" : "Tab", presses: between.length + 1 };
  }
  const isSeen = [[stop, ""], [stop, "::after"], ...[...(stop.labels ?? [])].map((label) => [label, ""])].some(([element, part]) => {
    const { outlineStyle, outlineWidth } = getComputedStyle(element, part), box = element.getBoundingClientRect();
    return outlineStyle !== "none" && parseFloat(outlineWidth) >= 2 && box.width > 1 && box.bottom > 0 && box.top < innerHeight;
  });
  return { presses: 0, isSeen: isSeen || !stop.matches(":focus") }; // a browser's own button within shows its own
}"""  # noqa: E501


class Visitor:
    """A user on a phone that is 320 pixels wide. Every page that opens is checked for faults."""

    # The focus is not visible while the page is still scrolling.
    options: dict[str, Any] = {"reduced_motion": "reduce"}
    activate: Any  # Subclasses define how an element is pressed.

    def __init__(self, page) -> None:
        self.page, self.main = page, page.locator("main")

    def open(self, path: str) -> None:
        self.page.goto(path)
        self.look()

    def look(self) -> None:
        assert self.page.evaluate(FAULTS) == [], self.page.url

    def press(self, name: str, role: str = "button") -> None:
        with self.page.expect_event("load"):
            self.activate(self.main.get_by_role(role, name=name, exact=True).first)
        self.look()

    def follow(self, name: str) -> None:
        self.press(name, "link")

    def unfold(self, words: str) -> None:
        self.activate(self.main.locator("summary", has_text=words))

    def reads(self, text: str) -> None:
        expect(self.main).to_contain_text(text)


class WithoutScripts(Visitor):
    options = {"java_script_enabled": False}

    def look(self) -> None:
        super().look()
        assert self.page.evaluate(DEAD) == [], self.page.url

    def activate(self, target) -> None:
        target.click()

    def fill(self, label: str, text: str) -> None:
        self.main.get_by_label(label).fill(text)

    def date(self, label: str, day: date) -> None:
        self.fill(label, day.isoformat())

    def choose(self, label: str) -> None:
        self.main.get_by_label(label, exact=True).check()


class ByKeyboard(Visitor):
    def reach(self, target) -> None:
        """Press Tab or Shift+Tab until the target has the focus."""
        wanted = target.element_handle()
        for _try in range(50):  # A date input has several tab stops.
            way = wanted.evaluate(WAY)
            if not way["presses"]:
                assert way["isSeen"], (target, self.page.url)
                return
            for _press in range(way["presses"]):
                self.page.keyboard.press(way["key"])
        pytest.fail(f"The keyboard does not reach {target} of {self.page.url}")

    def look(self) -> None:
        """Check the page, and start from the element that it focuses or else from the target of its skip link."""
        super().look()
        if not self.main.evaluate(BEGIN):
            expect(self.main.locator(".error-summary, [autofocus], :target").first).to_be_focused()

    def activate(self, target) -> None:
        self.reach(target)
        self.page.keyboard.press("Enter")

    def fill(self, label: str, text: str) -> None:
        self.reach(self.main.get_by_label(label))
        self.page.keyboard.type(text)

    def date(self, label: str, day: date) -> None:
        self.fill(label, f"{day:%m%d%Y}")  # The field order follows the browser's interface language.

    def choose(self, label: str) -> None:
        target = self.main.get_by_label(label, exact=True)
        self.reach(target)
        for key in ("Space", *["ArrowDown"] * 5):
            self.page.keyboard.press(key)
            if target.is_checked():
                return
        pytest.fail(f"The keyboard does not choose {label}")


@pytest.fixture(params=[WithoutScripts, ByKeyboard])
def visitor(request, person):
    """Return a function that opens a visitor's session, logged in if an email address is given."""
    return lambda email="": request.param(person(email, 320, **request.param.options))


def test_the_way_in_and_an_application(visitor, coordinator, founders):
    factories.member("Alfa", company_code=CODE).representatives.create(user=factories.person(), role="owner")
    way = visitor()
    way.open("/kaip-prisijungti/")
    way.follow("Pildyti prašymą")
    way.fill("El. paštas", NEW)
    way.press("Atsiųsti kodą")
    way.fill("Kodas", code_for(NEW))
    way.press("Tęsti")
    way.fill("Įmonės kodas", CODE)
    way.fill("Jūsų vardas", "Rasa")
    way.fill("Jūsų pavardė", "Vadovė")
    way.press("Išsaugoti ir tęsti")
    way.follow("Jei tai Jūsų organizacija, prašykite prieigos.")
    way.fill("Žinutė jos atstovams", "Dirbu rinkodaroje.")
    way.press("Prašyti prieigos")
    way.reads("Prašymas laukia atsakymo")

    application = factories.submitted(User.objects.get(email=NEW), name="Beta")
    joining.request_information(application, coordinator, "Kiek turite darbuotojų?", section="activity")
    way.open("/prasymai/")
    way.follow("Beta")
    way.follow("Klausti koordinatoriaus")
    way.fill("Jūsų klausimas", "Ar su vadovais?")
    way.press("Išsiųsti klausimą")
    way.fill("Jūsų atsakymas", "Dvylika.")
    way.press("Siųsti atsakymą")
    way.reads("Jūsų atsakymas išsiųstas")
    way.follow("Pakviesti kolegą")
    way.fill("El. pašto adresas", "petras@example.org")
    way.choose("mato prašymą")
    way.press("Siųsti kvietimą")
    way.press("Atšaukti : petras@example.org")
    expect(way.main.get_by_text("petras@example.org", exact=True)).to_have_count(0)
    way.follow("Beta")
    way.follow("Atsiimti prašymą")
    way.press("Atsiimti prašymą")
    application.refresh_from_db()
    assert (application.status, application.answer) == ("withdrawn", "Dvylika.")


def test_a_vote_by_the_link_in_an_email(visitor, applicant, coordinator, founders):
    ballot = factories.voting(applicant, coordinator, name="Beta").ballot
    way = visitor()
    way.open(VoteLink.make(ballot, founders[0], founders[0].voter).path)
    way.choose("Už")
    way.fill("Komentaras", "Stiprus dalyvis.")
    way.press("Balsuoti")
    way.reads("Balsavote")
    way.press("Atšaukti balsą")
    way.unfold("Mano organizacijai kyla interesų konfliktas")
    way.press("Tęsti")
    way.reads("Pasirinkite nusišalinimo priežastį.")
    way.choose("konkurentas")
    way.press("Tęsti")
    way.press("Nusišalinti")
    assert Recusal.objects.get().interest == "competitor"
    way.press("Atšaukti nusišalinimą")
    expect(way.main.get_by_role("button", name="Balsuoti")).to_be_visible()


def test_my_organisation(visitor):
    alfa, owner = factories.member("Alfa"), factories.person("ona@example.org")
    alfa.representatives.create(user=owner, role="owner")
    alfa.representatives.create(user=factories.person(first_name="Petras"), role="editor")
    request_member_access(factories.person("nauja@example.org"), alfa, CODE)
    way = visitor()
    way.open(signed_confirmation_url(YearlyConfirmation.objects.create(member=alfa), owner))
    way.press("Viskas teisinga")
    way.reads("Patvirtinta, ačiū")

    way.open("/mano-organizacija/")
    way.fill("El. paštas", owner.email)
    way.fill("Slaptažodis", factories.PASSWORD)
    way.press("Prisijungti")
    way.fill("Santrauka (lietuviškai)", "Gaminame detales.")
    with way.page.expect_popup() as preview:
        way.activate(way.main.get_by_role("button", name="Peržiūrėti naujame lange"))
    expect(preview.value.locator("main")).to_contain_text("Gaminame detales.")
    preview.value.close()
    way.press("Išsaugoti puslapį")
    way.reads("Jūsų organizacijos puslapis išsaugotas.")

    way.follow("Įkelkite logotipą: kol jo nėra, rodomi pavadinimo inicialai.")
    with way.page.expect_file_chooser() as chooser:
        way.activate(way.main.get_by_label("Logotipas"))
    chooser.value.set_files({"name": "alfa.svg", "mimeType": "image/svg+xml", "buffer": SVG})
    way.press("Siųsti koordinatoriui")
    way.reads("Laukiama patvirtinimo")
    way.press("Atšaukti prašymą")

    way.follow("Atstovai")
    way.follow("Atsakyti : nauja@example.org")
    way.choose("Suteikti prieigą: redaktorius")
    way.press("Siųsti atsakymą")
    way.open("/mano-organizacija/alfa/zmones/")
    way.follow("Keisti : Petras")
    way.follow("Pašalinti")
    way.press("Pašalinti")
    way.follow("Tekstai ir kontaktai")
    way.follow("Išstoti iš klasterio")
    way.date("Nuo kurios dienos", timezone.localdate() + timedelta(days=30))
    way.fill("Priežastis", "Keičiame veiklą.")
    way.press("Pranešti, kad išstojame")
    way.press("Likti klasteryje")
    way.open("/mano-organizacija/alfa/zmones/")
    way.fill("El. pašto adresas", "nauja@example.org")
    way.choose("pagrindinis atstovas vietoj manęs")
    way.press("Siųsti kvietimą")
    successor = visitor("nauja@example.org")
    successor.open(link_to("nauja@example.org"))
    successor.fill("Vardas", "Nauja")
    successor.fill("Pavardė", "Atstovė")
    successor.press("Priimti kvietimą")
    successor.follow("Mano organizacija")
    successor.follow("Atstovai")
    successor.follow("Keisti : ona@example.org")
    assert set(alfa.representatives.values_list("user__email", "role")) == {
        ("ona@example.org", "editor"),
        ("nauja@example.org", "owner"),
    }


def test_a_message_and_ones_own_account(visitor):
    alfa, owner = factories.member("Alfa"), factories.person()
    alfa.representatives.create(user=owner, role="owner")
    way = visitor(factories.person("ona@example.org").email)
    way.open("/nariai/alfa/")
    way.follow("Rašyti žinutę")
    way.fill("Tema", "Detalės")
    way.fill("Žinutė", "Ar gaminate detales?")
    way.press("Siųsti žinutę")
    way.reads("Žinutė išsiųsta")

    way.open("/paskyra/mano-duomenys/")
    way.fill("Vardas", "Ona")
    way.fill("Pavardė", "Onaitė")
    way.press("Išsaugoti duomenis")
    way.reads("Jūsų duomenys išsaugoti.")
    with way.page.expect_download() as download:
        way.activate(way.main.get_by_role("link", name="Atsisiųsti mano duomenis"))
    assert download.value.suggested_filename.endswith(".zip")
    way.follow("Ištrinti mano duomenis")
    way.press("Prašyti koordinatoriaus ištrinti mano duomenis")
    way.press("Atšaukti prašymą")
    way.follow("Pranešimai")
    way.choose("Klasterio naujienos, įskaitant kvietimus į renginius ir partnerių paieškas")
    way.press("Išsaugoti")
    way.follow("El. paštas")
    way.fill("El. paštas", "kita@example.org")
    way.press("Pridėti adresą")
    way.open("/paskyra/email/")
    way.press("Pašalinti : kita@example.org")
    way.follow("Slaptažodis")
    way.fill("Dabartinis slaptažodis", factories.PASSWORD)
    way.fill("Naujas slaptažodis", "kitas-slenis-77")
    way.press("Pakeisti slaptažodį")
    way.follow("Prisijungimai")
    way.reads("Šis įrenginys")
    way.follow("Prisijungimas dviem žingsniais")
    way.follow("Pridėti prieigos raktą")
    if isinstance(way, ByKeyboard):
        expect(way.main.get_by_role("button", name="Sukurti prieigos raktą")).to_be_visible()
        way.open("/paskyra/2fa/")
    else:
        way.reads("Įjunkite „JavaScript“")
    way.follow("Pridėti autentifikavimo programėlę")
    way.fill("Autentifikavimo kodas", "000000")
    way.press("Įjungti")
    way.reads("Kodas neteisingas")
