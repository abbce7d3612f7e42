"""Tests of what a post's page costs a logged-in member, and that its cached parts reach only their readers."""

from members.models import Representative
from news.models import Post
from tests.support import factories


def test_a_members_visit_costs_few_queries_and_ends_with_their_role(client, keeping, django_assert_num_queries):
    person = factories.person(first_name="Ona")
    role = Representative.objects.create(member=factories.member(), user=person, role="editor")
    event = factories.event(members_only=True)
    call = factories.call()
    news = Post.objects.create(slug="naujiena", title_lt="Naujiena", body_lt="Tekstas", status="published")
    client.force_login(person)
    # Every page reads the generation, the session, the user, their roles and whether they have applications.
    for post, queries in ((news, 5), (call, 7), (event, 8)):
        client.get(post.get_absolute_url())
        with django_assert_num_queries(queries):
            assert client.get(post.get_absolute_url()).status_code == 200
    private_links = [event.get_absolute_url(), "/nariams/kontaktai/"]
    page = client.get(call.get_absolute_url()).text
    assert [link in page for link in private_links] == [True, True]

    role.delete()
    assert client.get(event.get_absolute_url()).status_code == 404
    page = client.get(call.get_absolute_url()).text
    assert [link in page for link in private_links] == [False, False]
