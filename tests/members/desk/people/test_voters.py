"""Tests of the page that appoints all founders' voters."""

import pytest
from django.urls import reverse

from cluster_portal.base.required import require_not_none
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import OutgoingMail, Wording
from cluster_portal.mail.words import default_wording
from members.models import Member, Representative, User
from members.people.voters import notify_of_voter_changes
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.accounts import by_code

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("in_english")]
PAGE = "/admin/members/member/voters/"


def founder(name: str, address: str = "") -> Member:
    return factories.member(name, is_founder=True, contact_name="Ona Onaitė", contact_email=address)


def voters() -> dict[str, str]:
    return dict(Representative.objects.filter(role="voter").values_list("member__name", "user__email"))


def only_email_to(address: str) -> str:
    return require_not_none(OutgoingMail.objects.get(to=address).content).text


def test_one_press_appoints_the_contacts_and_everybody_gets_one_email(desk):
    alfa = founder("Alfa", "Ona@alfa.example")
    founder("Beta", factories.person("jonas@beta.example", first_name="Jonas").email)
    earlier = factories.founder("Gama").voter
    editor = alfa.representatives.create(user=factories.person(), role="editor").user
    assert PAGE in desk.get("/admin/").text
    data = filled_in(desk.get(PAGE))

    assert "can vote from" in desk.post(PAGE, data, follow=True).text
    assert "Every founder has a voter" in desk.post(PAGE, data).text

    assert voters() == {"Alfa": "ona@alfa.example", "Beta": "jonas@beta.example", "Gama": earlier.email}
    assert {str(role.user) for role in Representative.objects.all() if role.waits_until} == {"Ona Onaitė", "Jonas"}
    assert notify_of_voter_changes() == 0
    assert "jonas@beta.example" in only_email_to("ona@alfa.example")
    assert "ona@alfa.example" in only_email_to("jonas@beta.example")
    assert only_email_to(earlier.email).count("Naujas balsuotojas:") == 2
    assert only_email_to(earlier.email).count("balsuoti nuo") == 1
    assert only_email_to(editor.email).count("Naujas balsuotojas:") == 1
    assert by_code("ona@alfa.example").get(reverse("ballots:list")).status_code == 200


def test_the_contact_of_two_founders_votes_for_the_one_that_is_chosen(desk):
    fields = [f"email_{founder(name, 'ona@example.org').pk}" for name in ("Alfa", "Beta")]
    data = filled_in(desk.get(PAGE))
    assert "at least one voter" in desk.post(PAGE, data).text
    assert "one founder only" in desk.post(PAGE, data | dict.fromkeys(fields, "ona@example.org")).text
    assert not User.objects.filter(email="ona@example.org").exists()
    assert "Still without a voter: Beta." in desk.post(PAGE, data | {fields[0]: "ona@example.org"}, follow=True).text
    assert "already votes on behalf of Alfa" in desk.post(PAGE, {fields[1]: "ona@example.org"}).text
    assert voters() == {"Alfa": "ona@example.org"}


def test_a_closed_account_is_neither_proposed_nor_accepted(desk):
    closed = factories.person(is_active=False)
    field = f"email_{founder('Alfa', closed.email).pk}"
    assert filled_in(desk.get(PAGE))[field] == ""
    assert "is closed" in desk.post(PAGE, {field: closed.email}).text
    assert voters() == {}


def test_the_administrators_hear_of_staff_who_appoint_themselves(desk, coordinator, superuser):
    founder("Alfa", coordinator.email)
    desk.post(PAGE, filled_in(desk.get(PAGE)))
    assert OutgoingMail.objects.get(kind="own_access").to == superuser.email


def test_a_vote_on_the_same_day_says_when_the_voters_get_their_links(desk, applicant):
    founder("Alfa", "ona@alfa.example")
    desk.post(PAGE, filled_in(desk.get(PAGE)))
    url = reverse("admin:applications_application_open_voting", args=[factories.submitted(applicant).pk])
    page = desk.get(url)
    assert page.context["preview"].recipients == []
    assert "can vote only from" in page.text
    assert "can vote only from" in desk.post(url, follow=True).text


@pytest.mark.parametrize(
    ("edited", "own", "total"),
    [
        (["voter_appointed"], 1, 2),
        (["voters_changed"], 2, 3),
        (["voters_changed", "voters_of_several_changed"], 1, 2),
        (["voter_appointed", "voter_appointed_with_others"], 1, 1),
    ],
)
def test_combining_emails_does_not_bypass_the_clusters_own_texts(desk, edited, own, total):
    for name in edited:
        kind = KINDS[f"members/emails/{name}"]
        text = default_wording(kind, "lt").text
        Wording.objects.create(template=kind.template, language="lt", subject="Our words", text=text)
    for name in ("alfa", "beta", "gama"):
        founder(name, f"ona@{name}.example")
    desk.post(PAGE, filled_in(desk.get(PAGE)))
    hers = OutgoingMail.objects.filter(to="ona@alfa.example")
    assert (sum("Our words" in mail.subject for mail in hers), len(hers)) == (own, total)


@pytest.mark.parametrize("areas", [["applications"], ["applications", "members"]])
def test_a_vote_leads_to_the_page_if_the_user_can_open_it(desk, coordinator, applicant, areas):
    User.objects.filter(pk=coordinator.pk).update(desk_areas=areas)
    founder("<b>Alfa")
    page = desk.get(reverse("admin:applications_application_open_voting", args=[factories.submitted(applicant).pk]))
    assert "have no voter: &lt;b&gt;Alfa" in page.text
    assert (PAGE in page.text) == (desk.get(PAGE).status_code == 200) == ("members" in areas)
