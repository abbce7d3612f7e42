"""Tests that the coordinator learns at the desk of a restore that is already over."""

from datetime import UTC, date, datetime, timedelta

import pytest
from django.core.management import call_command

from cluster_portal.base.restored import mark_database_as_restored
from cluster_portal.desk.models import Task

# This date is among the longest to write.
BACKED_UP_AT = datetime(2025, 11, 28, 8, 47, tzinfo=UTC)


@pytest.mark.parametrize(("language", "words"), [("lt", "Portalas atkurtas"), ("en", "The portal was set back")])
def test_the_start_page_names_the_restore_before_overdue_tasks(client, coordinator, language, words):
    coordinator.language = language
    coordinator.save()
    for text in "abc":
        Task.objects.create(text=text, due_on=date(2025, 1, 1), assignee=coordinator)
    mark_database_as_restored(BACKED_UP_AT, is_drill=False)
    call_command("resume", "--yes")
    call_command("resume", "--yes")
    client.force_login(coordinator)
    assert words in client.get("/admin/").text
    assert Task.objects.filter(text__contains="10:47").count() == 3


def test_a_backup_of_a_paused_portal_still_lacks_what_the_first_restore_lost(coordinator):
    mark_database_as_restored(BACKED_UP_AT, is_drill=False)
    mark_database_as_restored(BACKED_UP_AT + timedelta(hours=17), is_drill=False)
    call_command("resume", "--yes")
    assert Task.objects.filter(text__contains="10:47").count() == 3
