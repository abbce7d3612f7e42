"""Tests that every page and form shows only texts from our Lithuanian catalogue, and truncates no pasted input.

The catalogues of Django and allauth have gaps and mistakes, so we translate their visible messages ourselves.
`tests/messages.py` keeps those entries in our catalogue.
"""

import re
from collections.abc import Iterator
from itertools import product
from typing import Any

import polib
import pytest
from django import forms
from django.conf import settings
from django.contrib import admin
from django.contrib.admin.models import CHANGE, LogEntry
from django.forms import BaseForm, BaseFormSet
from django.urls import URLPattern, reverse
from django.utils import timezone
from django.utils.translation import trans_real

from applications.form.sections import SECTION_FORMS
from applications.models import Application
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.models import Note, Task
from cluster_portal.identity.models import Identity
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import BadAddress
from members import certificates
from members.desk.steps import STEPS
from members.mail.mailings import create_draft_mailing
from members.models import Member, Representative, Transfer, User
from news.models import Post
from tests.support import factories
from tests.support.savepoints import taken_back

pytestmark = pytest.mark.django_db
CUTTING = re.compile(r"<[^>]* maxlength=[^>]*>")
BAD_VALUES = ["", "-9", "x" * 6000]
CLOCKS_CHANGE = "2027-03-28T03:30"  # Daylight saving skips this time in Lithuania.


@pytest.fixture(scope="module")
def our_ids() -> set[str]:
    """Return our message ids and their translations, because the admin translates model names a second time."""
    entries = polib.pofile(str(settings.LOCALE_PATHS[0] / "lt" / "LC_MESSAGES" / "django.po"))
    ids = {f"{entry.msgctxt}\x04{entry.msgid}" if entry.msgctxt else entry.msgid for entry in entries}
    return ids | {entry.msgstr for entry in entries}


class Visitor:
    """A client that records texts from other catalogues than ours, and fields that would truncate input."""

    def __init__(self, client: Any, asked: set[str], filled: set[Any]) -> None:
        self.client = client
        self.asked = asked
        self.filled = filled
        self.foreign: dict[str, str] = {}
        self.cutting: dict[str, str] = {}

    def note(self, where: str) -> None:
        for text in self.asked:
            self.foreign.setdefault(text, where)
        self.asked.clear()

    def get(self, path: str, data: Any = None) -> Any:
        response = self.client.get(path, data)
        if response.streaming:
            list(response.streaming_content)
        else:
            self.cutting |= dict.fromkeys(CUTTING.findall(response.content.decode(errors="replace")), path)
        for form in forms_of(response):
            for text in error_texts(form):
                str(text)
        self.note(f"GET {path} {data or ''}")
        return response

    def post(self, path: str, data: Any = None) -> Any:
        response = self.client.post(path, data or {})  # Any message from this request appears on the next page.
        if response.streaming:
            list(response.streaming_content)
        self.note(f"POST {path} {str(data or '')[:80]}")
        return response

    def fill_in(self, path: str) -> bool:
        """Open the page and submit its forms with each bad value in every field. Return whether it has forms.

        Forms that were already tried on another page are skipped. All changes to the database are rolled back.
        """
        response = self.get(path)
        if not (found := list(forms_of(response))):
            return False
        met = response.resolver_match.view_name, *sorted({(type(form).__name__, *form.fields) for form in found})
        if met not in self.filled:
            self.filled.add(met)
            with taken_back():
                self.send_back(path, found, response.content.decode())
        return True

    def send_back(self, path: str, found: list[BaseForm], page: str) -> None:
        kept = {
            bound.html_name: bound.value()
            for form in found
            for bound in form
            if isinstance(bound.field.widget, forms.HiddenInput) and bound.value() is not None
        }
        fields = {
            bound.html_name: bound
            for form in found
            for bound in form
            if bound.html_name not in kept and "__prefix__" not in bound.html_name
        }
        for value in BAD_VALUES:
            typed = {
                name: CLOCKS_CHANGE if isinstance(bound.field, forms.DateTimeField) and value == "-9" else value
                for name, bound in fields.items()
            }
            self.post(path, kept | typed)
        good = {name: bound.value() for name, bound in fields.items() if bound.value() not in (None, "", False)}
        for button in re.findall(r'name="(_save|_continue|_addanother)"', page) or ["_save"]:
            self.post(path, kept | good | {button: "1"})


def forms_of(response: Any) -> Iterator[BaseForm]:
    """Yield the forms in the response's context, including those of formsets."""
    for layer in response.context or []:
        for name, value in list(layer.flatten().items()) if hasattr(layer, "flatten") else []:
            if isinstance(value, BaseForm):
                yield value
            elif isinstance(value, BaseFormSet):
                yield from formset_forms(value)
            elif name == "adminform":
                yield value.form


def formset_forms(formset: BaseFormSet) -> Iterator[BaseForm]:
    yield formset.management_form
    yield from formset.forms
    yield formset.empty_form


def error_texts(form: BaseForm) -> Iterator[Any]:
    """Yield every error message that the form's fields and their validators can produce."""
    for field in form.fields.values():
        yield from field.error_messages.values()
        yield from (validator.message for validator in field.validators if hasattr(validator, "message"))


@pytest.fixture
def visit(monkeypatch, our_ids, client):
    """Provide a function that creates a `Visitor` for a user or a stranger, and track the translated messages."""
    asked: set[str] = set()
    filled: set[Any] = set()  # These are the forms that any visitor has already tried.
    catalogue = trans_real.translation("lt")

    def watch(name: str) -> None:
        original = getattr(catalogue, name)

        def translate(text: str, *arguments: Any) -> str:
            if text not in our_ids:
                asked.add(text)
            return original(text, *arguments)

        monkeypatch.setattr(catalogue, name, translate)

    watch("gettext")
    watch("ngettext")

    def visitor(email: str = "") -> Visitor:
        client.logout()
        if email:
            client.force_login(User.objects.get(email=email))
        asked.clear()
        return Visitor(client, asked, filled)

    return visitor


def add_what_the_demo_lacks() -> None:
    """Create a record for each desk page that the demo leaves empty."""
    coordinator = User.objects.get(email="coordinator@example.org")
    member = require_not_none(Member.objects.first())
    Note.objects.create(record=member, text="Skambinome.", author=coordinator)
    for record in (member, None):
        Task.objects.create(record=record, text="Paskambinti", assignee=coordinator, due_on=timezone.localdate())
    certificates.issue_certificate(member, coordinator)
    create_draft_mailing(Member.objects.all(), coordinator)
    BadAddress.objects.create(address="nera@example.org", answer="550 No such user", since=timezone.now())
    Transfer.objects.create(person=coordinator, what="members", file="nariai.csv", rows=1)
    member.description_lt = "Ilgas aprašymas. " * 50  # The log shows only the start of a long text.
    member.save()
    LogEntry.objects.log_actions(coordinator.pk, [member], CHANGE, [{"changed": {}}], single_object=True)


def desk_pages() -> Iterator[list[str]]:
    """Yield a list of URLs for each desk page: first for missing records, then for some existing ones."""
    for model, model_admin in admin.site._registry.items():
        records = model_admin.model.objects.order_by("pk")[: 12 if model is Application else 2]
        keys = ["9999999", "x", *(str(row.pk) for row in records)]
        values = {
            "pk": [key for key in keys if key.isdecimal()],
            "object_id": keys,
            "kind": [*STEPS, "nera"],
            "language": ["lt"],
            "file": ["9999999"],
            "template": list(KINDS)[:2],
        }
        for pattern in model_admin.get_urls():
            if isinstance(pattern, URLPattern) and pattern.name:
                parameters = list(pattern.pattern.converters)
                for kind in values["kind"] if "kind" in parameters else [""]:
                    of_one = {**values, "kind": [kind]}
                    yield [
                        reverse(f"admin:{pattern.name}", args=chosen)
                        for chosen in product(*(of_one[name] for name in parameters))
                    ]


def go_through_the_lists(desk: Visitor) -> None:
    """Visit every desk list and run every action on it.

    Only the member list is also visited empty, filtered, with invalid parameters and as a pop-up, because all lists use
    the same texts for these.
    """
    for model, model_admin in admin.site._registry.items():
        path = reverse(f"admin:{model._meta.app_label}_{model._meta.model_name}_changelist")
        page = desk.get(path)
        changelist = page.context.get("cl") if page.context else None
        if changelist and changelist.formset:  # This list has editable fields.
            rows = [changelist.formset.management_form, *changelist.formset.forms]
            kept = {bound.html_name: bound.value() for form in rows for bound in form if bound.value() is not None}
            for value in BAD_VALUES:
                typed = {f"form-0-{name}": value for name in model_admin.list_editable}
                desk.post(path, {**kept, **typed, "_save": "1"})
        keys = [row.pk for row in model_admin.model.objects.all()[:3]]
        orders = [(action, keys) for action in model_admin.actions or []]
        if model is Member:
            for query in ("?q=qqqqqq", "?nera=1", "?_popup=1", "?all=1", "?p=99", "?_facets=True", "?o=1"):
                desk.get(path + query)
            for spec in page.context["cl"].filter_specs:
                *_others, choice = spec.choices(changelist)
                desk.get(path + choice["query_string"])
            orders += product(["", "nera", *model_admin.actions], ([], keys, ["x"]))
        for action, chosen in orders:
            desk.post(path, {"action": action, "_selected_action": chosen, "index": "0"})


def test_the_desk_is_in_our_words(visit, demo):
    add_what_the_demo_lacks()
    desk = visit("coordinator@example.org")
    for path in (
        "",
        "?show=housekeeping",
        "nera/",
        "jsi18n/",
        "members/",
        "login/",
        "password_change/",
        "autocomplete/",
    ):
        desk.get(f"/admin/{path}")
    go_through_the_lists(desk)
    for addresses in desk_pages():
        any(map(desk.fill_in, addresses))  # A page has the same forms for every record, so one that opens is enough.
    assert (desk.foreign, desk.cutting) == ({}, {})


def portal_pages() -> dict[str, list[str]]:
    """Return the pages with forms by the user who may open them. The key "" is an anonymous visitor."""
    accounts = ["account_login", "account_reset_password", "account_request_login_code"]
    personal = [
        "account_email",
        "account_change_password",
        "account_set_password",
        "account_logout",
        "account_reauthenticate",
        "mfa_index",
        "mfa_activate_totp",
        "mfa_deactivate_totp",
        "mfa_generate_recovery_codes",
        "mfa_view_recovery_codes",
        "my-details",
        "ask-erasure",
        "log-ins",
        "announcements",
        "my-organisation",
        "applications:list",
        "applications:new",
        "ballots:list",
    ]
    mine = Application.objects.filter(applicant__email="applicant@example.org")
    sections = [reverse("applications:section", args=[one.pk, name]) for one in mine for name in SECTION_FORMS]
    rooms = ["detail", "review", "attachments", "withdraw", "answer", "colleagues"]
    owner = Representative.objects.select_related("member").get(user__email="member@example.org")
    return {
        "": [
            *(reverse(name) for name in [*accounts, "account_confirm_login_code", "account_reset_password_done"]),
            reverse("account_reset_password_from_key", args=["1", "nera"]),
            reverse("account_confirm_email", args=["nera"]),
            reverse("account_inactive"),
            reverse("account_email_verification_sent"),
            reverse("news:subscribe"),
            reverse("news:confirm", args=["nera"]),
            reverse("mail-leave", args=["nera"]),
            reverse("ballots:link", args=["nera"]),
            reverse("invitation", args=["nera"]),
            *(
                reverse(name)
                for name in ("home", "search", "about", "how-to-join", "personal-data", "open-data", "embed")
            ),
            reverse("members:list"),
            reverse("members:list") + "?kind=nera&q=qqqqq&founded_from=x&page=99",
            *(reverse("members:list") + f"?view={view}" for view in ("map", "matches")),
            reverse("news:list"),
            *(member.get_absolute_url() for member in Member.objects.all()),
            *(post.get_absolute_url() for post in Post.objects.all()),
            "/nera/",
        ],
        "applicant@example.org": [
            *map(reverse, personal),
            *sections,
            *(reverse(f"applications:{room}", args=[one.pk]) for one in mine for room in rooms),
        ],
        "member@example.org": [
            *map(reverse, personal),
            reverse("organisation-people", args=[owner.member.slug]),
            *(
                reverse(name, args=[owner.member.slug, owner.user_id])
                for name in ("organisation-person", "organisation-person-remove")
            ),
        ],
        "aedilis@example.org": [
            *map(reverse, personal),
            *(
                reverse(f"ballots:{room}", args=[one.pk])
                for one in Application.objects.all()
                for room in ("detail", "recuse", "object")
            ),
        ],
    }


# These are typical mistakes on the account pages, one per entry.
MISTAKES = [
    ("account_login", {"login": "applicant@example.org", "password": "wrong-one"}),
    ("account_confirm_login_code", {"code": "ABCDEF"}),
    ("account_reset_password", {"email": "nera@example.org"}),
    ("account_request_login_code", {"email": "nera@example.org"}),
    ("account_request_login_code", {"email": "applicant@example.org"}),
    ("account_confirm_login_code", {"code": "ABCDEF"}),
]
MISTAKES_INSIDE = [
    ("account_email", {"action_add": "", "email": "applicant@example.org"}),
    ("account_email", {"action_add": "", "email": "member@example.org"}),
    ("account_email", {"action_add": "", "email": "kitas@example.org"}),
    ("account_email", {"action_send": "", "email": "kitas@example.org"}),
    ("account_email", {"action_primary": "", "email": "kitas@example.org"}),
    ("account_email", {"action_remove": "", "email": "applicant@example.org"}),
    ("account_email", {"action_remove": "", "email": "kitas@example.org"}),
    ("account_change_password", {"oldpassword": "wrong", "password1": "a"}),
    ("account_change_password", {"oldpassword": "klasteris-2020", "password1": "applicant"}),
    ("account_change_password", {"oldpassword": "klasteris-2020", "password1": "trys-arkliai"}),
    ("mfa_activate_totp", {"code": "123456"}),
    ("account_reauthenticate", {"password": "wrong"}),
    ("account_reauthenticate", {"password": "trys-arkliai"}),
    ("mfa_activate_totp", {"code": "123456"}),
    ("account_logout", {}),
]


def test_the_portal_is_in_our_words(visit, demo):
    found: dict[str, str] = {}
    for email, mistakes in (("", MISTAKES), ("applicant@example.org", MISTAKES_INSIDE)):
        visitor = visit(email)
        for name, data in mistakes:
            visitor.post(reverse(name), data)
        found |= visitor.foreign | visitor.cutting
    for email, paths in portal_pages().items():
        visitor = visit(email)
        for path in paths:
            (visitor.get if path.endswith("/logout/") else visitor.fill_in)(path)
        found |= visitor.foreign | visitor.cutting
    assert found == {}


def test_the_page_that_sets_a_portal_up_is_in_our_words(visit, bare):
    factories.person("root@example.org", is_staff=True, is_superuser=True)
    found: dict[str, str] = {}
    for email in ("", "root@example.org"):
        visitor = visit(email)
        visitor.get(reverse("home"))  # The portal is not open yet.
        found |= visitor.foreign
    page = reverse("admin:identity_set_up")
    visitor.fill_in(page)
    names = {"name_lt": "Alfa", "name_genitive_lt": "Alfos", "name_en": "Alfa"}
    for mistake in (
        {"founders": "A\nA", "coordinator": "A", "areas": "A | B\nA | C"},
        {"founders": "A", "coordinator": "B", "areas": "A"},
        {"founders": "A", "coordinator": "A", "areas": "A | B", "primary_colour": "#ffff00"},
    ):
        visitor.post(page, {**names, **mistake})
    assert found | visitor.foreign == {}
    assert not Identity.objects.exists()


def test_the_desks_scripts_count_in_lithuanian(client, superuser):
    client.force_login(superuser)
    words = client.get(reverse("admin:jsi18n")).content.decode()
    counted = ("Pasirinktas %(sel)s", "Pasirinkti %(sel)s", "Pasirinkta %(sel)s")
    assert [form in words for form in counted] == [True, True, True]
