"""Tests of the personal data download, and that both the download and erasure cover every table."""

import pytest
from allauth.account.models import EmailAddress
from django.apps import apps
from django.contrib.contenttypes.fields import GenericForeignKey
from django.db import models
from django.test.utils import isolate_apps
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import override

from applications.workflow import joining
from cluster_portal.base.concurrency import ConcurrencyLimit
from cluster_portal.desk.models import Note
from cluster_portal.mail.models import OutgoingMail
from members.models import Representative, User
from members.people import emails
from members.privacy import download
from members.privacy.erasure import anonymise
from members.privacy.member_tables import OF_MEMBER
from members.privacy.tables import TABLES, WITHOUT_PERSONAL_DATA
from tests.support import factories
from tests.support.members.privacy import ADDRESS, JOB_TITLE, NAME, PHONE, downloaded, named_in

FREE_NAMES = {"name", "first_name", "last_name", "full_name"}
OF_PEOPLE = ("contact", "person", "phone", "email")


def looks_like_a_person(field) -> bool:
    """Return whether the field could identify a person: a user, an email or IP address, a name, or any JSON."""
    if field.is_relation:
        return getattr(field, "related_model", None) is User
    if isinstance(field, models.EmailField | models.GenericIPAddressField | models.JSONField):
        return True
    is_text = isinstance(field, models.CharField | models.TextField)
    return is_text and (field.name in FREE_NAMES or any(word in field.name for word in OF_PEOPLE))


def names_people(model) -> bool:
    """Return whether the model's rows could identify a person. A history model follows the model it tracks."""
    fields = [*model._meta.local_fields, *model._meta.private_fields]
    if any(isinstance(field, GenericForeignKey) or looks_like_a_person(field) for field in fields):
        return True
    recorded = next((field.related_model for field in fields if field.name == "pgh_obj"), None)
    return recorded is not None and names_people(recorded)


def forgotten(found) -> list[str]:
    """Return the models that could identify people but are not in `TABLES` or `WITHOUT_PERSONAL_DATA`."""
    known = {kept.model for kept in TABLES} | set(WITHOUT_PERSONAL_DATA)
    real = [model for model in found if model._meta.managed and not model._meta.proxy]
    return sorted(model._meta.label for model in real if names_people(model) and model._meta.label not in known)


WHAT_TO_DO = """
{models}: these tables may name people, but neither the download of one's data nor erasing a person covers them.
Register each in the list TABLES, as one line that serves both:
    PersonalDataTable("key_in_json", "app.Model", _("Title in the PDF"), "fields that the person gets",
        "field_with_the_person")
  of members, or of an app below it: members/privacy/tables.py; of applications: applications/privacy.py;
  another app: a list of its own, which cluster_portal/contents.py adds.
The rows are deleted when the person is erased. Otherwise add erase=function(user), or stays="why they are left".
Rows that know an address but no account: addressed("email") in the place of the field's name.
A table that names no person after all goes into WITHOUT_PERSONAL_DATA there, with the reason.
"""


@pytest.mark.lint
def test_every_table_that_names_people_is_in_the_download_and_in_the_erasing():
    missing = forgotten(apps.get_models(include_auto_created=True))
    assert not missing, WHAT_TO_DO.format(models=", ".join(missing))


@isolate_apps()  # No app label is passed, because that app's `ready()` would run again.
def test_a_table_that_is_left_out_is_named():
    def table(name: str, **fields):
        of_members = type("Meta", (), {"app_label": "members"})
        return type(name, (models.Model,), {"__module__": __name__, "Meta": of_members, **fields})

    found = forgotten(
        [
            table("ByAccount", guest=models.ForeignKey(User, models.CASCADE)),
            table("ByAddress", to=models.EmailField()),
            table("ByClient", client=models.GenericIPAddressField()),
            table("ByName", invited_person=models.TextField()),
            table("Nobody", colour=models.TextField()),
            User,
        ]
    )
    assert found == ["members.ByAccount", "members.ByAddress", "members.ByClient", "members.ByName"]


def test_no_line_is_left_of_a_table_that_is_gone():
    models_there = {model._meta.label for model in apps.get_models(include_auto_created=True)}
    assert {kept.model for kept in TABLES} | {part.model for part in OF_MEMBER} | set(
        WITHOUT_PERSONAL_DATA
    ) <= models_there
    for parts in (TABLES, OF_MEMBER):
        keys = [part.key for part in parts]
        assert len(keys) == len(set(keys))


def test_every_value_has_a_lithuanian_label():
    def labels(language: str) -> set[tuple[str, str, str]]:
        with override(language):
            return {
                (part.key, path, download.translated_column_label(part, path))
                for part in parts
                for path in part.fields.split()
            }

    parts = [*TABLES, *OF_MEMBER]
    assert labels("lt") & labels("en") == set()


@pytest.fixture
def somebody(db, coordinator, founders):
    """Return a person whose data is in many tables."""
    person = factories.person(ADDRESS, first_name="Žygimantė", last_name=NAME, job_title=JOB_TITLE, phone=PHONE)
    contact = {"contact_name": f"Žygimantė {NAME}", "contact_email": ADDRESS, "contact_phone": "+37061234567"}
    member = factories.member("Alfa", public_contact=f"Žygimantė {NAME}, pardavimai", **contact)
    Representative.objects.create(member=member, user=person, role="owner")
    Note.objects.create(record=person, author=coordinator, text=f"{NAME} prašė paskambinti.")
    other = factories.person()
    joining.withdraw(factories.submitted(other, contact_name=NAME, contact_email=ADDRESS), other)
    joining.withdraw(factories.submitted(person, contact_name=NAME, contact_email=ADDRESS), person)
    factories.application(person, name="Juodraštis", contact_name=NAME)
    return person


def test_one_press_gives_all_that_is_kept(client, somebody):
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    client.force_login(somebody)
    data, pdf = downloaded(client)
    assert pdf.startswith(b"%PDF")
    person, (organisation,) = data["person"], data["organisations"]
    assert [person["account"][0][one] for one in ("last_name", "job_title", "phone")] == [NAME, JOB_TITLE, PHONE]
    assert [note["text"] for note in person["notes"]] == [f"{NAME} prašė paskambinti."]
    assert [role["member_name"] for role in person["roles"]] == ["Alfa"]
    assert [one["name"] for one in person["contact_of_members"]] == ["Alfa"]
    assert [one["name"] for one in person["public_contact_of_members"]] == ["Alfa"]
    assert len(person["applications"]) == 2
    assert len(person["contact_in_applications"]) == 2
    assert {mail["to"] for mail in person["emails"]} == {ADDRESS}
    assert [organisation["record"][0][one] for one in ("name", "contact_phone")] == ["Alfa", "+370 612 34567"]
    assert [one["user_email"] for one in organisation["people"]] == [ADDRESS]


def test_who_works_on_everything_downloads_it_for_the_person_on_record(client, coordinator, somebody, monkeypatch):
    address = reverse("admin:members_user_data", args=[somebody.pk])
    client.force_login(factories.person(is_staff=True, desk_areas=["members"]))
    assert client.get(address).status_code == 403
    client.force_login(coordinator)
    log = f"/admin/log/?of=members.user:{somebody.pk}"
    with monkeypatch.context() as busy:
        busy.setattr(download, "DOWNLOADS", ConcurrencyLimit(at_once=0, waiting=0))
        assert client.get(address).status_code == 503
    assert "Atsisiųsti asmens duomenys" not in client.get(log).content.decode()
    assert downloaded(client, address)[0]["person"]["account"][0]["email"] == ADDRESS
    assert "Atsisiųsti asmens duomenys" in client.get(log).content.decode()


def test_an_editor_gets_nothing_of_the_organisation(client, somebody):
    somebody.representations.update(role="editor")
    client.force_login(somebody)
    assert downloaded(client)[0]["organisations"] == []


def test_nothing_of_an_address_that_was_never_confirmed(client, somebody):
    strangers = "stranger@example.org"
    emails.email_account_created(factories.person(strangers))
    OutgoingMail.objects.update(status="sent", sent_at=timezone.now())
    EmailAddress.objects.create(user=somebody, email=strangers, verified=False)
    client.force_login(somebody)
    assert strangers not in {mail["to"] for mail in downloaded(client)[0]["person"]["emails"]}
    somebody.representations.all().delete()
    anonymise(somebody)
    assert OutgoingMail.objects.filter(to=strangers).count() == 1


def test_a_rejection_is_not_told_by_the_download(client, applicant, coordinator, founders):
    factories.rejected(applicant, coordinator, founders)
    client.force_login(applicant)
    (application,) = downloaded(client)[0]["person"]["applications"]
    assert (application["public_status"], application["told_on"], application["told_reason"]) == ("voting", None, "")


def test_nothing_in_the_database_names_an_erased_person(somebody):
    """Every column is searched, to catch those that the erasure code overlooks."""
    somebody.representations.all().delete()
    assert {"members_user", "members_member", "desk_note", "applications_application"} <= named_in()
    anonymise(somebody)
    assert named_in() == set()
