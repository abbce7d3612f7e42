"""A first visit to the home page on a phone, and the pictures with which that page is at its heaviest.

`python -m tests.benchmarks.phone SOURCE TARGET` copies a database, and adds the pictures to the copy.
"""

import sys
from contextlib import closing
from dataclasses import dataclass

import brotli
import django
from playwright.sync_api import Browser, Request

from cluster_portal.base.required import require_not_none
from tests.benchmarks.prepare import copy, use
from tests.support import photographs

KB_WITHOUT_PICTURES = 80
KB_WITH_PICTURES = 300
SHIFT_MAX = 0.02
NEWS = 3
LOGOS = 12
PHONE = {"width": 390, "height": 844}
# This scrolls to the end a screen at a time, waits for the pictures, and returns the sum of all layout shifts.
SCROLL = """async () => {
  const frame = () => new Promise(requestAnimationFrame);
  let shift = 0;
  new PerformanceObserver((list) => list.getEntries().forEach((entry) => { shift += entry.value; }))
    .observe({type: "layout-shift", buffered: true});
  for (let top = 0; top < document.body.scrollHeight; top += innerHeight) {
    scrollTo({top, behavior: "instant"});
    await frame();
    await frame();
  }
  await Promise.all([...document.images].filter((image) => image.checkVisibility()).map((image) => image.decode()));
  await frame();
  await frame();
  return shift;
}"""


@dataclass(frozen=True)
class PhoneVisit:
    """What a visit took: the kilobytes with their headers, the layout shift, and the URLs of the uploaded pictures."""

    kilobytes: float
    shift: float
    pictures: list[str]


def visit_by_phone(browser: Browser, url: str, density: int, *, is_compressed: bool = True) -> PhoneVisit:
    """Open a page with an empty cache, on a screen with this device pixel ratio, and scroll to its end.

    Pass `is_compressed=False` for a test server. Its text is then counted as the real server would send it.
    """
    with closing(browser.new_context(viewport=PHONE, device_scale_factor=density, is_mobile=True)) as context:
        page = context.new_page()
        requests: list[Request] = []
        page.on("request", lambda request: requests.append(request))
        page.goto(url)
        shift = page.evaluate(SCROLL)
        total = sum(_bytes_of(request, is_compressed) for request in requests)
        return PhoneVisit(total / 1000, shift, [request.url for request in requests if "/media/" in request.url])


def _bytes_of(request: Request, is_compressed: bool) -> int:
    """Return the size of the response to a request, including its headers."""
    response = require_not_none(request.response())
    sizes = request.sizes()
    if is_compressed or not response.headers["content-type"].startswith(("text/", "image/svg")):
        return sizes["responseHeadersSize"] + sizes["responseBodySize"]
    return sizes["responseHeadersSize"] + len(brotli.compress(response.body(), quality=5))


def add_pictures() -> None:
    """Upload a picture for the home page, the pictures of three new posts, and the logos of twelve members."""
    from cluster_portal.base.uploads.photos import resize_photo
    from cluster_portal.identity.models import Identity
    from members.models import Member
    from members.organisation.logo import resize_to_png
    from news.models import Post
    from news.pictures import insert_picture, resize_upload

    identity = Identity.objects.get()
    identity.picture, identity.small_picture = resize_photo(photographs.photograph(NEWS))
    identity.save()
    for number in range(NEWS):
        picture = resize_upload(photographs.photograph(number))
        picture.save()
        text = insert_picture("Tekstas", picture, "Cechas")
        Post.objects.create(slug=f"cechas-{number}", title_lt="Atidarytas cechas", body_lt=text, status="published")
    for number, member in enumerate(Member.objects.public()[:LOGOS]):
        member.logo = resize_to_png(photographs.logo(number))
        member.save()


def main(source: str, target: str) -> None:
    """Create the database `target` as a copy of `source` with pictures."""
    django.setup()
    copy(source, target)
    use(target)
    add_pictures()


if __name__ == "__main__":
    main(*sys.argv[1:])
