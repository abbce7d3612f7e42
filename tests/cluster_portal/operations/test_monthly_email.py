"""Tests of the monthly email to the coordinator's staff."""

from datetime import date, timedelta

import pytest
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations import seals, tasks
from cluster_portal.operations.checks import debian
from cluster_portal.operations.models import Seal
from members.models import Member
from tests.support import factories

pytestmark = pytest.mark.django_db


def test_the_month_is_told_once_in_the_first_days_of_the_next(clock):
    factories.person("lt@example.org", is_staff=True)
    factories.person("en@example.org", is_staff=True, language="en")
    factories.person("closed@example.org", is_staff=True, is_active=False)
    factories.person("other@example.org")
    factories.member(joined_on=date(2027, 2, 28))
    factories.member(joined_on=date(2027, 3, 1))
    assert Member.objects.count() == 2

    clock.set(2027, 3, 3)
    tasks.send_monthly_email()
    assert not OutgoingMail.objects.exists()  # Nothing has been sealed yet.
    seals.make_seal()
    for day in (3, 3, 7, 8):
        clock.set(2027, 3, day)
        tasks.send_monthly_email()
    lithuanian, english = OutgoingMail.objects.order_by("language").filter(topic="month").reverse()
    assert (lithuanian.to, lithuanian.subject) == ("lt@example.org", "Mėnesio ataskaita: 2027 m. vasaris")
    assert (english.to, english.subject) == ("en@example.org", "Monthly report: February 2027")
    assert "Members admitted: 1\n" in english.text
    said = "".join(english.text.replace(">", "").split())
    assert f"portaldoctor--seal{Seal.objects.get().value}" in said


@pytest.mark.parametrize("waiting", [0, 2])
def test_the_report_begins_with_the_applications_that_wait_for_its_reader(settings, founders, clock, waiting):
    reader = factories.person(is_staff=True, language="en")
    other = factories.person(is_staff=True, language="en", desk_areas=["news"])
    factories.application(factories.person())
    factories.voting(factories.person(), reader)
    for _number in range(waiting):
        factories.submitted(factories.person())
    seals.make_seal()
    clock.set_to(timezone.localtime().replace(day=3))
    tasks.send_monthly_email()
    # The first paragraph is the greeting.
    paragraphs = {mail.to: mail.text.split("\n\n")[1:] for mail in OutgoingMail.objects.filter(topic="month")}
    assert paragraphs[other.email][0] == "Last month in numbers:"
    if waiting:
        assert paragraphs[reader.email][0] == "2 applications need your decision."
        assert f"{settings.SITE_URL}/admin/applications/application/open/" in paragraphs[reader.email][1]
    else:
        assert paragraphs[reader.email] == paragraphs[other.email]


def test_a_month_that_nobody_was_told_of_in_time_is_left_out(clock):
    factories.person(is_staff=True)
    seals.make_seal()
    clock.set(2027, 3, 8)
    tasks.send_monthly_email()
    assert not OutgoingMail.objects.exists()
    clock.set(2027, 4, 2)
    tasks.send_monthly_email()
    assert OutgoingMail.objects.get().key.startswith("month:2027-03:")


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ([], []),
        (["INSTALLERS_FILE", "UPDATER"], []),
        (["INSTALLERS_FILE", "UPDATER", "RESTART_DUE"], ["needs a restart", "paleisti iš naujo"]),
        (["INSTALLERS_FILE"], ["is not getting", "nediegiami"]),
    ],
)
def test_a_due_restart_and_stopped_updates_are_told_in_both_languages(clock, tmp_path, monkeypatch, files, expected):
    for name in ("INSTALLERS_FILE", "UPDATER", "LAST_SUCCESS", "RESTART_DUE"):
        monkeypatch.setattr(debian, name, tmp_path / name)
    for name in files:
        (tmp_path / name).touch()
    monkeypatch.setattr(debian, "periodic_setting", lambda name: "1")
    monkeypatch.setattr(debian, "LONGEST_GAP", timedelta.max)
    factories.person(is_staff=True)
    factories.person(is_staff=True, language="en")
    seals.make_seal()
    clock.set(2027, 3, 3)
    tasks.send_monthly_email()
    first, second = OutgoingMail.objects.all()
    texts = " ".join(f"{first.text} {second.text}".split())
    warnings = ["needs a restart", "paleisti iš naujo", "is not getting", "nediegiami"]
    assert [words for words in warnings if words in texts] == expected
