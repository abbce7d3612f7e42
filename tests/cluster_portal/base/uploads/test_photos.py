"""Tests of the sizes in which photographs and logos are stored and served."""

from io import BytesIO
from random import Random
from string import ascii_lowercase
from unittest.mock import Mock

import pytest
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image, ImageDraw, ImageFont, ImageStat

from cluster_portal.base.templatetags.photos import light
from cluster_portal.base.uploads import pictures
from cluster_portal.base.uploads.light_copies import LOGO_BYTES
from cluster_portal.base.uploads.photos import resize_photo
from cluster_portal.base.uploads.reencoding import (
    LARGE_BYTES,
    QUALITY,
    SMALL_BYTES,
    WEBP_METHOD,
    encode_picture,
    encode_webp_within_size,
)
from members.organisation.logo import resize_to_png
from tests.support import photographs


def test_both_files_of_a_detailed_photograph_keep_their_pixels_within_their_bytes():
    large, small = resize_photo(photographs.photograph())
    assert small is not None
    assert (Image.open(large).size, Image.open(small).size) == ((1440, 1080), (720, 540))
    assert LARGE_BYTES / 2 < large.size <= LARGE_BYTES
    assert SMALL_BYTES / 2 < small.size <= SMALL_BYTES


@pytest.mark.parametrize("size", [(1600, 1200), (720, 540)])
def test_a_photograph_needs_one_subprocess(monkeypatch, size):
    spy = Mock(wraps=pictures.run_in_sandbox)
    monkeypatch.setattr(pictures, "run_in_sandbox", spy)
    resize_photo(photographs.photograph(size=size))
    assert spy.call_count == 1


def test_a_photograph_without_a_small_copy_is_as_light_as_one():
    large, small = resize_photo(photographs.photograph(size=(720, 540)))
    assert small is None
    assert large.size <= SMALL_BYTES


def test_the_only_file_of_a_small_picture_of_text_is_not_blurred():
    random = Random(0)
    programme = Image.new("L", (700, 700), "white")
    lines = ["".join(random.choices(ascii_lowercase + " ", k=110)) for _ in range(40)]
    ImageDraw.Draw(programme).text((0, 0), "\n".join(lines), font=ImageFont.load_default(13))
    large, _small = resize_photo(SimpleUploadedFile("programme.png", encode_picture(programme, "PNG")))
    contrast = ImageStat.Stat(Image.open(large).convert("L")).stddev[0]
    assert contrast > 0.9 * ImageStat.Stat(programme).stddev[0]


def test_a_light_picture_keeps_its_quality_and_even_pure_noise_is_made_to_fit():
    plain = Image.linear_gradient("L")
    best = encode_picture(plain, "WEBP", quality=QUALITY, method=WEBP_METHOD)
    assert encode_webp_within_size(plain, SMALL_BYTES) == best
    noise = Image.frombytes("RGB", (360, 360), Random(0).randbytes(360 * 360 * 3))
    assert len(encode_webp_within_size(noise, SMALL_BYTES // 4)) <= SMALL_BYTES // 4


def test_a_heavy_small_copy_of_an_earlier_release_is_served_within_the_bytes_of_a_new_one(client):
    heavy = encode_picture(Image.open(photographs.photograph(size=(720, 540))), "WEBP", quality=QUALITY)
    name = default_storage.save("site/earlier-1440x1080-small.webp", ContentFile(heavy))
    served = client.get(f"/media/{name}").getvalue()
    assert len(served) <= SMALL_BYTES < len(heavy)
    assert Image.open(BytesIO(served)).size == (720, 540)


def test_a_logo_has_a_light_copy_for_as_long_as_it_is_stored(client, db):
    logo = resize_to_png(photographs.logo())
    name = default_storage.save(f"logos/{logo.name}", logo)
    url = f"/media/{name}"
    copy = client.get(light(url))
    content = copy.getvalue()
    assert (copy["Content-Type"], Image.open(BytesIO(content)).width) == ("image/webp", 360)
    assert len(content) <= LOGO_BYTES < len(client.get(url).getvalue())
    default_storage.delete(name)
    assert client.get(light(url)).status_code == 404


@pytest.mark.django_db
def test_a_damaged_logo_has_no_light_copy(client):
    name = default_storage.save("logos/damaged.png", ContentFile(b"picture"))
    assert client.get(light(f"/media/{name}")).status_code == 404
