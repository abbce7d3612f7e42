"""The POST data of the desk's forms for members and people."""

from typing import Any

from django.urls import reverse

from members.models import Member


def page(name: str, *args) -> str:
    return reverse(f"admin:members_{name}", args=args)


def record(client, member: Member, **changes) -> dict:
    """Return the POST data of the member's admin form, with `changes` applied."""
    form = client.get(page("member_change", member.pk)).context["adminform"].form
    kept = {name: form[name].value() for name in form.fields if name not in ("logo", "offers", "seeks")}
    return {name: value for name, value in kept.items() if value is not None} | changes


def sent_back(page: Any) -> dict[str, Any]:
    """Return the POST data that a browser would send for the unchanged admin form on `page`."""
    form = page.context["adminform"].form
    return {field.html_name: field.value() for field in form if field.value() not in (None, False, "")}
