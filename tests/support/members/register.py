"""Merging and removing members at the desk."""

from django.test import Client
from django.urls import reverse

from members.models import Member


def page(name: str, member: Member) -> str:
    return reverse(f"admin:members_member_{name}", args=[member.pk])


def merged(desk, kept: Member, other: Member, **chosen: str):
    """Submit the merge form with these choices and return the response."""
    address = f"{page('merge', kept)}?other={other.pk}"
    form = desk.get(address).context["step"]
    return desk.post(address, {**{name: form[name].value() for name in form.fields}, **chosen}, follow=True)


def step_of(member: Member) -> str:
    return reverse("admin:members_member_mistake", args=[member.pk])


def remove(desk: Client, member: Member):
    return desk.post(step_of(member), {"reason": "Ne tas failas"}, follow=True)
