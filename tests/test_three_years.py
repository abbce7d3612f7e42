"""The scheduled tasks through three years, with a member that never answers."""

from collections import Counter
from datetime import date, timedelta

import pytest
from django.conf import settings
from django.db.models import F
from django.db.models.functions import Now
from django.utils import timezone, translation
from django.utils.module_loading import import_string

from cluster_portal.mail.models import Content, OutgoingMail
from cluster_portal.mail.tasks import deliver
from cluster_portal.pages.for_members.waiting import to_do_items_for
from members.models import Member, User
from tests.support import desk_pages, factories
from tests.support.figures.factories import answer, inputs, member, representative
from tests.support.mail.sink import mail_server

pytestmark = pytest.mark.django_db(transaction=True)
WEEK = timedelta(weeks=1)


def run_scheduled_tasks() -> None:
    """Run each task once, and send the emails that they have queued."""
    for entry in settings.CELERY_BEAT_SCHEDULE.values():
        import_string(entry["task"])(**entry.get("kwargs", {}))
    deliver()


def let_a_week_pass(clock) -> None:
    clock.move(weeks=1)
    # The age of an email's text is measured by PostgreSQL's clock, which is years behind.
    Content.objects.filter(created_at__gt=Now()).update(created_at=Now())
    Content.objects.update(created_at=F("created_at") - WEEK)


def ask_for_figures_if_prompted(client, coordinator: User) -> None:
    client.force_login(coordinator)
    if "figures-to-ask" in desk_pages.waits(client):
        client.post("/admin/figures/ask/", inputs(client.get("/admin/figures/ask/")))


def received(person: User, year: int) -> Counter:
    sent = OutgoingMail.objects.filter(to=person.email, status="sent", created_at__year=year)
    return Counter(sent.values_list("kind", flat=True))


def test_a_member_that_never_answers_is_asked_in_each_year_and_no_more_often(client, settings, caplog, clock):
    first_year = timezone.localdate().year + 1
    years = range(first_year, first_year + 3)
    coordinator = factories.person(is_staff=True)
    silent = member("Tylus")
    owner = representative(silent)
    answer(silent, year=first_year - 2, employees=12)
    factories.submitted(factories.person())
    Member.objects.update(created_at=timezone.now() - timedelta(days=400))
    clock.set(first_year, 1, 3, hour=10)

    with mail_server(settings) as sink:
        while timezone.localdate() < date(years.stop, 1, 1):
            if timezone.localdate().month == 5:
                ask_for_figures_if_prompted(client, coordinator)
            run_scheduled_tasks()
            let_a_week_pass(clock)

    for year in years:
        assert received(owner, year) == {"confirmation_asked": 1, "confirmation_reminder": 2, "figures_asked": 1}
        assert received(coordinator, year)["month"] == 12
    assert sink.recipients.count(owner.email) == 12
    with translation.override("en"):
        asked_now = [item.title for item in to_do_items_for(owner)]
    assert asked_now == ["Confirm your organisation’s data", f"Enter your {years[-1] - 1} figures"]
    reports = OutgoingMail.objects.filter(kind="month")
    assert reports.earliest("created_at").content is None
    assert "Jūsų sprendimo laukia 1 prašymas." in reports.latest("created_at").text
    # A retention rule that fails is only logged.
    assert [record.message for record in caplog.records if record.levelname == "ERROR"] == []
