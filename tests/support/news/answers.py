"""Helpers for answering a call as a member's representative."""

from django.test import Client

from members.models import Member, User
from news.respondents import Respondent


def link(call, who: str) -> str:
    return f"/renginiai/nuoroda/{Respondent(f'{who}@example.org').token(call)}/"


def answer(call, who: str, text: str = "", **more):
    """Answer the call through the emailed link of `who`@example.org, for the member named `who`."""
    member = Member.objects.get(name__iexact=who)
    return Client().post(link(call, who), {"member": member.pk, "text": text, **more})


def said(call) -> dict[str, str]:
    return dict(call.answers.standing().values_list("member__name", "text"))


def logged_in(who: str) -> Client:
    client = Client()
    client.force_login(User.objects.get(email=f"{who}@example.org"))
    return client
