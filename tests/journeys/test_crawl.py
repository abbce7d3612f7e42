"""Crawls one page of each kind on the narrowest phone, with long unbroken words, and checks it for faults.

Each kind of user follows the links from their start pages.
"""

import re
from collections.abc import Iterator
from typing import Any
from urllib.parse import urlsplit

import pytest
from django.db import transaction
from django.urls import Resolver404, resolve, reverse
from django.utils import translation

from applications.models import Application, Colleague, Prospect, Status
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.desk.navigation import Subject
from members.models import Member, MemberInvitation, RecordChange, User, YearlyConfirmation
from members.organisation.yearly_confirmation import signed_confirmation_url
from members.people.invitations import make_invitation_token, request_member_access, save_and_send_invitation
from news.models import CallAnswer, Document, Post, Proposal, Registration
from news.respondents import Respondent
from tests.journeys.audit import AXE, Fault, faults, note_complaints, wide
from tests.support import factories
from tests.support.demo import seed_demo_with_event_under_way
from tests.support.desk_pages import HOUSEKEEPING

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]
WORD = "Nebeprisikiškiakopūsteliaujantiesiems"
ADDRESS = "labai-ilgas-imones-pavadinimas-kuris-netelpa-i-ekrana.lt"
# Applications in these statuses link to every action of the applicant and of the coordinator.
APPLICANTS = [Status.DRAFT, Status.SUBMITTED, Status.INFORMATION_REQUESTED, Status.REJECTED]
COORDINATORS = [Status.SUBMITTED, Status.VOTING, Status.APPROVED, Status.REJECTED, Status.CLOSED]
# This script returns a page's internal links, excluding downloads.
LINKS = """[...document.querySelectorAll("a[href]:not([download], [contenteditable] a)")]
  .filter((link) => link.origin === location.origin && !/\\.\\w+$|\\/pdf\\/$/.test(link.pathname))
  .map((link) => link.pathname + link.search)"""


def create_records() -> None:
    """Seed the demo, put long words into all user-entered text, and add requests that wait for a decision."""
    seed_demo_with_event_under_way()
    applicant, owner = (User.objects.get(email=f"{name}@example.org") for name in ("applicant", "member"))
    texts: dict[str, Any] = {
        "legal_name": f"UAB „{WORD}“",
        "address": WORD * 2,
        "summary_lt": WORD * 3,
        "description_lt": WORD * 4,
        "offers": [WORD.lower(), "led"],
        "seeks": [WORD.lower()],
        "website": f"https://www.{ADDRESS}",
    }
    Member.objects.update(**texts, email=f"info@{ADDRESS}")
    with transaction.atomic(), allow_ballot_writes():
        Application.objects.update(
            **texts, applicant=applicant, motivation=WORD * 4, contact_name=WORD * 3, contact_email=f"info@{ADDRESS}"
        )
        for number, application in enumerate(Application.objects.all()):
            Application.objects.filter(pk=application.pk).update(name=f"{WORD * 2}{number}")
            application.attachments.create(name=f"{WORD * 3}.pdf", content_type="application/pdf", size=1, file="a.pdf")
    for number, member in enumerate(Member.objects.all()):
        Member.objects.filter(pk=member.pk).update(name=f"{WORD}{number}")
    Prospect.objects.update(name=WORD * 2, met_at=WORD * 3, contact_name=WORD * 2)
    Post.objects.update(title_lt=WORD * 3, summary_lt=WORD * 4, body_lt=WORD * 5, venue=WORD * 4)
    Post.objects.projects().update(programme_lt=WORD * 3, outside_partners=WORD * 3)
    Registration.objects.update(name=WORD * 2, organisation=WORD * 3)
    at_training = Registration.objects.filter(post__slug="taupiosios-gamybos-mokymai")
    Registration.objects.filter(pk__in=at_training.values("pk")[:1]).update(email=f"info@{ADDRESS}")
    CallAnswer.objects.update(name=WORD * 2, text=WORD * 4)
    Document.objects.update(name=f"{WORD * 3}.xlsx")
    Proposal.objects.update(title=WORD * 3, body=WORD * 5)
    Proposal.objects.returned().update(note=WORD * 4)
    User.objects.update(first_name=WORD, job_title=WORD * 2)

    member = Member.objects.get(representatives__user=owner)
    member.representatives.create(user=factories.person(f"{'ilgas' * 10}@example.org"), role="owner")
    member.representatives.create(user=factories.person(), role="editor")
    RecordChange.objects.create(
        member=member, asked_by=owner, before={"name": member.name}, after={"name": "Kita gamykla"}
    )
    YearlyConfirmation.objects.create(member=member)
    request_member_access(applicant, member, "301844044", WORD * 5)
    save_and_send_invitation(MemberInvitation(organisation=member, email=f"info@{ADDRESS}", role="successor"), owner)
    draft = Application.objects.get(status=Status.DRAFT)
    save_and_send_invitation(Colleague(organisation=draft, email=f"info@{ADDRESS}", role="viewer"), applicant)


def beginnings() -> dict[str, list[str]]:
    """Return each user's start URLs in the current language, including unlinked pages and variants of a page."""
    members, applications = reverse("members:list"), Application.objects.order_by("pk")
    invitation = reverse("invitation", args=[make_invitation_token(MemberInvitation.objects.get())])
    owner = User.objects.get(email="member@example.org")
    today = Post.objects.get(slug="suvirinimas-robotu")
    training = Post.objects.get(slug="taupiosios-gamybos-mokymai")
    visit = Post.objects.get(slug="vizitas-nario-gamykloje")
    attendee = Respondent(f"info@{ADDRESS}").token(training)
    call = Post.objects.get(slug="ieskome-imoniu-bendram-stendui")
    own_call = Post.objects.get(slug="ieskome-remu-dazytojo")
    survey = Post.objects.get(is_survey=True)
    for_members = Post.objects.get(slug="metu-veiklos-planas")
    return {
        "": [
            reverse("home"),
            members,
            f"{members}?q={WORD * 2}",
            f"{members}?q=marijanpole&kind=company",
            f"{members}?offers={WORD.lower()}&seeks={WORD.lower()}",
            f"{members}?view=map",
            f"{members}?view=matches",
            f"{reverse('search')}?q={WORD}",
            reverse("embed-wall"),
            f"{reverse('home')}nera-tokio/",
            invitation,
            training.get_absolute_url(),
            reverse("events:link", args=[attendee]),
            reverse("events:registration", args=[visit.slug]),
            call.get_absolute_url(),
        ],
        "applicant@example.org": [
            reverse("home"),
            invitation,
            reverse("account_logout"),
            *(reverse("applications:detail", args=[one.pk]) for one in applications.filter(status__in=APPLICANTS)),
        ],
        "member@example.org": [
            reverse("for-members"),
            reverse("my-organisation"),
            invitation,
            signed_confirmation_url(YearlyConfirmation.objects.get(), owner),
            call.get_absolute_url(),
            reverse("events:answer", args=[call.slug]),
            for_members.get_absolute_url(),
            own_call.get_absolute_url(),
            reverse("events:list"),
            training.get_absolute_url(),
        ],
        "aedilis@example.org": [reverse("ballots:list")],
        "coordinator@example.org": [
            reverse("admin:index"),
            HOUSEKEEPING,
            reverse("admin:members_member_changelist"),
            reverse("admin:password_change"),
            f"{reverse('admin:members_member_changelist')}?q=niekaip",
            reverse("admin:news_registration_changelist"),
            reverse("admin:news_post_proposal", args=[Proposal.objects.waiting().get().pk]),
            *(Subject(Post, post.pk).url for post in (today, training, visit, survey)),
            reverse(
                "admin:news_post_enter-answer", args=[survey.pk], query={"member": survey.answers.all()[0].member_id}
            ),
            *(reverse("admin:news_post_change", args=[post.pk]) for post in (training, visit, call, for_members)),
            *(
                reverse("admin:applications_application_overview", args=[one.pk])
                for one in applications.filter(status__in=COORDINATORS)
            ),
        ],
    }


def kind(address: str, language: str) -> str:
    """Return the URL's view name, or an empty string if the URL does not resolve in this language.

    The admin's add and delete views count as the change view.
    """
    with translation.override(language):
        try:
            name = resolve(urlsplit(address).path).view_name
        except Resolver404:
            return ""
    return re.sub("_(add|delete)$", "_change", name)


def opened(page: Any, language: str, beginnings: list[str], seen: set[str]) -> Iterator[str]:
    """Open and yield each start path, and then one linked page of each kind that is not yet in `seen`."""
    paths = list(beginnings)
    for path in paths:
        is_wanted = path in beginnings
        if not is_wanted and kind(path, language) in seen:
            continue
        assert page.goto(path).status in (200, 404), path
        if not is_wanted and kind(page.url, language) in seen:  # It redirected, for example to the log-in page.
            continue
        seen.add(kind(page.url, language))
        yield path
        paths += [one for one in dict.fromkeys(page.evaluate(LINKS)) if one not in paths]


def test_no_page_has_a_fault(person):
    """Only public pages are checked in English. On the others, the English text is shorter than the Lithuanian."""
    create_records()
    found: list[Fault] = []
    for language in ("lt", "en"):
        # These are downloads or unknown URLs.
        seen = {"", "my-data", "applications:attachment", "news:file", "admin:members_user_data"}
        seen |= {"admin:fees-workbook", "admin:fees-sample-statement"}
        with translation.override(language):
            everybody, members = beginnings(), reverse("members:list")
        for email, paths in everybody.items():
            if email and language == "en":
                continue
            page = person(email, 320)
            page.add_init_script(f"if (window === top) {{ {AXE} }}")
            complaints = note_complaints(page)
            for path in opened(page, language, paths, seen):
                found += faults(page, path)
                if not email:
                    page.set_viewport_size({"width": 1024, "height": 800})
                    # At this width the directory's filters are expanded, so that page gets a full check.
                    found += faults(page, path) if path == members else wide(page)
                    page.set_viewport_size({"width": 320, "height": 800})
            found += [one for one in complaints if "nera-tokio" not in one[0]]
            page.context.close()
        assert len(seen) > {"lt": 100, "en": 20}[language]
    assert found == []
