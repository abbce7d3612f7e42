"""Generated pictures that are about as hard to compress as real photographs and logos."""

from io import BytesIO
from random import Random

from django.core.files.uploadedfile import SimpleUploadedFile
from PIL import Image, ImageChops, ImageDraw, ImageFilter, ImageFont

SHAPES = 1500
# The sizes of the grain in pixels, from patches of light down to the noise of a sensor, each with its strength.
GRAINS = {64: 0.2, 16: 0.08, 4: 0.06, 2: 0.06}


def photograph(seed: int = 0, size: tuple[int, int] = (1600, 1200)) -> SimpleUploadedFile:
    """Return a JPEG that resembles a cluttered workshop: edges of every size, under grain of every size."""
    random = Random(seed)
    width, height = size
    picture = Image.new("RGB", size, "grey")
    draw = ImageDraw.Draw(picture)
    for number in range(SHAPES):
        # Later shapes are smaller, so that they do not cover the earlier ones.
        reach = width / (2 + number / 60)
        left = random.uniform(-reach / 2, width)
        top = random.uniform(-reach / 2, height)
        box = (left, top, left + random.uniform(0, reach), top + random.uniform(0, reach))
        brightness = random.randrange(30, 210)
        colour = tuple(brightness + random.randrange(-25, 45) for _ in "RGB")
        random.choice([draw.rectangle, draw.ellipse, draw.line])(box, fill=colour, width=3)
    picture = picture.filter(ImageFilter.GaussianBlur(1))
    for grain, strength in GRAINS.items():
        cells = (width // grain + 1, height // grain + 1)
        noise = Image.frombytes("L", cells, random.randbytes(cells[0] * cells[1]))
        noise = noise.resize(size, Image.Resampling.BICUBIC).convert("RGB")
        picture = Image.blend(picture, ImageChops.overlay(picture, noise), 2 * strength)
    return _upload(picture, "JPEG")


def logo(seed: int = 0) -> SimpleUploadedFile:
    """Return a transparent PNG with a shaded emblem and a name in two lines."""
    random = Random(seed)
    picture = Image.new("RGBA", (960, 320))
    draw = ImageDraw.Draw(picture)
    red, green, blue = (random.randrange(140) for _ in "RGB")
    for step in range(110):
        draw.regular_polygon((160, 160, 150 - step), 3 + seed % 6, step, (red + step, green + step, blue))
    draw.text((330, 40), f"Gamykla {seed}", (red, green, blue), ImageFont.load_default(110))
    draw.text((330, 190), "Precision engineering", "dimgrey", ImageFont.load_default(60))
    return _upload(picture, "PNG")


def _upload(picture: Image.Image, kind: str) -> SimpleUploadedFile:
    """Return the picture as an uploaded file in the format `kind`."""
    content = BytesIO()
    picture.save(content, kind, quality=92)
    return SimpleUploadedFile(f"picture.{kind.lower()}", content.getvalue())
