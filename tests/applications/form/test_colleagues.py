"""Tests of applications that several people fill in: their permissions, history and roles after admission."""

import re
from typing import Any

import pytest
from django.test import Client
from django.urls import reverse

from applications.models import Application, ApplicationAccessRequest, Colleague
from applications.workflow import admission, joining
from cluster_portal.base.required import require_not_none
from cluster_portal.mail.models import OutgoingMail
from members.models import Representative, User
from members.people.invitations import submit_access_request
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.desk_pages import waits
from tests.support.markup import markup

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


def invited(draft: Application, role: str, email: str = "", **fields: Any) -> User:
    """Invite a colleague to the draft, accept the invitation, and return the user."""
    person = factories.person(email or None, **fields)
    page = reverse("applications:colleagues", args=[draft.pk])
    assert browser_of(draft.applicant).post(page, {"email": person.email, "role": role}).url == page
    mail = require_not_none(OutgoingMail.objects.filter(to=person.email).order_by("pk").last())
    path = require_not_none(re.search(r"https?://[^/]+(\S*/(?:kvietimas|invitation)/\S+/)", mail.text))[1]
    name = {"first_name": "Petras", "last_name": "Petraitis"}
    assert browser_of(person).post(path, name).url.endswith(f"/{draft.pk}/")
    return person


@pytest.mark.parametrize(
    ("language", "subjects"),
    [
        ("lt", ["Kvietimas kartu pildyti prašymą: „Alfa“", "Pasikeitė prašymo pildytojai: „Alfa“"]),
        ("en", ["Invitation to work on an application: “Alfa”", "Who works on the application has changed: “Alfa”"]),
    ],
)
def test_a_colleagues_emails_speak_of_the_application(applicant, language, subjects):
    User.objects.update(language=language)
    colleague = invited(factories.application(applicant, name="Alfa"), "viewer", language=language)
    emailed = OutgoingMail.objects.filter(to__in=[colleague.email, applicant.email]).order_by("pk")
    assert [mail.subject for mail in emailed] == subjects


@pytest.mark.parametrize("role", [{}, {"role": ""}, {"role": "boss"}])
def test_an_invitation_begins_with_a_role_and_without_one_is_refused_with_what_was_typed(draft, role):
    alfa = factories.member("Alfa")
    Representative.objects.create(member=alfa, user=draft.applicant, role="owner")
    for page in (reverse("applications:colleagues", args=[draft.pk]), reverse("organisation-people", args=["alfa"])):
        client = browser_of(draft.applicant)
        assert client.get(page).context["form"]["role"].value() == "editor"
        refused = client.post(page, {"email": "petras@example.org", **role})
        assert refused.status_code == 422
        assert refused.context["form"].errors == {"role": ["Pasirinkite vaidmenį."]}
        assert 'value="petras@example.org"' in refused.content.decode()


def form_of(client: Client, page: str) -> dict[str, Any]:
    form = client.get(page).context["form"]
    return {name: value for name in form.fields if (value := form[name].value()) not in (None, "", [])}


def test_an_editor_fills_in_and_only_the_applicant_submits(draft, applicant):
    editor = browser_of(invited(draft, "editor"))
    page = reverse("applications:section", args=[draft.pk, "organisation"])
    assert editor.post(page, {**form_of(editor, page), "address": "Nauja g. 1"}).status_code == 302
    draft.refresh_from_db()
    assert draft.address == "Nauja g. 1"
    review = reverse("applications:review", args=[draft.pk])
    shown = markup(editor.get(review))
    assert "Pateikti prašymą" not in shown
    assert f'<a href="mailto:{applicant.email}">{applicant.email}</a>' in shown
    Application.objects.update(consented_at=None)
    assert editor.post(review, {"consent": "on"}).url == draft.get_absolute_url()
    assert editor.post(reverse("applications:withdraw", args=[draft.pk])).status_code == 302
    draft.refresh_from_db()
    assert (draft.status, draft.consented_at) == ("draft", None)
    assert browser_of(applicant).post(review, {"consent": "on"}).status_code == 302
    draft.refresh_from_db()
    assert draft.status == "submitted"


def test_a_viewer_sees_and_changes_nothing(draft):
    viewer = browser_of(invited(draft, "viewer"))
    assert viewer.get(draft.get_absolute_url()).status_code == 200
    assert str(draft) in viewer.get("/prasymai/").content.decode()
    page = reverse("applications:section", args=[draft.pk, "organisation"])
    assert viewer.get(page).url == draft.get_absolute_url()
    assert viewer.post(page, {"name": "Kita"}).status_code == 403
    assert viewer.get(reverse("applications:review", args=[draft.pk])).url == draft.get_absolute_url()
    assert viewer.get(reverse("applications:attachments", args=[draft.pk])).url == draft.get_absolute_url()
    colleagues = reverse("applications:colleagues", args=[draft.pk])
    assert viewer.post(colleagues, {"email": "a@example.org", "role": "editor"}).status_code == 403
    draft.refresh_from_db()
    assert draft.name != "Kita"


def test_only_the_applicant_answers_the_coordinator(draft, applicant, coordinator):
    editor = browser_of(invited(draft, "editor"))
    joining.submit(draft, applicant)
    joining.request_information(draft, coordinator, "Kiek turite darbuotojų?")
    assert 'name="answer"' not in editor.get(draft.get_absolute_url()).content.decode()
    editor.post(reverse("applications:answer", args=[draft.pk]), {"answer": "Penkis."})
    draft.refresh_from_db()
    assert draft.status == "information_requested"


def test_whoever_is_sent_away_or_leaves_sees_nothing_more(draft, applicant):
    one = invited(draft, "editor")
    other = invited(draft, "viewer")
    for person, by in ((one, applicant), (other, other)):
        right = Colleague.objects.of(person).get()
        stranger = browser_of(factories.person())
        revoke = reverse("applications:colleague-revoke", args=[draft.pk, right.pk])
        assert stranger.post(revoke).status_code == 404
        assert browser_of(by).post(revoke).status_code == 302
        assert browser_of(person).get(draft.get_absolute_url()).status_code == 404
        assert draft.get_absolute_url() not in browser_of(person).get("/prasymai/").content.decode()
    assert not Colleague.objects.filter(revoked_at=None).exists()


def test_a_colleague_cannot_send_another_away(draft):
    one = invited(draft, "editor")
    other = invited(draft, "viewer")
    right = Colleague.objects.of(other).get()
    assert browser_of(one).post(reverse("applications:colleague-revoke", args=[draft.pk, right.pk])).status_code == 403
    assert Colleague.objects.of(other).exists()


def test_another_invitation_changes_the_role(draft):
    person = invited(draft, "viewer", "petras@example.org")
    page = reverse("applications:colleagues", args=[draft.pk])
    browser_of(draft.applicant).post(page, {"email": person.email, "role": "editor"})
    mail = require_not_none(
        OutgoingMail.objects.filter(to=person.email, key__startswith="colleague:").order_by("pk").last()
    )
    browser_of(person).post(require_not_none(re.search(r"https?://[^/]+(/kvietimas/\S+/)", mail.text))[1])
    assert Colleague.objects.of(person).get().role == "editor"


def test_the_history_says_who_changed_which_fields(draft, applicant):
    editor = invited(draft, "editor", "petras@example.org")
    for person, changed in ((applicant, {"address": "Kita g. 2"}), (editor, {"address": "Nauja g. 1"})):
        client = browser_of(person)
        page = reverse("applications:section", args=[draft.pk, "organisation"])
        client.post(page, {**form_of(client, page), **changed})
        client.post(page, {**form_of(client, page), **changed})  # The repeated request changes nothing.
    client = browser_of(editor)
    page = reverse("applications:section", args=[draft.pk, "activity"])
    client.post(page, {**form_of(client, page), "summary_lt": "Kita santrauka.", "areas": [draft.areas.all()[0].pk]})
    assert [(edit.person, str(edit)) for edit in draft.edits.all()] == [
        (editor, "adresas, interesai klasteryje, santrauka (lietuviškai)"),
        (applicant, "adresas"),
    ]
    assert "petras@example.org" in browser_of(applicant).get(f"/prasymai/{draft.pk}/kolegos/").content.decode()


def test_who_filled_it_in_edits_the_members_page(draft, applicant, coordinator, founders):
    editor = invited(draft, "editor")
    viewer = invited(draft, "viewer")
    approved = factories.approved(applicant, coordinator, founders)
    Colleague.objects.update(organisation=approved)
    member = require_not_none(admission.admit(approved, coordinator).member)
    assert set(member.representatives.values_list("user", "role")) == {(applicant.pk, "owner"), (editor.pk, "editor")}
    announced = OutgoingMail.objects.filter(key__startswith="post:")
    assert announced.filter(to=editor.email).count() == 1
    assert not announced.filter(to=viewer.email).exists()


def test_a_colleague_asks_for_access_and_the_applicant_gives_it(applicant, coordinator):
    application = factories.submitted(applicant, name="Slaptas vardas")
    person = factories.person("petras@example.org")
    asked = submit_access_request(
        ApplicationAccessRequest(person=person, organisation=application, asked_for="301844044")
    )
    assert "Slaptas" not in browser_of(person).get(asked.get_absolute_url()).content.decode()
    assert browser_of(person).get(application.get_absolute_url()).status_code == 404
    assert browser_of(applicant).post(asked.get_absolute_url(), {"role": "viewer"}).status_code == 302
    assert browser_of(person).get(application.get_absolute_url()).status_code == 200
    User.objects.filter(pk=applicant.pk).update(is_active=False)
    other = submit_access_request(
        ApplicationAccessRequest(person=factories.person(), organisation=application, asked_for="301844044")
    )
    assert ApplicationAccessRequest.waiting_for_coordinator().get() == other
    assert "applications-access" in waits(browser_of(coordinator))
