"""Tests of post kinds: `post.kind`, reading one kind's attributes on other posts, and adding a kind."""

from inspect import getattr_static, isfunction

import pytest
from django.contrib import admin
from django.db import IntegrityError, connection, models, transaction
from django.urls import path, reverse

from cluster_portal import urls as portal_urls
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.mail.models import OutgoingMail, Subscription
from news import kinds, views
from news.kinds import PostKind
from news.models import Post
from news.models.call import CallDetails
from news.models.event import EventDetails
from news.tasks import mail_new_posts
from tests.support import factories

pytestmark = pytest.mark.django_db
ADD = "/admin/news/post/add/"


def news(slug: str = "naujiena", **fields) -> Post:
    defaults = {"title_lt": "Naujiena", "body_lt": "Tekstas", "status": Post.Status.PUBLISHED}
    return Post.objects.create(slug=slug, **{**defaults, **fields})


def test_each_post_has_the_kind_of_its_flag():
    posts = [news(), factories.event(), factories.call()]
    assert [post.kind.name for post in posts] == ["news", "event", "call"]


def test_a_post_cannot_be_both_an_event_and_a_call():
    call = factories.call()
    with pytest.raises(IntegrityError, match="call_has_last_day"), transaction.atomic():
        factories.event(is_call=True, answer_by=call.answer_by)


@pytest.mark.parametrize(
    "make_post",
    [news, factories.event, factories.call, Post, lambda: Post(is_event=True), lambda: Post(is_call=True)],
    ids=["news", "event", "call", "unsaved", "event without times", "call without a last day"],
)
def test_every_attribute_of_events_and_calls_can_be_read_on_any_post(make_post):
    post = make_post()
    names = [name for model in (EventDetails, CallDetails) for name in vars(model) if not name.startswith("_")]
    assert {"has_begun", "closes_at", "matching_members"} <= set(names)
    for name in [*names, "free_places"]:
        value = getattr(post, name)
        if isfunction(getattr_static(Post, name)):
            value()


def test_plain_news_has_no_time_no_place_and_no_last_day():
    post = news()
    assert (post.has_begun, post.is_over, post.is_ahead, post.is_open, post.takes_answers) == (False,) * 5
    assert (post.when, post.where, post.closes_at) == ("", "", None)


# A fourth kind, with everything that its package would contain.


class ReviewStep(Step[Post]):
    title = "Review the leaflet"

    def preview(self):
        return Preview(["The leaflet will be reviewed."])


class LeafletKind(PostKind):
    name = "leaflet"
    flag = "is_leaflet"
    form_fields = ("is_leaflet",)
    desk_filter = ("leaflets", "leaflets")
    steps = {"review": ReviewStep}
    overview_template = "leaflet/overview.html"
    is_news = False
    url_name = "leaflet"
    panel_template = "leaflet/panel.html"

    @classmethod
    def validate(cls, data, stored):
        if not data["summary_lt"]:
            return {"summary_lt": "A leaflet needs a summary."}
        return {}

    def overview_context(self, request):
        return {"copies": 40}

    def panel_context(self, user, person):
        return {"folds": 3}


urlpatterns = [path("leaflets/<slug:slug>/", views.post_detail, name="leaflet"), *portal_urls.urlpatterns]


@pytest.fixture
def leaflets(monkeypatch, settings, tmp_path):
    """Register `LeafletKind`, and add its column, its URL and its templates for the duration of the test."""
    monkeypatch.setattr(kinds, "KINDS", [*kinds.KINDS, f"{__name__}.LeafletKind"])

    settings.ROOT_URLCONF = __name__
    (tmp_path / "leaflet").mkdir()
    (tmp_path / "leaflet/overview.html").write_text(
        '{% extends "admin/news/post/overview.html" %}{% block facts %}{{ copies }} copies{% endblock %}'
    )
    (tmp_path / "leaflet/panel.html").write_text("{{ folds }} folds")
    (engine,) = settings.TEMPLATES
    settings.TEMPLATES = [{**engine, "DIRS": [*engine["DIRS"], tmp_path]}]

    # This stands in for the migration. The rollback of the test's transaction removes the column again.
    flag = models.BooleanField(default=False, db_default=False)
    flag.contribute_to_class(Post, "is_leaflet")
    try:
        with connection.schema_editor() as editor:
            editor.add_field(Post, flag)
        yield
    finally:
        Post._meta.local_fields.remove(flag)
        Post._meta._expire_cache()
        delattr(Post, "is_leaflet")


def test_a_new_kind_is_written_validated_and_listed_at_the_desk(leaflets, desk):
    data = {"title_lt": "Lankstinukas", "body_lt": "Tekstas"}
    assert "A leaflet needs a summary." in desk.post(f"{ADD}?kind=leaflet", data).text

    desk.post(f"{ADD}?kind=leaflet", {**data, "summary_lt": "Santrauka"})
    leaflet = Post.objects.get()
    assert isinstance(leaflet.kind, LeafletKind)
    assert "40 copies" in desk.get(reverse("admin:news_post_overview", args=[leaflet.pk])).text

    plain = news()
    assert list(desk.get("/admin/news/post/").context["cl"].result_list) == [plain, leaflet]
    assert list(desk.get("/admin/news/post/?state=leaflets").context["cl"].result_list) == [leaflet]
    assert "news_post_review" in [url.name for url in admin.site.get_model_admin(Post).get_urls()]


def test_a_new_kind_has_its_own_url_and_panel(leaflets, client):
    leaflet = news("projektai", is_leaflet=True)
    assert leaflet.get_absolute_url() == "/leaflets/projektai/"
    assert "3 folds" in client.get("/leaflets/projektai/").text
    assert client.get(reverse("news:detail", args=["projektai"]))["Location"] == "/leaflets/projektai/"


def test_a_kind_that_is_not_news_is_in_the_sitemap_but_in_no_list_feed_or_email(leaflets, desk, client):
    Subscription.objects.create(address="reader@example.org", announcement="news", wanted=True, language="lt")
    other = news(is_mailed=False)
    leaflet = news("projektai", title_lt="Lankstinukas", is_leaflet=True, status=Post.Status.DRAFT)
    publish = f"{reverse('admin:news_post_publish')}?post={leaflet.pk}"
    assert not {"is_mailed", "to_members"} & set(desk.get(publish).context["step"].fields)
    desk.post(publish)

    assert "/leaflets/projektai/" in client.get("/sitemap.xml").text
    for url in ["/", reverse("news:list"), reverse("news:feed"), "/api/v1/news", other.get_absolute_url()]:
        page = client.get(url).text
        assert other.title_lt in page
        assert "Lankstinukas" not in page
    assert (mail_new_posts(), OutgoingMail.objects.count()) == (0, 0)


def test_every_step_has_words_for_the_log_in_place_of_its_title():
    steps = [step for kind in kinds.registered_kinds() for step in kind.steps.values()]
    assert [step for step in steps if not step.log_message] == []
