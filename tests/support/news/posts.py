"""Creating posts, their pictures and their invitations."""

from datetime import timedelta

from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone
from PIL import Image

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.mail.outbox import Recipient
from news.mail import emails
from news.models import Post
from tests.support.forms import filled_in
from tests.support.uploads import encoded

ADD = "/admin/news/post/add/"


def upload(size=(1600, 800), kind="JPEG", name="a.jpg"):
    return SimpleUploadedFile(name, encoded(Image.new("RGB", size, "green"), kind))


def make_post(slug: str, days_ago: int = 1, **fields) -> Post:
    return Post.objects.create(
        **{
            "slug": slug,
            "title_lt": f"Naujiena {slug}",
            "body_lt": "**Tekstas**",
            "status": "published",
            "published_at": timezone.now() - timedelta(days=days_ago),
            **fields,
        }
    )


def invitation(post, language: str = "lt") -> OutgoingMail:
    emails.queue_invitations(post, [Recipient("ona@example.org", language)], "mailings")
    return OutgoingMail.objects.get()


def news_post(**fields) -> Post:
    return Post.objects.create(**{"slug": "a", "title_lt": "Alfa", "body_lt": "Tekstas", **fields})


def desk_url(post: Post, rest: str = "") -> str:
    return f"/admin/news/post/{post.pk}/{rest}"


def form_url(post: Post) -> str:
    return desk_url(post, "change/")


def write_and_send(desk, url: str, text: str) -> None:
    """Write an email on the page `url` to the people whom it proposes, and send it from its preview."""
    preview_url = desk.post(url, filled_in(desk.get(url), "text_lt") | {"text_lt": text}).url
    desk.post(preview_url, {"send": desk.get(preview_url).context["seen"]})
