"""Giving people access to a member, and changing it at the desk."""

from django.test import Client
from django.urls import reverse

from members.models import Member, Representative, User
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.fees import factories as fees
from tests.support.forms import filled_in


def account(who: str) -> User:
    address = f"{who}@example.org"
    return User.objects.filter(email=address).first() or factories.person(address, language="en")


def represent(member: Member, who: str, role: str = "owner") -> None:
    Representative.objects.create(member=member, user=account(who), role=role)


def save(person: User, url: str, field: str, changes: dict) -> Client:
    """Save the page's form that has `field` with these changes. None unticks a box."""
    client = browser_of(person)
    data = filled_in(client.get(url), field) | changes
    assert client.post(url, {name: value for name, value in data.items() if value is not None}).status_code == 302
    return client


def edit_member(member: Member, changes: dict, by: User | None = None) -> Client:
    return save(by or fees.staff_member(), reverse("admin:members_member_change", args=[member.pk]), "email", changes)


def edit_person(who: str, changes: dict, by: User | None = None) -> None:
    save(by or fees.staff_member(), reverse("admin:members_user_change", args=[account(who).pk]), "phone", changes)


def close_account(person: User, desk: Client) -> str:
    """Take the step that closes the account, and return what its preview said."""
    url = reverse("admin:members_user_close", args=[person.pk])
    preview = desk.get(url)
    assert desk.post(url, filled_in(preview, "seen")).status_code == 302
    return preview.text


def roles_in(member: Member) -> set[tuple[str, str]]:
    return set(member.representatives.values_list("user__email", "role"))


def previewed_step(client: Client, member: Member, step: str, person: User | None = None, **typed) -> tuple[str, dict]:
    """Preview a step of the card "People", and return the URL and the POST data that confirm it."""
    url = reverse(f"admin:members_member_{step}", args=[member.pk], query={"person": person.pk} if person else None)
    page = client.post(url, {**typed, "_preview": ""})
    return url, {**typed, "previewed": filled_in(page)["previewed"]}


def take_step(client: Client, member: Member, step: str, person: User | None = None, **typed) -> None:
    assert client.post(*previewed_step(client, member, step, person, **typed)).status_code == 302


def say_has_left(member: Member, who: str, by: User | None = None, **successor) -> str:
    """Take the step "Has left" for the person, and return what its preview said."""
    client = browser_of(by or fees.staff_member())
    url, data = previewed_step(client, member, "person_left", account(who), **successor)
    preview = client.post(url, {**data, "_preview": ""}).context["preview"]
    assert client.post(url, data).status_code == 302
    return " ".join(preview.lines)
