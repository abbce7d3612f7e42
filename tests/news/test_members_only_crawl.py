"""Every kind of visitor crawls the portal, and must find exactly the secrets that are meant for them.

The secrets are in members-only posts, documents, contacts, registrations, answers, proposals and written votes. Those
who may know a secret must find it, which proves that the crawler would notice a leak.
"""

import re
from io import BytesIO
from typing import NamedTuple
from zipfile import ZipFile

import pytest
from django.core.files.base import ContentFile
from django.test import Client
from django.urls import reverse
from django.utils import timezone
from django.utils.html import strip_tags

from cluster_portal.base.uploads.attachments import CheckedFile
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, Representative, User
from members.privacy.download import build_personal_data_zip
from news.events.registering import call_off, register
from news.models import CallAnswer, Document, Picture, Post, Proposal, Registration
from news.proposals.emails import notify_author_of_return
from news.respondents import Respondent
from tests.support import factories
from tests.support.applications import questions
from tests.support.news.access import represent
from tests.support.news.answers import link, logged_in
from tests.support.news.crawler import KEYS, crawl, read
from tests.support.news.proposals.factories import picture, proposal
from tests.support.news.questions import DIET, sent, stored

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("unlogged_refusals")]

# All secret words begin alike. The first query finds them by their beginning, and the second invites a spelling
# correction. A page that only repeats a query therefore shows no secret.
QUERIES = ("paslapt", "paslaptinkas")


def word(secret):
    """Return the word that stands for the secret in the records, such as "Paslaptingasdocumentname"."""
    return "Paslaptingas" + secret.replace(" ", "")


FOR_MEMBERS = {
    "post title",
    "page title",
    "project title",
    "project partner",
    "document name",
    "document content",
    "listed name",
    "listed job",
    "listed email",
    "listed phone",
    "organisation that is coming",
}
PROPOSALS = {
    f"{state} {part}"
    for state in ("waiting", "returned")
    for part in ("title", "text", "picture description", "picture")
} | {"returned note"}
ANSWER = {"answer text", "answer name", "answer email"}
PARTICIPANT = {"participant name"}
EVENT_REPLY = {"event reply"}
SURVEY_REPLY = {"survey reply"}
REPLIES = EVENT_REPLY | SURVEY_REPLY
UNLISTED = {"unlisted name", "unlisted job", "unlisted email", "unlisted phone"}
QUESTION_PARTS = ("title", "text", "file name", "file content", "minutes")
QUESTION = {f"members question {part}" for part in QUESTION_PARTS}
FOUNDERS_QUESTION = {f"founders question {part}" for part in QUESTION_PARTS}
SECRETS = FOR_MEMBERS | QUESTION | FOUNDERS_QUESTION | PROPOSALS | ANSWER | PARTICIPANT | UNLISTED | REPLIES

# What each visitor finds. The names are also the local parts of their email addresses.
FINDS = {
    "stranger": set(),
    "applicant": set(),
    "with-draft": set(),
    "with-former-members-code": set(),
    "of-former-member": set(),
    "of-suspended-member": set(),
    "removed": set(),
    "removed-but-still-contact": set(),
    "contact-without-role": FOR_MEMBERS,
    "of-later-member": FOR_MEMBERS,
    "editor-of-founder": FOR_MEMBERS | QUESTION | FOUNDERS_QUESTION,
    "colleague-of-author": FOR_MEMBERS | QUESTION | EVENT_REPLY,
    "author": FOR_MEMBERS | QUESTION | PROPOSALS | ANSWER,
    "colleague-of-answerer": FOR_MEMBERS | QUESTION | ANSWER | PARTICIPANT | SURVEY_REPLY,
    "staff-without-news": FOR_MEMBERS | QUESTION | FOUNDERS_QUESTION | UNLISTED | {"answer name", "answer email"},
}
PHONES = {"listed": "+370 698 11111", "unlisted": "+370 698 22222"}


class Portal(NamedTuple):
    """The bytes that reveal each secret, and the paths that the crawler does not guess, such as those of pictures."""

    traces: dict[str, list[bytes]]
    paths: list[str]


def visitor(who):
    return Client() if who == "stranger" else logged_in(who)


def person_with_secrets(member, name, **fields):
    """Create a representative whose last name, job title and email address are secret words."""
    details = {"first_name": "Ona", "last_name": word(f"{name} name"), "job_title": word(f"{name} job")}
    return represent(member, word(f"{name} email").lower(), **details, **fields)


def secret_proposal(member, author, state, key):
    fields = {"title": word(f"{state} title"), "body": word(f"{state} text")}
    if state == "returned":
        fields |= {"returned_at": timezone.now(), "note": word("returned note")}
    shown = picture(word(f"{state} picture description"), colour=("red", "green", "blue")[KEYS.index(key)])
    return proposal(member, author, pk=key, picture=shown, **fields)


def answered_call(member, author, answerer, slug, **fields):
    """Publish a public partner search of the member, which the answerer answers."""
    call = factories.call(slug, member=member, author=author, is_from_member=True, **fields)
    answer = {"member": answerer.representations.get().member_id, "text": word("answer text")}
    assert Client().post(link(call, answerer.email.partition("@")[0]), answer).status_code == 302


def secret_question(staff, electorate):
    name = f"{electorate} question"
    content = ContentFile(f"%PDF-1.4 {word(f'{name} file content')} %%EOF".encode())
    file = CheckedFile(f"{word(f'{name} file name')}.pdf", "application/pdf", content, [])
    texts = {"title": word(f"{name} title"), "text": word(f"{name} text")}
    return questions.opened(staff, electorate=electorate, files=[file], **texts)


def question_paths(question, members):
    """Return the paths of the question's page, file and minutes, and of these members' ballot papers."""
    return [
        question.get_absolute_url(),
        reverse("ballots:question-file", args=[question.pk, question.files.get().pk]),
        *(minutes.files[0]["url"] for minutes in question.minutes.listed()),
        *(reverse("ballots:question-vote", args=[question.pk, member.pk]) for member in members),
    ]


def create_portal():
    """Create the visitors and the secrets. Those who lose their access have proposals and answers of their own."""
    alfa = factories.member("Alfa", pk=KEYS[0], contact_email="removed-but-still-contact@example.org")
    beta = factories.member("Atvykstanti įmonė", pk=KEYS[1], slug="beta")
    gama = factories.member("Gama", pk=KEYS[2], contact_email="contact-without-role@example.org")
    suspended = factories.member("Sustabdytas")
    former = factories.member("Buvęs", company_code=factories.company_code(0))

    factories.submitted(factories.person("applicant@example.org"))
    drafts = [
        factories.application(factories.person("with-draft@example.org")),
        factories.application(
            factories.person("with-former-members-code@example.org"), company_code=former.company_code
        ),
    ]
    factories.person("contact-without-role@example.org")
    other_areas = [area for area in DeskArea.values if area != DeskArea.NEWS]
    staff = factories.person("staff-without-news@example.org", is_staff=True, desk_areas=other_areas)
    represent(alfa, "colleague-of-author", "owner")
    represent(beta, "colleague-of-answerer", "owner")
    represent(beta, "removed")
    represent(former, "of-former-member", "owner")
    author = represent(alfa, "author")
    still_contact = represent(alfa, "removed-but-still-contact")
    of_suspended = represent(suspended, "of-suspended-member", "owner")
    answerer = person_with_secrets(beta, "answer")
    person_with_secrets(gama, "listed", pk=KEYS[0], phone=PHONES["listed"], in_contacts=True)
    person_with_secrets(gama, "unlisted", pk=KEYS[1], phone=PHONES["unlisted"])

    secret_proposal(alfa, author, "waiting", KEYS[0])
    returned = secret_proposal(alfa, author, "returned", KEYS[1])
    notify_author_of_return(returned, returned.note)
    secret_proposal(suspended, of_suspended, "returned", KEYS[2])
    answered_call(alfa, author, answerer, "alfa", pk=KEYS[0])
    answered_call(alfa, still_contact, answerer, "pasalinto")
    answered_call(suspended, of_suspended, answerer, "sustabdyto")
    event = factories.event("beta", pk=KEYS[1], questions=stored(DIET))
    register(event, Respondent(answerer.email), [word("participant name")], "lt")
    replies = {DIET.label_lt: word("event reply")}
    register(event, Respondent("colleague-of-author@example.org"), ["Jonas Jonaitis"], "lt", replies=replies)
    survey = factories.survey(questions=stored(DIET))
    reply = {"member": beta.pk, **sent({DIET: word("survey reply")})}
    assert Client().post(link(survey, "removed"), reply).status_code == 302
    minutes = factories.call("gama", pk=KEYS[2], title_lt=word("post title"), members_only=True, member=gama)
    content = ContentFile(f"%PDF-1.4 {word('document content')} %%EOF".encode())
    Document(pk=KEYS[0], post=minutes).keep(f"{word('document name')}.pdf", "application/pdf", content)
    factories.call("buvusio", title_lt=word("post title"), members_only=True, member=former)
    linked = {"is_page": True, "linked_from": Post.LinkedFrom.FOOTER, "status": "published", "members_only": True}
    Post.objects.create(slug="tvarka", title_lt=word("page title"), body_lt="Tekstas", **linked)
    hidden = {"title_lt": word("project title"), "outside_partners": word("project partner"), "members_only": True}
    factories.project("vidinis", [alfa, gama], **hidden)
    factories.project("viesas", [alfa])

    represent(factories.founder("Steigėjas"), "editor-of-founder")
    decided = [questions.closed(secret_question(staff, electorate)) for electorate in ("members", "founders")]
    under_way = secret_question(staff, "members")
    represent(factories.member("Vėlesnis"), "of-later-member", "owner")

    # Access ends without the usual clean-up, so that the pages themselves must refuse.
    Representative.objects.filter(user__email__startswith="removed").delete()
    Member.objects.filter(pk=suspended.pk).update(status=Member.Status.SUSPENDED)
    Member.objects.filter(pk=former.pk).update(status=Member.Status.FORMER)

    traces = {secret: [word(secret).encode()] for secret in SECRETS}
    traces["organisation that is coming"] = [beta.name.encode()]
    for name, number in PHONES.items():
        traces[f"{name} phone"] = [number.encode(), number.replace(" ", "").encode()]
    paths = [reverse("admin:mail_outgoingmail_change", args=[mail.pk]) for mail in OutgoingMail.objects.all()]
    paths += [f"/admin/members/member/{member.pk}/" for member in (alfa, beta, gama, suspended)]
    paths += [survey.get_absolute_url(), f"/admin/news/post/{survey.pk}/"]
    paths += [reverse("applications:preview", args=[draft.pk]) for draft in drafts]
    for question in (*decided, under_way):
        paths += question_paths(question, [beta, suspended])
    for question in decided:
        traces[f"{question.electorate} question minutes"] = [bytes(question.minutes.get().pdf_lt)]
    for state in ("waiting", "returned"):
        traces[f"{state} picture"] = []
        for shown in Picture.objects.filter(alt_lt=word(f"{state} picture description")):
            for file in (shown.file, shown.small):
                with file.open() as opened:
                    traces[f"{state} picture"].append(opened.read())
                paths.append(file.url)
    return Portal(traces, paths)


@pytest.fixture(scope="module")
def portal(module_rows):
    with module_rows():
        return create_portal()


def pages_of(who, portal):
    """Crawl as this visitor, who also knows the portal's `paths` and has the emailed links to all posts.

    The stranger has the author's links to the public posts, as if the emails had been forwarded.
    """
    if who == "stranger":
        links = [link(post, "author") for post in Post.objects.published()]
    else:
        links = [link(post, who) for post in Post.objects.all()]
    client = visitor(who)
    pages = crawl(client, portal.paths + links, QUERIES, with_desk=who.startswith("staff"))
    # The crawler drops queries, and this one opens a person's answers to an event's questions.
    for row in Registration.objects.exclude(replies={}):
        for path in (link(row.post, who), reverse("events:registration", args=[row.post.slug])):
            url = f"{path}?answers={row.pk}"
            pages[url] = read(client, url)
    return pages


def secrets_in(pages, portal):
    """Return `{secret: URLs of the pages that reveal it}`."""
    found = {}
    for url, content in pages.items():
        lower_case = content.lower()
        for secret, traces in portal.traces.items():
            # The organisation's name is public. It reveals something only where an event is the subject.
            if secret == "organisation that is coming" and not re.match(r"/(naujienos|renginiai|api/v1/events)", url):
                continue
            if any(trace.lower() in lower_case for trace in traces):
                found.setdefault(secret, []).append(url)
    return found


@pytest.mark.parametrize("who", FINDS)
@pytest.mark.usefixtures("identity_read_once")
def test_each_visitor_finds_exactly_what_is_meant_for_them(portal, who):
    found = secrets_in(pages_of(who, portal), portal)
    assert {secret: urls for secret, urls in found.items() if secret not in FINDS[who]} == {}
    assert set(found) == FINDS[who]


def test_replies_are_in_no_email_and_in_no_download_of_an_outsider(portal):
    call_off(Post.objects.get(is_event=True), "Nebus")
    bodies = [mail.content for mail in OutgoingMail.objects.all()]
    emails = [f"{body.text} {body.html} {bytes(body.file or b'')}" for body in bodies]
    found = {"emails": {secret for secret in REPLIES if word(secret) in " ".join(emails)}}
    for user in User.objects.filter(email__regex="author|answerer|^removed@|^staff"):
        data = ZipFile(BytesIO(build_personal_data_zip(user)))
        text = "".join(data.read(name).decode() for name in data.namelist() if name.endswith(".json"))
        found[user.email.partition("@")[0]] = {secret for secret in REPLIES if word(secret) in text}
    assert {who: secrets for who, secrets in found.items() if secrets} == {
        "colleague-of-author": EVENT_REPLY,
        "colleague-of-answerer": SURVEY_REPLY,
    }


def test_every_secret_is_found_by_somebody():
    assert set().union(*FINDS.values()) == SECRETS


def visible_text(content):
    """Return a page's words without its markup, in which the tokens of forms differ with every request."""
    return strip_tags(content.decode(errors="ignore")).split()


@pytest.mark.parametrize("who", ["stranger", "of-suspended-member"])
def test_no_count_or_search_result_changes_for_an_outsider_when_the_secrets_are_gone(portal, who):
    """A number, a heading or a spelling correction could betray a secret without naming it."""
    client = visitor(who)
    before = {}
    for url, content in crawl(client, [], QUERIES).items():
        # The pages of the account show the time of the last visit.
        if content and not url.startswith("/paskyra/"):
            before[url] = visible_text(content)

    Post.objects.filter(members_only=True).delete()
    Proposal.objects.all().delete()
    CallAnswer.objects.all().delete()
    # The number of free places is public, so the participant stays as a guest.
    Registration.objects.update(member=None)
    User.objects.update(in_contacts=False)

    assert [url for url in before if visible_text(read(client, url)) != before[url]] == []
