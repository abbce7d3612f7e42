"""Helpers for registering people for events and reading the emails that they receive."""

from icalendar import Calendar

from cluster_portal.mail.models import OutgoingMail
from members.models import User
from news.events import registering
from news.respondents import Respondent
from tests.support.forms import filled_in


def register(event, who: str, *names: str, language: str = "lt", account: User | None = None):
    """Register `names` on behalf of `who`@example.org. Without names, register one person named `who`."""
    return registering.register(
        event, Respondent(f"{who}@example.org"), names or [who.title()], language, account=account
    )


def statuses(event) -> dict[str, str]:
    return dict(event.registrations.values_list("name", "status"))


def mails(who: str) -> list[OutgoingMail]:
    return list(OutgoingMail.objects.filter(to=f"{who}@example.org").exclude(status="discarded").order_by("pk"))


def subjects(who: str) -> list[str]:
    return [mail.subject.removesuffix(": Mokymai") for mail in mails(who)]


def entry(mail: OutgoingMail):
    """Return the calendar event attached to the email, or None."""
    return Calendar.from_ical(bytes(mail.content.file)).events[0] if mail.content.file else None


def edit(desk, event, **changes):
    """Save the post's admin form with these changes. A value of None unticks a checkbox."""
    page = f"/admin/news/post/{event.pk}/change/"
    typed = {**filled_in(desk.get(page), "title_lt"), **changes}
    return desk.post(page, {name: value for name, value in typed.items() if value is not None}, follow=True)
