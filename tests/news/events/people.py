"""People who register, and what they are sent."""

from icalendar import Calendar

from cluster_portal.mail.models import OutgoingMail
from news.events import registering
from news.respondents import Respondent
from tests.forms import filled_in


def register(event, who: str, *names: str, language: str = "lt"):
    """`who`@example.org registers these people, or else one of that name."""
    return registering.register(event, Respondent(f"{who}@example.org"), names or [who.title()], language)


def statuses(event) -> dict[str, str]:
    return dict(event.registrations.values_list("name", "status"))


def mails(who: str) -> list[OutgoingMail]:
    return list(OutgoingMail.objects.filter(to=f"{who}@example.org").exclude(status="discarded").order_by("pk"))


def subjects(who: str) -> list[str]:
    return [mail.subject.removesuffix(": Mokymai") for mail in mails(who)]


def entry(mail: OutgoingMail):
    """The calendar's entry that is attached, or None."""
    return Calendar.from_ical(bytes(mail.content.file)).events[0] if mail.content.file else None


def edit(desk, event, **changes):
    """Save the post's page with these changes; None unticks."""
    page = f"/admin/news/post/{event.pk}/change/"
    typed = {**filled_in(desk.get(page), "title_lt"), **changes}
    return desk.post(page, {name: value for name, value in typed.items() if value is not None}, follow=True)
