"""Tests of pages at the desk: their form, their list, and publishing without emails."""

import pytest
from django.urls import reverse

from cluster_portal.mail.models import OutgoingMail
from news.models import Post
from tests.support.news.pages.factories import page

pytestmark = pytest.mark.django_db
ADD = "/admin/news/post/add/?kind=page"


def test_a_page_is_written_previewed_published_hidden_and_deleted(desk, client):
    data = {"title_lt": "Projektai", "body_lt": "Tekstas", "linked_from": "footer", "short_title_en": "Projects"}
    assert "<time" not in desk.post(ADD, {**data, "_preview": "lt"}).text

    publish = desk.post(ADD, {**data, "_publish": "1"}).url
    asked = desk.get(publish).text
    assert "Nuoroda į jį bus poraštėje." in asked
    assert 'name="_test"' not in asked
    desk.post(publish, {"_test": "1"})
    assert (Post.objects.get().is_hidden, OutgoingMail.objects.count()) == (True, 0)
    desk.post(publish, {"_now": "1"})
    assert "Projects" in client.get("/en/about/").text

    written = Post.objects.get()
    form = desk.get(reverse("admin:news_post_change", args=[written.pk])).context["adminform"].form
    assert not {"corrections_lt", "member", "is_event"} & set(form.fields)

    edit = reverse("admin:news_post_change", args=[written.pk])
    assert "Puslapis išsaugotas." in desk.post(edit, {**data, "is_page": "True", "_save": "1"}, follow=True).text

    hide = f"{reverse('admin:news_post_take_back')}?post={written.pk}"
    assert "Puslapis ir nuoroda į jį iš karto dings" in desk.get(hide).text
    assert "Puslapis vėl tapo juodraščiu." in desk.post(hide, follow=True).text
    assert client.get("/p/projektai/").status_code == 404
    deleted = desk.post(reverse("admin:news_post_delete", args=[written.pk]), {"post": "yes"})
    assert deleted.url == reverse("admin:news_post_pages")


def test_pages_are_listed_by_place_and_order_and_not_among_the_news(desk):
    loose = page("niekur")
    second = page("komanda", linked_from="menu", position=2)
    first = page("projektai", linked_from="menu", position=1)
    groups = desk.get(reverse("admin:news_post_pages")).context["groups"]
    assert groups == [("Meniu juostoje", [first, second], 2), ("Nei meniu, nei poraštėje", [loose], 1)]
    for query in ("", "?state=published"):
        assert not desk.get(f"/admin/news/post/{query}").context["cl"].result_list


def test_the_hint_of_the_position_lists_the_other_linked_pages_as_text(desk):
    page("komanda", linked_from="menu", position=2, short_title_lt="<b>Mes</b>")
    page("projektai", linked_from="menu", position=1)
    page("niekur", position=3)
    edited = page("paslaugos", linked_from="menu", position=4)
    form = desk.get(reverse("admin:news_post_change", args=[edited.pk])).text
    assert "Meniu juostoje: 1 – Projektai, 2 – &lt;b&gt;Mes&lt;/b&gt;." in form


def test_the_overview_shows_position_zero(desk):
    first = page(linked_from="menu", position=0)
    assert "<dd>0</dd>" in desk.get(reverse("admin:news_post_overview", args=[first.pk])).text
