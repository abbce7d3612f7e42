"""A published proposal names its member, and appears on that member's page."""

from html import unescape

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from members.models import Member, Representative
from tests.support import factories
from tests.support.news.posts import make_post

pytestmark = pytest.mark.django_db
NAMED = 'Nario įrašas: <span translate="no">Alfa</span>'


def test_the_page_names_the_member_but_not_the_person_and_links_only_to_an_active_member(client, alfa):
    author = factories.person("ona@example.org", first_name="Ona", last_name="Rašytoja")
    post = factories.call(member=alfa, is_from_member=True, author=author)
    page = client.get(post.get_absolute_url()).text
    assert f'Nario įrašas: <a href="{alfa.get_absolute_url()}"' in page
    assert "Rašytoja" not in page
    assert author.email not in page

    Member.objects.update(status="suspended")
    page = client.get(post.get_absolute_url()).text
    assert NAMED in page
    assert alfa.get_absolute_url() not in page


def test_the_feed_names_the_member(client, alfa):
    factories.call(member=alfa, is_from_member=True)
    assert NAMED in unescape(client.get(reverse("news:feed")).text)


@pytest.mark.parametrize(("url_name", "count"), [("news:list", 3), ("events:list", 6)])
def test_lists_name_the_member_only_on_its_own_posts_and_without_more_queries(client, alfa, url_name, count):
    make_post("apie-nari", member=alfa)
    make_post("nario", member=alfa, is_from_member=True)
    factories.event("apie", member=alfa)
    factories.event(member=alfa, is_from_member=True)
    factories.call(member=alfa, is_from_member=True)
    client.get(reverse(url_name))
    with CaptureQueriesContext(connection) as for_few:
        client.get(reverse(url_name))
    for number in range(2):
        make_post(f"naujiena-{number}", member=alfa, is_from_member=True)
        factories.event(f"renginys-{number}", member=alfa, is_from_member=True)
        factories.call(f"paieska-{number}", member=alfa, is_from_member=True)
    with CaptureQueriesContext(connection) as for_many:
        page = client.get(reverse(url_name)).text
    assert len(for_many) == len(for_few)
    assert page.count("Nario įrašas:") == count


def test_the_members_page_shows_its_members_only_posts_only_to_those_who_may_read_them(client, alfa):
    factories.call(title_lt="Tik nariams skirta paieška", member=alfa, is_from_member=True, members_only=True)
    reader = factories.person()
    assert not client.get(alfa.get_absolute_url()).context["posts"]
    client.force_login(reader)
    assert not client.get(alfa.get_absolute_url()).context["posts"]
    Representative.objects.create(member=factories.member(), user=reader, role="editor")
    assert "Tik nariams skirta paieška" in client.get(alfa.get_absolute_url()).text
