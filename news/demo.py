"""Creates the demo's posts, events and calls from the entries in `seed_demo.toml`."""

from datetime import timedelta
from typing import Any

from django.core.files.base import ContentFile
from django.utils import timezone

from cluster_portal.base.uploads.inspection import OFFICE_KINDS
from cluster_portal.mail.models import MailFile
from members.files.downloads import workbook
from members.mailings import send
from members.models import Mailing, Member, User
from news import audiences, emails
from news.events.emails import key_of
from news.models import CallAnswer, CallPartner, Document, Post, Registration

ATTENDEES = (
    "Eglė Šilaitė",
    "Andrius Klevinis",
    "Austėja Rūtenė",
    "Jonas Ąžuolinis",
    "Ieva Dobilaitė",
    "Tomas Beržinis",
    "Rūta Nendrytė",
    "Mantas Skroblas",
    "Agnė Liepaitė",
    "Darius Uosinis",
    "Laura Meldaitė",
    "Gediminas Alksnis",
    "Ona Smilgytė",
    "Karolis Viržys",
    "Marius Eglinis",
    "Indrė Vingytė",
    "Rokas Šaltinis",
    "Nojus Šermukšnis",
)


def example_news(examples: dict[str, Any], members: dict[str, Member]) -> None:
    """Create the demo's posts, events and calls from `examples`, the data in `seed_demo.toml`.

    `members` maps slugs to members. Only the open call is emailed, so that its personal link can be tried out.
    """
    for slug, entry in examples["posts"].items():
        example_post(slug=slug, member=members.get(entry.pop("member", "")), **entry)
    for slug, entry in examples["events"].items():
        example_event(slug, entry, list(members.values()))
    for slug, entry in examples["calls"].items():
        example_call(slug, entry, members)
    entry = examples["for_members"]
    file_name = entry.pop("file")
    content = ContentFile(workbook(entry.pop("rows")))
    post = example_post(members_only=True, **entry)
    Document(post=post).keep(file_name, OFFICE_KINDS["xlsx"], content)


def example_letter(entry: dict[str, Any], author: User) -> None:
    """Send the demo's email with an attachment to an event's participants, from its `entry` in `seed_demo.toml`."""
    event = Post.objects.get(slug=entry.pop("event"))
    file = MailFile()
    file.keep(entry.pop("file"), OFFICE_KINDS["xlsx"], ContentFile(workbook(entry.pop("rows"))))
    mailing = Mailing.objects.create(author=author, about=key_of(event), groups=["registered"], **entry)
    mailing.files.add(file)
    send(mailing, author)


def example_post(days_ago: int, **fields: Any) -> Post:
    """Create a post that was published `days_ago` and is not emailed to subscribers."""
    moment = timezone.now() - timedelta(days=days_ago)
    return Post.objects.create(status=Post.Status.PUBLISHED, published_at=moment, is_mailed=False, **fields)


def example_call(slug: str, entry: dict[str, Any], members: dict[str, Member]) -> None:
    """Create a demo call for partners with its answers, from its `entry` in `seed_demo.toml`.

    An open call is emailed to the members that offer what it seeks. `members` maps slugs to members.
    """
    answers = entry.pop("answers")
    last_day = timezone.localdate() + timedelta(days=entry.pop("in_days"))
    post = example_post(slug=slug, is_call=True, answer_by=last_day, mailed_at=timezone.now(), **entry)
    emails.send_post(post, audiences.matching_members(post))
    CallAnswer.objects.bulk_create(
        CallAnswer(
            post=post,
            member=members[member],
            text=text,
            name=name,
            email=f"{member}@example.org",
            is_shared=post.shares_answers,
            changed_at=post.published_at,
        )
        for name, (member, text) in zip(ATTENDEES, answers.items(), strict=False)
    )
    if post.outcome:
        Post.objects.filter(pk=post.pk).update(outcome_on=last_day + timedelta(days=30))
        CallPartner.objects.bulk_create(CallPartner(post=post, member=members[member]) for member in answers)


def example_event(slug: str, entry: dict[str, Any], members: list[Member]) -> None:
    """Create an event with registrations from one guest and from the people of `members`.

    Those who exceed the number of places are on the waiting list, and those who have cancelled come last.
    """
    registered = entry.pop("registered")
    cancelled = entry.pop("cancelled", 0)
    present = entry.pop("present", 0)
    in_days = entry.pop("in_days")
    start = timezone.localtime().replace(minute=0, second=0, microsecond=0)
    # Today's event starts at the present hour, so that it is under way whenever the demo is created.
    if in_days:
        start = start.replace(hour=10) + timedelta(days=in_days)
    post = example_post(slug=slug, is_event=True, starts_at=start, ends_at=start + timedelta(hours=3), **entry)
    registrations = []
    for position, name in enumerate(ATTENDEES[: registered + cancelled]):
        registration = Registration(
            post=post,
            name=name,
            email=f"dalyvis{position}@example.org",
            language="lt",
            status=Registration.State.COMING,
            attended=position < present,
            created_at=post.published_at,
            changed_at=post.published_at,
        )
        if position == 0:
            registration.organisation = "Pavyzdinė kolegija"
        else:
            registration.member = members[(position - 1) % len(members)]
        if position >= registered:
            registration.status = Registration.State.CANCELLED
        elif post.places and position >= post.places:
            registration.status = Registration.State.WAITING
        registrations.append(registration)
    Registration.objects.bulk_create(registrations)
