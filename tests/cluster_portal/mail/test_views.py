"""Tests of the demo's email page and of the coordinator's view of the outbox."""

import pytest
from django.utils import timezone, translation
from lxml import html

from cluster_portal.mail import mailbox
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import Content, OutgoingMail
from members.models import User
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def mail():
    return OutgoingMail.objects.create(
        key="test",
        to="a@example.org",
        language="en",
        subject="Good news",
        content=Content.objects.create(text="Text <here>\n", html="<p style='color:red'>HTML</p>"),
        message_id="<1@example.org>",
        due_at=timezone.now(),
    )


def test_the_demo_lists_emails_and_shows_one_without_a_cookie(client, mail):
    page = client.get("/demo/mail/")
    assert (page.status_code, page.headers["Content-Language"], dict(page.cookies)) == (200, "lt", {})
    assert f'<a lang="en" href="?mail={mail.pk}">Good news</a>' in markup(page)
    page = markup(client.get(f"/demo/mail/?mail={mail.pk}"))
    assert "Text &lt;here&gt;" in page
    assert f'src="?mail={mail.pk}&amp;part=html"' in page


def test_the_demos_emails_are_told_about_in_the_language_of_the_page_that_leads_there(client, mail):
    assert 'href="/demo/mail/?lang=en"' in client.get("/en/").content.decode()
    assert 'href="/demo/mail/"' in client.get("/").content.decode()
    page = client.get("/demo/mail/?lang=en")
    assert page["Content-Language"] == "en"
    assert "The portal’s emails" in page.content.decode()
    assert f'href="?lang=en&amp;mail={mail.pk}"' in page.content.decode()
    assert 'href="/demo/mail/?lang=en"' in client.get(f"/demo/mail/?lang=en&mail={mail.pk}").content.decode()


def test_a_broken_link_of_an_email_says_what_may_be_wrong_with_it(client):
    for language, words in (
        ("lt-LT,lt", "nukopijuota ne visa"),
        ("en-GB,en;q=0.9,lt;q=0.5", "not have been copied in full"),
    ):
        answer = client.get("/mail/leave/nera/", follow=True, headers={"Accept-Language": language})
        assert (answer.status_code, answer["Content-Language"], words in answer.content.decode()) == (
            404,
            language[:2],
            True,
        )


def test_the_copies_of_an_email_are_one_row_with_its_kind_in_the_readers_language(client, applicant, coordinator):
    founders = factories.founders()
    User.objects.filter(pk=founders[2].voter.pk).update(language="en")
    factories.voting(applicant, coordinator)
    calls = OutgoingMail.objects.filter(kind="please_vote")
    for language in ("lt", "en"):
        rows = html.fromstring(client.get("/demo/mail/", {"lang": language}).text).xpath("//main//li")
        assert len(rows) == 3  # The applicant's confirmation and the desk's notice came earlier.
        with translation.override(language):
            assert rows[0].xpath(".//p")[0].text == str(KINDS["applications/emails/please_vote"].title)
        subject, *recipients = rows[0].xpath(".//a")
        assert subject.get("lang") == language
        opened = {link.text: int(link.get("href").rpartition("=")[2]) for link in recipients}
        assert opened == dict(calls.values_list("to", "pk"))


def test_the_mailbox_counts_emails_and_not_copies_for_its_pages(client, mail, monkeypatch):
    monkeypatch.setattr(mailbox, "PAGE_SIZE", 2)
    for key, occasion in [("a", "one"), ("b", "one"), ("c", "one"), ("d", "")]:
        OutgoingMail.objects.create(key=key, occasion=occasion, to=f"{key}@example.org", due_at=timezone.now())
    pages = [client.get("/demo/mail/", {"page": page}).context["rows"] for page in (1, 2)]
    assert [[len(row.copies) for row in rows] for rows in pages] == [[1, 3], [1]]


def test_the_demo_without_emails_helps_on(client):
    assert 'class="empty"' in client.get("/demo/mail/").content.decode()


@pytest.mark.parametrize("number", ["0", "99999", "99999999999999999999", "x", "²"])
def test_an_email_that_is_not_there_is_no_error_of_ours(client, number):
    assert client.get("/demo/mail/", {"mail": number}).status_code in (200, 404)


def test_an_emails_html_may_style_itself_and_nothing_else(client, mail):
    part = client.get(f"/demo/mail/?mail={mail.pk}&part=html")
    assert part.content.decode() == mail.html
    assert part.headers["X-Frame-Options"] == "SAMEORIGIN"
    rules = dict(rule.split(" ", 1) for rule in part.headers["Content-Security-Policy"].split("; "))
    assert (rules["default-src"], rules["style-src"], rules["frame-ancestors"], "script-src" in rules) == (
        "'none'",
        "'unsafe-inline'",
        "'self'",
        False,
    )


def test_staff_read_emails_but_not_confidential_ones(client, mail, coordinator):
    client.force_login(coordinator)
    assert "Good news" in client.get("/admin/mail/outgoingmail/").content.decode()
    address = f"/admin/mail/outgoingmail/{mail.pk}/change/"
    assert "Text &lt;here&gt;" in client.get(address).content.decode()
    OutgoingMail.objects.update(confidential=True)
    assert "Text &lt;here&gt;" not in client.get(address).content.decode()
    assert client.get("/admin/mail/outgoingmail/add/").status_code == 403
