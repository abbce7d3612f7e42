"""The demo's posts, events and calls, of the entries in `seed_demo.toml`."""

from datetime import timedelta
from typing import Any

from django.core.files.base import ContentFile
from django.utils import timezone

from cluster_portal.base.uploads.inspection import OFFICE_KINDS
from members.files.downloads import workbook
from members.models import Member
from news import audiences, emails
from news.models import CallAnswer, Document, Post, Registration

ATTENDEES = ("Rūta", "Jonas", "Eglė", "Tomas", "Ieva", "Šarūnas", "Austėja", "Mantas")


def example_news(examples: dict[str, Any], members: dict[str, Member]) -> None:
    """`members` are by their addresses. Nobody is emailed, but for the open call: its link is there to be tried."""
    for slug, entry in examples["posts"].items():
        example_post(slug=slug, member=members.get(entry.pop("member", "")), **entry)
    for slug, entry in examples["events"].items():
        example_event(slug, entry, list(members.values()))
    for slug, entry in examples["calls"].items():
        example_call(slug, entry, members)
    entry = examples["for_members"]
    name, content = entry.pop("file"), ContentFile(workbook(entry.pop("rows")))
    Document(post=example_post(members_only=True, **entry)).keep(name, OFFICE_KINDS["xlsx"], content)


def example_post(days_ago: int, **fields: Any) -> Post:
    moment = timezone.now() - timedelta(days_ago)
    return Post.objects.create(status=Post.Status.PUBLISHED, published_at=moment, is_mailed=False, **fields)


def example_call(slug: str, entry: dict[str, Any], members: dict[str, Member]) -> None:
    answers, last_day = entry.pop("answers"), timezone.localdate() + timedelta(entry.pop("in_days"))
    post = example_post(slug=slug, is_call=True, answer_by=last_day, mailed_at=timezone.now(), **entry)
    emails.send_post(post, audiences.matching_members(post))
    CallAnswer.objects.bulk_create(
        CallAnswer(
            post=post,
            member=members[member],
            text=text,
            name=f"{name} (pavyzdys)",
            email=f"{member}@example.org",
            is_shared=post.shares_answers,
            changed_at=post.published_at,
        )
        for name, (member, text) in zip(ATTENDEES, answers.items(), strict=False)
    )


def example_event(slug: str, entry: dict[str, Any], members: list[Member]) -> None:
    """People of the members, and a guest; whoever finds no place waits, and all but one came to what is over."""
    start = timezone.localtime().replace(hour=10, minute=0, second=0, microsecond=0) + timedelta(entry.pop("in_days"))
    post = example_post(slug=slug, is_event=True, starts_at=start, ends_at=start + timedelta(hours=3), **entry)
    Registration.objects.bulk_create(
        Registration(
            post=post,
            name=f"{name} (pavyzdys)",
            email=f"dalyvis{place}@example.org",
            language="lt",
            member=members[place % len(members)] if place else None,
            organisation="" if place else "Pavyzdinė kolegija",
            status=Registration.State.WAITING if post.places and place >= post.places else Registration.State.COMING,
            attended=post.is_over and place != 1,
            created_at=post.published_at,
            changed_at=post.published_at,
        )
        for place, name in enumerate(ATTENDEES)
    )
