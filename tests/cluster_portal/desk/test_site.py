"""Tests of the desk's admin site: only the portal's own pages are registered, and records show their history."""

import re
from typing import Any

import pytest
from django.contrib import admin
from django.urls import resolve, reverse
from django.utils import timezone

from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.site import admin_of_view
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from members.models import Area, Mailing, User
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def test_only_the_portals_own_pages_are_on_the_site():
    assert {type(page) for page in admin.site._registry.values() if not isinstance(page, DeskAdmin)} == set()


@pytest.mark.parametrize("name", ["members_member_export", "desk_task_done", "applications_application_close"])
def test_the_page_of_a_view_is_known_however_the_view_is_wrapped(name):
    """Permission for a page covers all its URLs, so each view must be traceable to its page."""
    address = reverse(f"admin:{name}", args=[] if name.endswith("export") else [1])
    page: Any = admin_of_view(resolve(address).func)
    assert name.startswith(f"{page.opts.app_label}_{page.opts.model_name}")


@pytest.mark.django_db(transaction=True)  # The acting user is recorded once per transaction.
def test_the_clusters_data_show_their_history(client, coordinator):
    client.force_login(coordinator)
    page = f"{reverse('admin:identity_identity_change', args=[1])}?part=joining"
    form = client.get(page).context["adminform"].form
    typed = {field.html_name: field.value() or "" for field in form}
    assert client.post(page, {**typed, "fee_lt": "120 eurų per metus"}).status_code == 302
    Identity.objects.update(fee_lt="130 eurų per metus")  # A command or psql would change it like this.
    assert client.get(reverse("admin:identity_identity_history", args=[1])).url.startswith("/admin/log/?of=identity")
    history = re.sub(r"\s+", " ", markup(client.get(page)).split('id="history"')[1])
    assert (
        "Pakeista. <small>(coordinator@example.org)</small><ul><li>Mokestis (lietuviškai): – → 120 eurų per metus"
        in history
    )
    assert "(serveryje)</small><ul><li>Mokestis (lietuviškai): 120 eurų per metus → 130" in history
    assert history.count("→") == 2  # The save time and line endings do not count as changes.


@pytest.mark.parametrize(
    ("name", "section", "shown"), [("area", "history", "Kita sritis"), ("user", "timeline", "ne → taip")]
)
def test_whatever_the_database_keeps_the_history_of_shows_it(client, name, section, shown, founders):
    boss = factories.person(is_staff=True, is_superuser=True)
    client.force_login(boss)
    edits: dict[str, tuple[Any, dict[str, Any]]] = {
        "area": (Area.objects.first(), {"name_lt": "Kita sritis"}),
        "user": (founders[0].voter, {"is_staff": True}),
    }
    record, change = edits[name]
    type(record)._base_manager.filter(pk=record.pk).update(**change)
    page = client.get(reverse(f"admin:members_{name}_change", args=[record.pk]))
    assert shown in markup(page).split(f'id="{section}"')[1]


def button_of_history(page: Any) -> list[str]:
    """Return the targets of the page's “History” links."""
    return re.findall('<a href="([^"]*)" class="historylink">', markup(page))


def test_a_page_leads_to_its_history_below_or_in_the_log(client, coordinator):
    client.force_login(coordinator)
    mail = OutgoingMail.objects.create(to="ona@example.org", subject="A", key="a", due_at=timezone.now())
    for name, record in (("mail_outgoingmail", mail), ("members_area", Area.objects.earliest("pk"))):
        page = client.get(reverse(f"admin:{name}_change", args=[record.pk]))
        log = f"/admin/log/?of={name.replace('_', '.')}:{record.pk}"
        assert button_of_history(page) == (["#history"] if 'id="history"' in page.content.decode() else [log])
        assert client.get(log).status_code == 200


def test_the_log_of_a_record_without_a_history_reads_as_sentences(client, coordinator):
    client.force_login(coordinator)
    mailing = Mailing.objects.create(author=coordinator, subject_lt="A", text_lt="A", roles=["owner"])
    page = reverse("admin:members_mailing_change", args=[mailing.pk])
    form = client.get(page).context["form"]
    typed = {field.html_name: field.value() or "" for field in form}
    assert client.post(page, {**typed, "subject_lt": "B", "text_lt": "C"}).status_code == 302
    log = f"/admin/log/?of=members.mailing:{mailing.pk}"
    assert "Pakeista: tema (lietuviškai) ir tekstas (lietuviškai)" in client.get(log).content.decode()
    User.objects.filter(pk=coordinator.pk).update(language="en")
    assert "Changed subject (Lithuanian) and text (Lithuanian)" in client.get(log).content.decode()


def test_no_list_offers_to_delete_many_at_once(client):
    client.force_login(factories.person(is_staff=True, is_superuser=True))
    factories.founder()
    for page in admin.site._registry.values():
        answer = client.get(reverse(f"admin:{page.opts.label_lower.replace('.', '_')}_changelist"))
        assert 'value="delete_selected"' not in answer.content.decode()
        assert "delete_selected" not in page.get_actions(answer.wsgi_request)


def test_emails_are_called_by_whom_they_were_sent_to(client, coordinator, founders):
    client.force_login(coordinator)
    page = markup(client.get(reverse("admin:members_user_change", args=[founders[0].voter.pk])))
    assert ">Laiškai šiuo adresu</a>" in page
    page = markup(client.get(reverse("admin:members_member_overview", args=[founders[0].pk])))
    assert ">Laiškai nario atstovams</a>" in page


NO_KEYS = ["x", "", "9" * 30, "\0", "²"]


def actions() -> list[tuple[str, str]]:
    """Return (model label, action) for every action of the desk's lists."""
    return [(page.opts.label_lower, str(name)) for page in admin.site._registry.values() for name in page.actions or []]


@pytest.mark.parametrize(("model", "action"), actions())
def test_an_action_on_what_is_no_record_changes_nothing_and_warns(model, action, client, coordinator):
    client.force_login(coordinator)
    page = reverse(f"admin:{model.replace('.', '_')}_changelist")
    for keys in ([key] for key in NO_KEYS):
        answer = client.post(page, {"action": action, "_selected_action": keys}, follow=True)
        assert answer.status_code == 200
        assert [message.level_tag for message in answer.context["messages"]] == ["warning"], keys


@pytest.mark.parametrize("step", ["resend", "discard"])
def test_a_step_for_emails_that_are_none_changes_nothing(step, client, coordinator):
    client.force_login(coordinator)
    for keys in NO_KEYS:
        answer = client.post(reverse(f"admin:mail_outgoingmail_{step}"), {"mails": keys, "confirmed": "1"}, follow=True)
        assert answer.status_code == 200


def test_the_way_from_a_record_to_its_page_leads_to_no_other_table(client, coordinator):
    client.force_login(coordinator)
    member = factories.member("Uosis")
    assert client.get("/admin/r/1/1/").status_code == 404
    page = client.get(reverse("admin:members_member_overview", args=[member.pk]))
    assert f'href="{member.get_absolute_url()}"' in page.text


def test_yes_and_no_are_read_aloud_in_the_persons_language(client, coordinator, founders):
    client.force_login(coordinator)
    event = factories.event()
    for attended in (True, False):
        event.registrations.create(name="Ona", attended=attended)
    record = reverse("admin:members_member_change", args=[founders[0].pk])
    for path in (reverse("admin:news_registration_changelist"), record):
        page = markup(client.get(path))
        assert {*re.findall(r'<img class="yes-or-no" [^>]*alt="(\w+)"', page)} == {"taip", "ne"}
        assert not re.search('alt="(True|False)"', page)


def test_a_list_that_finds_nothing_asks_for_another_word_or_for_less(client, coordinator):
    client.force_login(coordinator)
    members = reverse("admin:members_member_changelist")
    for query, words in (
        ("?q=zzzzqqq", "Įrašykite kitą žodį."),
        ("?q=zzzzqqq+wwwwxxx", "Įrašykite mažiau žodžių arba pašalinkite filtrų."),
        ("?q=zzzzqqq&status__exact=former", "Įrašykite mažiau žodžių arba pašalinkite filtrų."),
    ):
        assert words in client.get(members + query).content.decode()


def test_a_choice_not_made_is_named_in_words(client, coordinator, founders):
    client.force_login(coordinator)
    page = markup(client.get(reverse("admin:members_member_change", args=[founders[0].pk])))
    assert re.search('<option value=""[^>]*>Pasirinkite savivaldybę</option>', page)
    assert "– Pasirinkite –" not in page
    factories.member(municipality_id="LT-25")
    factories.member(municipality_id=None)
    members = markup(client.get(reverse("admin:members_member_changelist")))
    assert {"Be interesų srities", "Be savivaldybės"} <= {*re.findall(r"isnull=True[^>]*>([^<]*)</a>", members)}


def test_nonsense_in_an_address_is_no_failure(client, coordinator):
    """Django would report a broken database for the first URL and look up a nameless field for the second."""
    client.force_login(coordinator)
    members = reverse("admin:members_member_changelist")
    answer = client.get(f"{members}?e=1&is_founder__exact=nonsense")
    assert (answer.status_code, answer["Location"]) == (302, members)
    member = factories.member("Alfa")
    assert client.get(f"{members}{member.pk}/change/?_to_field=").status_code == 200
