"""Tests of who reads the notes about a prospect, and of when it is erased."""

import json
from datetime import timedelta
from io import StringIO
from urllib.parse import urlsplit

import pytest
from django.core.management import CommandError, call_command
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from lxml import html

from applications.models import Prospect
from applications.prospects.privacy import RULE
from applications.workflow import admission, joining, voting
from cluster_portal.desk.models import Note, Task
from cluster_portal.mail.models import Content
from members.privacy.erasure import anonymise, describe_erasure_effects
from tests.support import factories, pdf
from tests.support.clients import browser_of
from tests.support.clock import in_days
from tests.support.members.privacy import downloaded
from tests.support.urls import name_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
MARKER = "Slaptažolė"
YEAR = timedelta(days=RULE.days)


def noted_prospect(coordinator, **fields) -> Prospect:
    prospect = factories.prospect(**fields)
    prospect.notes.create(text=f"{MARKER} pastaboje", author=coordinator)
    prospect.tasks.create(text=f"{MARKER} užduotyje", due_on=in_days(0), assignee=coordinator)
    return prospect


def read_pages(client: Client, *start: str) -> dict[str, str]:
    """Follow the links from these pages, and return the text of one page or PDF of each kind, by its URL's name."""
    texts = {}
    waiting = list(start)
    while waiting:
        address = waiting.pop(0)
        name = name_of(urlsplit(address).path)
        if name in texts or name == "account_logout":
            continue
        response = client.get(address, follow=True)
        content = b"".join(response) if response.streaming else response.content
        if response.status_code != 200:
            continue
        texts[name] = pdf.text(content) if content.startswith(b"%PDF") else content.decode(errors="replace")
        if "html" in response["Content-Type"]:
            waiting += html.fromstring(content).xpath("//a[starts-with(@href, '/')]/@href")
    return texts


def download_as_text(person) -> str:
    data, document = downloaded(browser_of(person))
    return json.dumps(data, ensure_ascii=False) + pdf.text(document)


def test_no_other_role_finds_a_note_in_a_page_a_pdf_an_email_or_a_download(desk, applicant, coordinator, founders):
    noted_prospect(coordinator, email="mantas@example.org")
    application = factories.voting(applicant, coordinator, contact_email="mantas@example.org")
    voter = founders[0].voter
    colleague = factories.person(is_staff=True, desk_areas=["members", "news", "fees", "settings"])
    overview = f"/admin/applications/application/{application.pk}/"
    assert desk.get(overview).text.count(MARKER) > 1

    def read_as_others() -> dict[str, str]:
        start = [reverse(name, args=[application.pk]) for name in ("applications:detail", "ballots:detail")]
        texts = {}
        for role, person in {"applicant": applicant, "voter": voter}.items():
            pages = read_pages(browser_of(person), *start)
            texts |= {f"{role}, {name}": text for name, text in pages.items()}
            texts[f"{role}, download"] = download_as_text(person)
        return texts

    while_voting = read_as_others()
    while_voting |= read_pages(
        browser_of(colleague), "/admin/", "/admin/desk/note/", "/admin/desk/task/", "/admin/search/?q=mantas", overview
    )
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    admission.admit(application, coordinator)
    texts = [*while_voting.items(), *read_as_others().items(), *read_pages(Client(), "/").items()]
    for content in Content.objects.all():
        texts.append((content.subject, content.subject + content.text + content.html))
        if bytes(content.file or b"").startswith(b"%PDF"):
            texts.append((f"{content.subject}, attachment", pdf.text(bytes(content.file))))
    names = " ".join(name for name, _text in texts)
    for reached in (
        "ballots:detail",
        "applications:copy-pdf",
        "ballots:minutes",
        "admin:log",
        "members:detail",
        "attachment",
    ):
        assert reached in names
    assert [name for name, text in texts if MARKER in text] == []


def test_the_contact_person_downloads_the_card_but_never_the_notes(desk, applicant, coordinator, founders):
    prospect = noted_prospect(coordinator, email=applicant.email.upper())
    assert "mato tik koordinatoriaus" in desk.get(f"/admin/applications/prospect/{prospect.pk}/").text
    application = factories.voting(applicant, coordinator)
    Note.objects.create(record=application, text=f"{MARKER} prašyme", author=coordinator)
    text = download_as_text(applicant)
    assert text.count(prospect.met_at) == 2
    assert MARKER not in text
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    admission.admit(application, coordinator)
    by_staff, _document = downloaded(desk, reverse("admin:members_user_data", args=[applicant.pk]))
    assert MARKER not in download_as_text(applicant) + download_as_text(coordinator) + str(by_staff)


def test_an_erasure_and_forget_delete_only_that_persons_prospect(applicant, coordinator):
    for email in (applicant.email, "Mantas@example.org"):
        noted_prospect(coordinator, email=email)
    other = factories.prospect("Be adreso")
    assert "Galimo nario įrašas" in " ".join(describe_erasure_effects(applicant))
    anonymise(applicant, coordinator)
    call_command("forget", "mantas@example.org", stdout=StringIO())
    with pytest.raises(CommandError, match="empty"):
        call_command("forget", "")
    assert list(Prospect.objects.all()) == [other]
    assert (Note.objects.count(), Task.objects.count()) == (0, 0)


def test_a_prospect_is_deleted_a_year_after_its_last_change_unless_something_is_open(clock, applicant, coordinator):
    names = ["untouched", "changed", "noted", "open task", "task done", "open application", "withdrawn", "just ended"]
    prospects = {name: factories.prospect(name) for name in names}
    prospects["untouched"].notes.create(text="Sena pastaba", author=coordinator)
    for name in ("untouched", "open task", "task done"):
        prospects[name].tasks.create(text="Paskambinti", due_on=in_days(1), assignee=coordinator)
    prospects["untouched"].tasks.update(done_at=timezone.now(), done_by=coordinator)
    Prospect.objects.filter(name="open application").update(application=factories.submitted(applicant))
    withdrawn = joining.withdraw(factories.submitted(applicant), applicant)
    Prospect.objects.filter(name="withdrawn").update(application=withdrawn)
    ending = factories.submitted(applicant)
    Prospect.objects.filter(name="just ended").update(application=ending)

    clock.move(days=364)
    assert RULE.count(YEAR) == 0
    prospects["changed"].save()
    joining.withdraw(ending, applicant)
    prospects["noted"].notes.create(text="Nauja pastaba", author=coordinator)
    prospects["task done"].tasks.update(done_at=timezone.now(), done_by=coordinator)
    clock.move(days=2)
    assert (RULE.count(YEAR), RULE.erase(YEAR)) == (2, 2)
    assert set(names) - set(Prospect.objects.values_list("name", flat=True)) == {"untouched", "withdrawn"}
    assert Note.objects.get().text == "Nauja pastaba"
