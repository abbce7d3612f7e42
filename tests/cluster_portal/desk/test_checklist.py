"""Tests of a new portal's checklist: each item is shown until it is done, unless the list is snoozed."""

from datetime import timedelta

import pytest
from allauth.mfa.models import Authenticator
from django.urls import reverse
from django.utils import timezone

from applications.models import DecisionRule
from cluster_portal import __version__
from cluster_portal.desk import start_page
from cluster_portal.desk.models import Snooze
from cluster_portal.desk.start_page import CHECKLIST, open_setup_items
from cluster_portal.desk.tasks import forget_snoozed
from cluster_portal.identity.models import Identity
from cluster_portal.operations.models import Backup
from members.desk.first_steps import APPOINT_VOTERS
from members.models import Member
from members.people.contact_persons import invite_contacts
from members.people.voters import create_voter
from tests.support import factories
from tests.support.fees.factories import fee_settings
from tests.support.forms import filled_in
from tests.support.mail.sink import queued

pytestmark = pytest.mark.django_db


@pytest.fixture
def desk(desk):
    """Return the coordinator's client, on a portal with one founder that has only a name."""
    factories.member("Alfa", is_founder=True, is_coordinator=True)
    return desk


def undone(desk) -> list[str]:
    """Return the URLs of the open checklist items."""
    return [item.url for item in desk.get("/admin/").context["checklist"]]


def adopt_the_rule(desk, coordinator) -> None:
    page = desk.get(reverse("admin:applications_decisionrule_changelist")).content.decode()
    assert reverse("admin:applications_decisionrule_keep") in page
    for _press in range(2):
        assert desk.post(reverse("admin:applications_decisionrule_keep")).url == "/admin/"
    after = desk.get(reverse("admin:applications_decisionrule_changelist"))
    assert (DecisionRule.objects.count(), "keep/" in after.content.decode()) == (1, False)


def test_each_item_is_done_when_the_data_say_so_and_the_list_goes_with_the_last(desk, coordinator):
    coordinator.set_unusable_password()
    coordinator.save()
    Identity.objects.update(duties_lt="", fee_lt="")
    desk.force_login(coordinator)
    identity = "/admin/identity/identity/"
    contacts = {"contact_email": "info@example.org", "postal_address": "Gatvė 1, Vilnius"}
    steps = [
        (
            "/admin/members/transfer/import/",
            lambda: Member.objects.update(company_code="121215434", contact_email="alfa@example.org"),
        ),
        ("/admin/members/member/voters/", lambda: create_voter(Member.objects.get(), coordinator)),
        (f"{identity}?part=first", lambda: Identity.objects.update(**contacts)),
        ("/admin/fees/settings/", lambda: Identity.objects.update(fee_lt="Nemokama")),
        ("/admin/applications/decisionrule/", lambda: adopt_the_rule(desk, coordinator)),
        ("/admin/members/member/invite/", lambda: invite_contacts(Member.objects.all(), coordinator)),
        (f"{identity}?part=terms", lambda: Identity.objects.update(duties_lt="Dalyvauti")),
        ("/admin/mail/outgoingmail/test/", lambda: queued(status="sent", sent_at=timezone.now())),
        ("/paskyra/2fa/", lambda: Authenticator.objects.create(user=coordinator, type="totp", data={})),
        ("/paskyra/password/set/", lambda: Authenticator.objects.create(user=coordinator, type="webauthn", data={})),
    ]
    # The founders' codes, the translation and the successor's name have their own tests.
    assert len(steps) == len(CHECKLIST) - 3
    left = [address for address, _do in steps]
    assert undone(desk) == left
    page = desk.get("/admin/").content.decode()
    for address, do in steps:
        assert f'href="{address}"' in page
        do()
        left.remove(address)
        assert [item.url for item in open_setup_items(coordinator)] == left
    assert "Pirmieji" not in desk.get("/admin/").content.decode()


def test_the_start_page_says_once_that_the_last_step_is_done(desk, monkeypatch):
    monkeypatch.setattr(start_page, "CHECKLIST", [APPOINT_VOTERS])
    assert "Pirmieji" in desk.get("/admin/").text
    create_voter(Member.objects.get(), factories.person())
    last, later = (desk.get("/admin/").text for _visit in range(2))
    assert "Pirmieji" not in last
    assert ("Atlikote visus" in last, "Atlikote visus" in later) == (True, False)


def test_a_step_that_ends_on_another_page_offers_the_way_back_to_the_list(desk):
    Identity.objects.update(fee_lt="")

    def offers_way_back_after_saving() -> bool:
        url = "/admin/identity/identity/1/change/?part=names"
        page = desk.post(url, filled_in(desk.get(url)), follow=True).text
        assert "Išsaugota" in page
        return "Grįžti prie pirmųjų žingsnių" in page

    desk.get("/admin/")
    assert not offers_way_back_after_saving()
    fee_settings()
    assert offers_way_back_after_saving()
    desk.get("/admin/")
    assert not offers_way_back_after_saving()


def test_the_terms_ask_for_the_fee_only_while_none_is_set_and_return_to_the_list(desk):
    url = "/admin/identity/identity/1/change/?part=terms"
    assert "fee_lt" in filled_in(desk.get(url))
    fee_settings()
    fields = filled_in(desk.get(url))
    assert "fee_lt" not in fields
    assert desk.post(url, {**fields, "duties_lt": "Dalyvauti"}).url == "/admin/"
    assert Identity.objects.get().duties_lt == "Dalyvauti"


def test_the_founders_codes_are_asked_for_if_the_list_has_not_brought_them(desk):
    founders = "/admin/members/member/?is_founder__exact=1"
    factories.member("Beta")
    assert founders in undone(desk)
    Member.objects.filter(name="Alfa").update(company_code="121215434")
    assert founders not in undone(desk)


def test_a_trial_leaves_out_what_only_a_server_needs(desk, trial):
    assert not {"/admin/mail/outgoingmail/test/", "/paskyra/2fa/"} & set(undone(desk))


def test_each_sees_what_concerns_them(desk):
    writer = factories.person(is_staff=True, desk_areas=["news"])
    desk.force_login(writer)
    assert undone(desk) == ["/paskyra/2fa/"]


def test_the_list_can_be_put_off_until_a_day_and_shown_again(desk, coordinator):
    tomorrow = timezone.localdate() + timedelta(days=1)
    for come_back in (
        lambda: desk.post(reverse("admin:snooze"), {"wake": ""}),
        lambda: Snooze.objects.update(until=timezone.localdate()),
    ):
        desk.post(reverse("admin:snooze"), {"source": "checklist", "record": "all", "until": tomorrow})
        forget_snoozed()  # The scheduled clean-up must not end the snooze early.
        assert undone(desk) == []
        come_back()
        assert undone(desk)


def test_the_desk_names_its_version(desk):
    assert f"versija {__version__}<" in desk.get("/admin/help/").content.decode()


def test_the_list_of_backups_says_when_there_is_none_or_no_new_one(desk):
    page = reverse("admin:operations_backup_changelist")
    assert "įvykdyti komandą „portal backup“" in desk.get(page).content.decode()
    for hours, is_late in ((30, True), (20, False)):
        Backup.objects.create(made_at=timezone.now() - timedelta(hours=hours), path="a.tar", size=1, is_apart=True)
        assert ("kodėl nėra naujesnės" in desk.get(page).content.decode()) == is_late


@pytest.mark.parametrize("name", ["", "Rasa"])
def test_a_successor_without_a_name_is_asked_for_it(db, name):
    successor = factories.person(is_staff=True, first_name=name, last_name="")
    factories.person(successor=successor)
    assert ("my-details" in [item.page for item in open_setup_items(successor)]) == (not name)
