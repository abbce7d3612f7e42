"""Tests of pictures in posts: upload, alternative text, responsive sizes and removal when unused."""

import re
from datetime import timedelta
from importlib import import_module
from unittest.mock import Mock

import pytest
from django.apps import apps
from django.core.exceptions import ValidationError
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone
from PIL import Image

from cluster_portal.base.uploads import photos
from cluster_portal.base.uploads.storages import storage_settings
from cluster_portal.operations import seals
from news.models import Picture, Post
from news.pictures import delete_pictures_no_longer_used
from news.tasks import remove_abandoned_pictures
from tests.support import factories
from tests.support.malformed_files import png
from tests.support.markup import markup
from tests.support.news.posts import ADD, upload
from tests.support.processes import s3_bucket

pytestmark = pytest.mark.django_db
UPLOAD = "/admin/news/post/picture/"


def send(desk, button="_continue", **fields):
    described = {"picture": upload(), "picture_alt_lt": "Nariai prie stendo"}
    return desk.post(ADD, {"title_lt": "Parodoje", "body_lt": "Tekstas", button: "1", **described, **fields})


def test_a_chosen_picture_goes_out_with_its_post_at_the_head_of_each_text(desk):
    answer = send(desk, "_publish", body_en="We were there.", picture_alt_en="Members at a stand")
    post = Post.objects.get()
    picture = Picture.objects.get()
    assert answer.url == f"/admin/news/post/publish/?post={post.pk}"
    assert (post.body_lt, post.body_en) == (
        f"![Nariai prie stendo](/media/{picture.name})\n\nTekstas",
        f"![Members at a stand](/media/{picture.name})\n\nWe were there.",
    )
    assert re.fullmatch(r"news/[0-9a-f]{16}-1440x720\.webp", picture.name)
    with default_storage.open(str(picture.small.name)) as file:
        assert (Image.open(file).format, Image.open(file).size) == ("WEBP", (720, 360))
    first = {"title_lt": "Parodoje", "body_lt": post.body_lt, "slug": post.slug, "_continue": "1"}
    desk.post(f"/admin/news/post/{post.pk}/change/", {**first, "picture": upload(), "picture_alt_lt": "Salė"})
    assert re.search(r"Tekstas\n\n!\[Salė\]\(.*\)$", Post.objects.get().body_lt)


def test_a_post_shows_its_picture_with_room_for_it_and_the_feed_shows_it_with_a_whole_address(desk, client, settings):
    settings.SITE_URL = "https://klasteris.example"
    send(desk)
    name = Picture.objects.get().name
    small = name.replace(".webp", "-small.webp")
    Post.objects.create(slug="a", title_lt="A", body_lt=f"![Nariai](/media/{name})", status="published")
    (shown,) = re.findall('<img [^>]*alt="Nariai"[^>]*>|<img [^>]*Nariai[^>]*>', markup(client.get("/naujienos/a/")))
    assert f'srcset="/media/{small} 720w, /media/{name} 1440w"' in shown
    assert 'width="1120" height="560" loading="eager"' in shown
    answer = client.get(f"/media/{small}")
    assert b"".join(answer.streaming_content).startswith(b"RIFF")
    assert answer["Content-Type"] == "image/webp"
    feed = markup(client.get("/naujienos/atom.xml"))
    assert f"https://klasteris.example/media/{name}" in feed
    assert "srcset" not in feed


@pytest.mark.parametrize(
    ("fields", "field", "words"),
    [
        ({"picture_alt_lt": ""}, "picture_alt_lt", "Aprašykite paveikslėlį"),
        ({"body_en": "Text"}, "picture_alt_en", "naujiena turi anglišką tekstą"),
        ({"picture": ""}, "picture", "Pasirinkite paveikslėlį. Jei jo nereikia, ištrinkite aprašymą."),
        ({"picture": upload((10, 10), "GIF", "a.gif")}, "picture", "Tai ne PNG, JPEG, WebP ar AVIF paveikslėlis."),
        (
            {"picture": SimpleUploadedFile("a.png", png(7000, 7000))},
            "picture",
            "Paveikslėlis per didelis: 7000 × 7000 taškų.",
        ),
    ],
)
def test_what_cannot_be_shown_is_refused_in_words(desk, fields, field, words):
    page = send(desk, **{"picture": upload((10, 10)), **fields})
    assert words in page.context["adminform"].form.errors[field][0]
    assert [Post.objects.count(), Picture.objects.count()] == [0, 0]


def test_a_preview_says_that_the_chosen_picture_waits_and_keeps_nothing(desk):
    assert "Pasirinktas paveikslėlis" in send(desk, "_preview").content.decode()
    assert [Post.objects.count(), Picture.objects.count()] == [0, 0]


def test_a_picture_need_not_be_chosen_again_when_its_form_is_refused(desk):
    page = markup(send(desk, title_lt=""))
    (kept,) = re.findall('name="picture-kept" value="([^"]+)"', page)
    send(desk, **{"picture": "", "picture-kept": kept})
    assert Picture.objects.get().name in Post.objects.get().body_lt


def test_a_photograph_of_49_megapixels_is_made_small(desk):
    send(desk, picture=upload((7000, 7000)))
    assert Picture.objects.get().name.endswith("-1440x1440.webp")


def test_a_picture_goes_with_the_last_post_that_shows_it(desk):
    send(desk)
    first = Post.objects.get()
    other = Post.objects.create(slug="a", title_lt="A", body_lt=first.body_lt)
    for_later = Picture.objects.create(file="news/0123456789abcdef-1x1.webp", alt_lt="Vėliau")
    desk.post(f"/admin/news/post/{first.pk}/change/", {"title_lt": "A", "slug": "b", "body_lt": "Be paveikslėlio"})
    assert Picture.objects.count() == 2
    desk.post(f"/admin/news/post/{other.pk}/delete/", {"post": "yes"})
    assert Picture.objects.get() == for_later
    refused = desk.post(ADD, {"title_lt": "A", "body_lt": first.body_lt}).context["adminform"].form.errors
    assert "iš portalo pašalintas" in refused["body_lt"][0]


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("![](/media/a.png)", "neturi aprašymo"),
        ("![Upė](https://e.example/a.png)", "„Upė“: kitų svetainių"),
    ],
)
def test_a_picture_without_words_or_from_elsewhere_is_refused(desk, text, words):
    errors = desk.post(ADD, {"title_lt": "A", "body_lt": text}).context["adminform"].form.errors
    assert words in errors["body_lt"][0]


def test_a_picture_in_a_bucket_is_shown_by_the_portal_and_its_post_can_be_saved_again(desk, settings, tmp_path):
    with s3_bucket() as bucket:
        settings.STORAGES = {**settings.STORAGES, "default": storage_settings(bucket, tmp_path / "media")}
        send(desk)
        post = Post.objects.get()
        url = f"/media/{Picture.objects.get().name}"
        assert f'src="{url}"' in post.html
        assert desk.get(url).getvalue().startswith(b"RIFF")
        again = {"title_lt": "Kitaip", "body_lt": post.body_lt, "slug": post.slug}
        assert desk.post(f"/admin/news/post/{post.pk}/change/", again).status_code == 302


def test_a_description_may_have_a_bracket(desk):
    send(desk, picture_alt_lt="Stendas 2]")
    assert '<img src="/media/news/' in Post.objects.get().html


NAME = "news/0123456789abcdef-800x600.webp"
repair_texts = import_module("news.migrations.0006_picture_urls").repair_texts


@pytest.mark.parametrize(
    "url",
    [
        f"http://127.0.0.1:9000/portal/media/{NAME}?AWSAccessKeyId=key&Signature=a%2Bb%3D&Expires=1798000000",
        f"https://portal.s3.example/media/{NAME}?X-Amz-Credential=k%2F20261226%2Fs3&X-Amz-Signature=0f",
        f"https://s3.example/portal/klasteris/files/{NAME}",
    ],
    ids=["path-style", "virtual host", "unsigned with a prefix"],
)
def test_a_text_with_a_bucket_url_keeps_its_picture_and_is_repaired_without_breaking_a_seal(url):
    Picture.objects.create(file=NAME, alt_lt="Salė")
    foreign = "[kitur](https://kitas.example/media/news/fedcba9876543210-800x600.webp)"
    text = f"![Salė]({url})\n\nTekstas (ir {foreign})"
    post = Post.objects.create(slug="a", title_lt="A", body_lt=text, body_en=f'![Hall](<{url}> "Title")')
    seals.make_seal()
    delete_pictures_no_longer_used([text])
    repair_texts(apps, None)
    post.refresh_from_db()
    assert post.body_lt == f"![Salė](/media/{NAME})\n\nTekstas (ir {foreign})"
    assert post.body_en == f'![Hall](</media/{NAME}> "Title")'
    assert post.events.earliest("pgh_id").body_lt == text
    assert seals.broken_seal_times() == []


def test_a_picture_uploaded_in_the_editor_is_private_until_its_post_is_published(desk):
    url = desk.post(UPLOAD, {"file": upload(), "description": "Salė"}).json()["url"]

    def status(visitor):
        answer = visitor.get(url)
        answer.getvalue()  # Reading the picture to its end closes its file.
        return answer.status_code

    assert (status(desk), status(Client())) == (200, 404)
    desk.post(ADD, {"title_lt": "Parodoje", "body_lt_html": f'<p><img src="{url}" alt="Salė"></p>', "_continue": "1"})
    assert Post.objects.get().body_lt == f"![Salė]({url})"
    Post.objects.update(status=Post.Status.PUBLISHED, published_at=timezone.now() - timedelta(hours=1))
    assert status(Client()) == 200


def test_browsers_keep_the_small_copy_only_of_a_public_post(desk):
    def caching(visitor: Client) -> str:
        answer = visitor.get(Picture.objects.get().small.url)
        answer.getvalue()
        return answer["Cache-Control"]

    send(desk)
    Post.objects.update(status=Post.Status.FOR_MEMBERS, members_only=True)
    assert caching(desk) == "private, no-cache, no-store"
    Post.objects.update(status=Post.Status.PUBLISHED, members_only=False)
    assert caching(Client()) == "private, max-age=86400"


def test_the_editor_is_told_why_an_upload_is_refused(desk):
    def refusal(**fields):
        answer = desk.post(UPLOAD, fields)
        assert answer.status_code == 400
        return answer.json()["error"]

    assert "PNG, JPEG" in refusal(file=SimpleUploadedFile("a.jpg", b"%PDF-1.7"), description="Salė")
    assert "Aprašykite paveikslėlį" in refusal(file=upload((10, 10)))
    assert "per ilgas" in refusal(file=upload((10, 10)), description="a" * 201)
    assert not Picture.objects.exists()


def test_a_portal_that_is_too_busy_for_a_picture_says_so_and_keeps_the_text(desk, monkeypatch):
    monkeypatch.setattr(photos, "run_reencoding", Mock(side_effect=ValidationError("Užimta", "busy")))
    form = send(desk).context["adminform"].form
    assert (form.errors, form["body_lt"].value()) == ({"picture": ["Užimta"]}, "Tekstas")
    assert desk.post(UPLOAD, {"file": upload(), "description": "Salė"}).json() == {"error": "Užimta"}


def test_only_staff_who_write_posts_upload_pictures(client):
    client.force_login(factories.person("nariai@example.org", is_staff=True, desk_areas=["members"]))
    assert client.post(UPLOAD, {"file": upload((10, 10)), "description": "Salė"}).status_code == 403


def test_an_upload_that_no_post_shows_is_deleted_after_a_week(desk):
    urls = {
        name: desk.post(UPLOAD, {"file": upload((10, 10)), "description": name}).json()["url"]
        for name in ("shown", "abandoned", "recent")
    }
    desk.post(ADD, {"title_lt": "Parodoje", "body_lt": f"![Salė]({urls['shown']})", "_continue": "1"})
    Picture.objects.exclude(alt_lt="recent").update(created_at=timezone.now() - timedelta(days=8))
    remove_abandoned_pictures()
    assert {picture.alt_lt for picture in Picture.objects.all()} == {"shown", "recent"}
