"""Tests that an admitted application's pages follow the membership."""

from datetime import date

import pytest
from django.urls import reverse

from applications.workflow import joining
from cluster_portal.mail.models import OutgoingMail
from members.models import Member
from news.models import Post
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


@pytest.fixture
def application(client, applicant, coordinator, founders):
    client.force_login(applicant)
    return factories.in_status("admitted", applicant, coordinator, founders)


def change_member(application, **fields):
    Member.objects.filter(pk=application.member_id).update(**fields)


@pytest.mark.parametrize(
    ("status", "badge", "sentence"),
    [
        ("active", "Member", "Your organisation is a member of the cluster."),
        ("suspended", "Membership suspended", "was admitted on 4 May 2021. Its membership is suspended."),
        ("former", "Membership ended", "was admitted on 4 May 2021. Its membership has ended."),
    ],
)
def test_the_applicant_reads_how_the_membership_stands(client, application, status, badge, sentence):
    change_member(application, status=status, joined_on=date(2021, 5, 4))
    page = markup(client.get(f"/en/applications/{application.pk}/")).replace("\xa0", " ")
    assert sentence in page
    assert "Invite a colleague" not in page
    assert (">Member<" in page) is (status == "active")
    assert f">{badge}<" in markup(client.get("/en/applications/"))


@pytest.mark.parametrize("status", ["active", "suspended", "former"])
@pytest.mark.parametrize("is_representative", [True, False])
def test_the_applicant_gets_only_links_that_open(client, application, status, is_representative):
    change_member(application, status=status)
    if not is_representative:
        application.member.representatives.all().delete()
    page = client.get(application.get_absolute_url()).text
    for url in (application.member.get_absolute_url(), f"/mano-organizacija/{application.member.slug}/"):
        assert (f'href="{url}"' in page) is (status == "active" and client.get(url).status_code == 200)


@pytest.mark.parametrize("status", ["active", "suspended", "former"])
def test_the_desk_links_to_the_public_page_while_there_is_one(desk, application, status):
    change_member(application, status=status)
    page = desk.get(f"/admin/applications/application/{application.pk}/", follow=True).text
    assert application.reference in page
    assert (application.member.get_absolute_url() in page) is (status == "active")


def test_a_former_members_person_without_an_application_is_not_greeted_as_a_newcomer(client, applicant):
    client.force_login(applicant)
    assert "You have no applications yet" in client.get("/en/applications/").text
    factories.member(status="former").representatives.create(user=applicant, role="owner")
    page = client.get("/en/applications/").text
    assert "membership has ended" in page
    assert "You have no applications yet" not in page


def test_an_application_that_has_ended_invites_nobody(client, applicant):
    application = factories.submitted(applicant)
    client.force_login(applicant)
    url = reverse("applications:colleagues", args=[application.pk])
    assert client.post(url, {"email": "ona@example.org", "role": "viewer"}).status_code == 302
    assert client.get(url).text.count("Siųsti") == 2
    joining.withdraw(application, applicant)
    assert "Siųsti" not in client.get(url).text
    assert client.post(url, {"email": "petras@example.org", "role": "viewer"}).status_code == 422
    assert not OutgoingMail.objects.filter(to="petras@example.org").exists()


@pytest.mark.parametrize("status", ["active", "suspended", "former"])
def test_the_announcement_links_to_the_public_page_while_there_is_one(client, application, status):
    first_slug = application.member.slug
    change_member(application, status=status, slug="pervadinta")
    post = Post.objects.get(member=application.member)
    for news, members in (("/naujienos/", "/nariai/"), ("/en/news/", "/en/members/")):
        page = client.get(f"{news}{post.slug}/").text
        assert application.legal_name in page
        assert (f'href="{members}{first_slug}/"' in page) is (status == "active")


@pytest.mark.parametrize("directory", ["/nariai/", "/en/members/", "{site}/nariai/"])
def test_any_other_post_links_only_to_members_that_have_a_page(client, settings, directory):
    directory = directory.format(site=settings.SITE_URL)
    factories.member("Alfa", status="former")
    factories.member("Alfa 2")
    post = factories.call(body_lt=f"[Buvusi]({directory}alfa/) ir [Esama]({directory}alfa-2/)")
    for url in (post.get_absolute_url(), f"/en/news/{post.slug}/"):
        page = client.get(url).text
        assert "Buvusi</span>" in page
        assert f'href="{directory}alfa/"' not in page
        assert f'href="{directory}alfa-2/"' in page
