"""Tests that an uploaded picture looks the same after re-encoding, whatever its colour mode."""

import io
import struct
import zlib
from concurrent.futures import ThreadPoolExecutor, as_completed
from itertools import islice
from typing import Any
from unittest.mock import Mock

import pytest
from django.core.exceptions import ValidationError
from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image, ImageCms

from cluster_portal.base.uploads import pictures, reencoding, sandbox
from cluster_portal.base.uploads.attachments import validate_attachment
from cluster_portal.base.uploads.reencoding import SRGB, open_and_orient_picture, read_picture, reencode_picture
from tests.support.malformed_files import png, png_of
from tests.support.paths import CASES
from tests.support.uploads import encoded

MEGABYTE = 1024**2


def small_png(content: bytes) -> bytes:
    return reencode_picture(content, 480, MEGABYTE)


def points(picture: Image.Image) -> list[tuple[int, ...]]:
    pixels: Any = picture.convert("RGBA").get_flattened_data()
    return list(pixels)


def row(mode: str, *values) -> Image.Image:
    picture = Image.new(mode, (len(values), 1))
    for place, value in enumerate(values):
        picture.putpixel((place, 0), value)
    return picture


PALETTE = row("P", 0, 1)
PALETTE.putpalette([200, 10, 20, 30, 40, 50])
RED = (200, 10, 20, 255)
CLEAR = (30, 40, 50, 0)


def grey_png(depth: int, *values: int, transparent: int) -> bytes:
    """Return a one-row greyscale PNG with `depth` bits per pixel, which Pillow can read but not write."""
    bits = "".join(f"{value:0{depth}b}" for value in values).ljust(8, "0")
    header = struct.pack(">IIBBBBB", len(values), 1, depth, 0, 0, 0, 0)
    return png_of(IHDR=header, tRNS=struct.pack(">H", transparent), IDAT=zlib.compress(bytes([0, int(bits, 2)])))


SEEN = {
    "RGB": (encoded(row("RGB", (200, 10, 20), (1, 2, 3))), [RED, (1, 2, 3, 255)]),
    "RGBA": (encoded(row("RGBA", RED, CLEAR)), [RED, CLEAR]),
    "RGB with one colour transparent": (
        encoded(row("RGB", (200, 10, 20), (30, 40, 50)), transparency=(30, 40, 50)),
        [RED, CLEAR],
    ),
    "palette": (encoded(PALETTE), [RED, (30, 40, 50, 255)]),
    "palette with transparency": (encoded(PALETTE, transparency=bytes([255, 0])), [RED, CLEAR]),
    "grey": (encoded(row("L", 7, 200)), [(7, 7, 7, 255), (200, 200, 200, 255)]),
    "grey with opacity": (encoded(row("LA", (7, 255), (200, 0))), [(7, 7, 7, 255), (200, 200, 200, 0)]),
    "black and white": (encoded(row("1", 0, 255)), [(0, 0, 0, 255), (255, 255, 255, 255)]),
    "grey of 16 bits": (encoded(row("I;16", 257 * 7, 257 * 200)), [(7, 7, 7, 255), (200, 200, 200, 255)]),
    "grey of 16 bits with one value transparent": (
        encoded(row("I;16", 257 * 7, 257 * 200), transparency=257 * 200),
        [(7, 7, 7, 255), (200, 200, 200, 0)],
    ),
    "grey of 1 bit with one value transparent": (
        grey_png(1, 0, 1, transparent=1),
        [(0, 0, 0, 255), (255, 255, 255, 0)],
    ),
    "grey of 2 bits with one value transparent": (
        grey_png(2, 1, 2, transparent=2),
        [(85, 85, 85, 255), (170, 170, 170, 0)],
    ),
    "grey of 4 bits with one value transparent": (
        grey_png(4, 1, 2, transparent=2),
        [(17, 17, 17, 255), (34, 34, 34, 0)],
    ),
    "WebP": (encoded(row("RGBA", RED, CLEAR), "WEBP", lossless=True, exact=True), [RED, CLEAR]),
}


@pytest.mark.parametrize("mode", SEEN)
def test_every_mode_looks_as_it_did(mode):
    content, seen = SEEN[mode]
    assert points(read_picture(content)[0]) == seen
    assert points(Image.open(io.BytesIO(small_png(content)))) == seen


def near(found: Image.Image, colour: tuple[int, int, int], most: int = 12) -> bool:
    point: Any = found.convert("RGB").getpixel((4, 4))
    return all(abs(a - b) <= most for a, b in zip(point, colour, strict=True))


def test_colours_of_print_look_as_browsers_show_them():
    for colour, cmyk in (((255, 255, 255), (0, 0, 0, 0)), ((0, 0, 0), (0, 0, 0, 255)), ((255, 0, 0), (0, 255, 255, 0))):
        content = encoded(Image.new("CMYK", (8, 8), cmyk), "JPEG", quality=95)
        assert near(read_picture(content)[0], colour)
        kept = reencode_picture(content, 0, MEGABYTE)
        assert Image.open(io.BytesIO(kept)).mode == "RGB"
        assert near(Image.open(io.BytesIO(kept)), colour)


def wide_profile() -> bytes:
    """Return an sRGB profile with green and blue swapped, so that applying it has an obvious effect."""
    content = bytearray(ImageCms.ImageCmsProfile(SRGB).tobytes())
    count = struct.unpack(">I", content[128:132])[0]
    tags = {bytes(content[132 + 12 * n : 136 + 12 * n]): 132 + 12 * n for n in range(count)}
    green, blue = (content[tags[name] + 4 : tags[name] + 12] for name in (b"gXYZ", b"bXYZ"))
    content[tags[b"gXYZ"] + 4 : tags[b"gXYZ"] + 12] = blue
    content[tags[b"bXYZ"] + 4 : tags[b"bXYZ"] + 12] = green
    return bytes(content)


@pytest.mark.parametrize("mode", ["RGB", "RGBA", "P"])
def test_a_profile_of_colours_is_followed_and_left_out(mode):
    picture = Image.new("RGBA", (8, 8), (10, 250, 20, 255)).convert(mode)
    content = encoded(picture, icc_profile=wide_profile())
    read, _format = read_picture(content)
    assert near(read, (10, 20, 250))
    assert "icc_profile" not in Image.open(io.BytesIO(small_png(content))).info
    kept = reencode_picture(content, 0, MEGABYTE)
    assert near(Image.open(io.BytesIO(kept)), (10, 20, 250))


@pytest.mark.parametrize("mode", ["L", "RGB"])
def test_a_profile_of_another_kind_or_damaged_is_passed_over(mode):
    picture = Image.new(mode, (8, 8), 200 if mode == "L" else (200, 10, 20))
    for profile in (b"<script>", wide_profile() if mode == "L" else b"\0" * 200):
        assert points(read_picture(encoded(picture, icc_profile=profile))[0]) == points(picture)


def test_of_an_animated_picture_the_first_frame_is_taken():
    content = (CASES / "apng-refused-as-not-png.png").read_bytes()
    with Image.open(io.BytesIO(content)) as moving:
        first = points(moving)
        assert getattr(moving, "n_frames", 1) == 2
    logo = Image.open(io.BytesIO(small_png(content)))
    assert (points(logo), getattr(logo, "n_frames", 1)) == (first, 1)
    kept = Image.open(io.BytesIO(reencode_picture(content, 0, MEGABYTE)))
    assert (kept.format, points(kept), getattr(kept, "n_frames", 1)) == ("PNG", first, 1)


def fifty_megapixels(image_format: str, **options) -> bytes:
    return encoded(Image.new("RGB", (8660, 5774)), image_format, **options)


REFUSED = {
    "50 megapixels of WebP in 89 KB": (lambda: fifty_megapixels("WEBP", method=0), "pixels"),
    "900 megapixels claimed": (lambda: png(30000, 30000), "pixels"),
    "20 MB of text": (lambda: png(8, 8, zTXt=b"a\0\0" + zlib.compress(bytes(20 * MEGABYTE))), "broken"),
    "cut short": (lambda: encoded(PALETTE)[:60], "broken"),
    "a GIF": (lambda: b"GIF89a", "kind"),
    "a photo as iPhones keep it": (lambda: b"\0\0\0\x1cftypheic\0\0\0\0mif1", "heic"),
}


@pytest.mark.parametrize("what", REFUSED)
def test_a_picture_that_would_take_much_memory_is_refused(what):
    content, code = REFUSED[what]
    with pytest.raises(ValidationError) as refusal:
        pictures.reencode_in_sandbox(content(), MEGABYTE)
    assert refusal.value.code == code


@pytest.mark.parametrize("brand", [b"avif", b"mif1"])
def test_an_avif_picture_is_taken_as_a_logo_a_photograph_and_an_attachment(brand):
    avif = encoded(Image.new("RGBA", (64, 32), (200, 10, 20, 128)), "AVIF")
    # Some programs name the general format first, as HEIC photos do.
    avif = avif[:8] + brand + avif[12:]
    attachment = validate_attachment(SimpleUploadedFile("cechas.avif", avif))
    assert (attachment.content_type, attachment.name.rpartition(".")[2]) == ("image/webp", "webp")
    for stored in (
        pictures.reencode_in_sandbox(avif, MEGABYTE, 480),
        pictures.run_reencoding(avif),
        attachment.content.read(),
    ):
        assert points(Image.open(io.BytesIO(stored)))[0] == pytest.approx((200, 10, 20, 128), abs=6)


def test_the_refusal_names_the_largest_size_of_that_shape():
    [words] = pictures.too_many_pixels_error(8660, 5774, 16_000_000).messages
    assert "8660 × 5774" in words
    assert "4898 × 3266" in words
    assert 15_900_000 < 4898 * 3266 <= 16_000_000


def test_the_largest_pictures_that_are_taken_fit_into_the_memory_of_their_reader():
    """This applies to every mode. A 64-megapixel photo is decoded at half size, and a logo is scaled down."""
    profile = wide_profile()
    largest = Image.new("RGBA", (4000, 4000), (10, 250, 20, 100))
    for content, side, size in (
        (encoded(largest, "WEBP", method=0, icc_profile=profile), 480, (480, 480)),
        (encoded(largest, "AVIF", speed=10, subsampling="4:4:4", icc_profile=profile), 480, (480, 480)),
        (encoded(Image.new("RGB", (9248, 6936)), "JPEG", progressive=True, subsampling=0), 0, (4624, 3468)),
    ):
        assert Image.open(io.BytesIO(pictures.reencode_in_sandbox(content, MEGABYTE, side))).size == size


def test_only_a_photograph_is_shrunk_before_its_colours_are_converted(monkeypatch):
    spy = Mock(wraps=reencoding._to_srgb_without_metadata)
    monkeypatch.setattr(reencoding, "_to_srgb_without_metadata", spy)
    content = encoded(Image.new("RGB", (2000, 100), "green"), "JPEG")
    reencoding.encode_photograph(content)
    reencode_picture(content, 100, MEGABYTE)
    assert [call.args[0].size for call in spy.call_args_list] == [(1440, 72), (2000, 100)]


def test_a_photo_of_200_megapixels_comes_in_a_quarter_of_its_width_and_height(monkeypatch):
    monkeypatch.setattr(Image, "MAX_IMAGE_PIXELS", None)  # The process that reads uploads turns this limit off too.
    small = encoded(Image.new("L", (8, 8)), "JPEG")
    size = small.index(b"\xff\xc0") + 5  # This is the offset of the frame's height and width.
    content = small[:size] + struct.pack(">HH", 12288, 16384) + small[size + 4 :]
    assert open_and_orient_picture(content, 0)[0].size == (4096, 3072)


@pytest.mark.parametrize(
    ("ground", "letters", "is_taken"), [("#fff0", "white", False), ("#fff0", "black", True), ("green", "white", True)]
)
def test_a_logo_that_would_not_be_seen_on_white_is_refused(ground, letters, is_taken):
    logo = Image.new("RGBA", (60, 20), ground)
    logo.paste(letters, (10, 5, 50, 15))
    if is_taken:
        assert pictures.reencode_in_sandbox(encoded(logo), MEGABYTE, 480)
    else:
        with pytest.raises(ValidationError, match="logotipo beveik nesimato"):
            pictures.reencode_in_sandbox(encoded(logo), MEGABYTE, 480)


def drawing(attributes: str, before: str = "") -> bytes:
    square = f'<rect class="a" width="10" height="10" {attributes}/>'
    return f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 10 10">{before}{square}</svg>'.encode()


RED_GRADIENT = '<linearGradient id="a" {}><stop stop-color="red"/></linearGradient><linearGradient id="b" href="#a"/>'
DRAWN_WRONGLY = {
    "a colour after its fallback": drawing('style="fill:#E8590C;fill:color(display-p3 0.85 0.39 0.17)"'),
    "a colour in an attribute": drawing('fill="oklch(0.6 0.2 40)"'),
    "a colour of a line": drawing('stroke="light-dark(red, blue)"'),
    "a colour of a gradient": drawing("", '<linearGradient><stop stop-color="lab(50 60 60)"/></linearGradient>'),
    "a colour in a class": drawing("", "<style>.a { fill: rgb(232 89 12 / 50%) }</style>"),
    "a colour's name": drawing('fill="rebeccapurple"'),
    "a colour without its units": drawing('fill="hsl(21 90 48)"'),
    "a background": drawing("", "<style>svg { background: red }</style>"),
    "a mirror image": drawing("").replace(b"viewBox", b'transform="scale(-1 1)" viewBox'),
    "a variable": drawing('style="opacity: var(--faint, 0.5)"'),
    "a selector": drawing("", "<style>:root { fill: red }</style>"),
    "a condition": drawing("", "<style>@media screen { .a { fill: red } }</style>"),
    "a transformation": drawing('style="transform: rotate(20deg)"'),
    "a line that keeps its width": drawing('stroke="red" vector-effect="non-scaling-stroke"'),
    "an animation": drawing("", '<circle r="5" opacity="0"><set attributeName="opacity" to="1"/></circle>'),
    "HTML": drawing("", '<foreignObject><div xmlns="http://www.w3.org/1999/xhtml"/></foreignObject>'),
    "a drawing within": drawing("", '<image href="data:image/svg+xml,%3Csvg/%3E"/>'),
    "a picture of an invented type": drawing("", '<image href="data:img/png;base64,AAAA"/>'),
    "an inherited turn": drawing('fill="url(#b)"', RED_GRADIENT.format('gradientTransform="rotate(90)"')),
}


@pytest.mark.parametrize("what", DRAWN_WRONGLY)
def test_a_drawing_that_would_not_look_as_in_a_browser_is_refused(what):
    with pytest.raises(ValidationError, match=r"kaip naršyklė.*PNG"):
        pictures.reencode_in_sandbox(DRAWN_WRONGLY[what], MEGABYTE, 48)


@pytest.mark.parametrize(
    "red",
    [
        drawing('fill="Red" stroke="none" transform="translate(0)" vector-effect="none"'),
        drawing('style="fill: rgb(255 0 0 / 1) !important; stroke: transparent"'),
        drawing('color="hsl(0, 100%, 50%)" fill="currentColor"'),
        drawing("style=\"fill: url('#b')\"", RED_GRADIENT.format("")),
        drawing("", "<style>/* fill: (any) */ svg > .a, #b { fill: #f00f }</style>"),
        drawing('fill="red"', "<style>@media (prefers-color-scheme: dark) { .a { fill: #fff } }</style>"),
    ],
)
def test_a_drawing_keeps_the_colours_that_the_renderer_knows(red):
    assert Image.open(io.BytesIO(small_png(red))).convert("RGB").getpixel((240, 240)) == (255, 0, 0)


def test_a_picture_that_grows_as_it_is_encoded_again_is_made_to_fit():
    noise = Image.effect_noise((600, 400), 90).quantize(8)
    content = encoded(noise)
    most = len(content)
    kept = pictures.reencode_in_sandbox(content, most)
    picture = Image.open(io.BytesIO(kept))
    assert most / 4 < len(kept) <= most < len(encoded(noise.convert("RGB")))
    assert picture.width / picture.height == pytest.approx(1.5, abs=0.02)


def test_files_are_read_one_at_a_time_and_one_more_may_wait():
    """Reading many at once would use up all memory and every thread of the web server."""
    content = encoded(PALETTE)
    with ThreadPoolExecutor() as others:
        with sandbox.READERS.occupy_slot():
            sent = [others.submit(pictures.reencode_in_sandbox, content, MEGABYTE) for _number in range(4)]
            refused = [future.exception() for future in islice(as_completed(sent), 3)]
            assert [getattr(error, "code", "") for error in refused] == ["busy"] * 3
        assert [future.exception() for future in sent].count(None) == 1


def test_what_reads_a_file_has_neither_much_memory_nor_the_portals_secrets_and_writes_no_file(tmp_path):
    """These limits must apply even if a malicious file takes over the decoder."""
    program = tmp_path / "hijacked.py"
    for attack in (
        "bytearray(1024**3)",
        "__import__('pathlib').Path('taken').write_text('x')",
        "assert {'SECRET_KEY', 'DATABASE_URL'} & set(__import__('os').environ)",
        "import cluster_portal",
    ):
        program.write_text(f"import os\nos.chdir({str(tmp_path)!r})\n{attack}\n")
        assert sandbox.run_in_sandbox(str(program), b"").returncode != 0, attack
    program.write_text("import sys\nsys.stdout.write(sys.stdin.read())")
    assert sandbox.run_in_sandbox(str(program), b"Alfa").stdout == b"Alfa"
