"""The arrangement of a member's photographs in rows, so that each keeps roughly its own shape."""

from collections.abc import Iterable
from typing import NamedTuple

from django.utils.translation import gettext as _

from members.models import MemberPhoto

# Each shape with the lowest ratio of width to height that it has. `site/member-page.css` has a frame for each.
SHAPES = (("panorama", 2.1), ("landscape", 1.15), ("square", 0.87), ("portrait", 0))
# The shapes of three photographs that make a mosaic.
MOSAICS = (["landscape", "landscape", "landscape"], ["portrait", "landscape", "landscape"])


class PhotoFrame(NamedTuple):
    """A photograph in the gallery. `number` counts from 1 in the member's own order."""

    photo: MemberPhoto
    number: int
    shape: str

    @property
    def alt(self) -> str:
        """Return the photograph's description. Without one it gets its number, because its link needs a name."""
        return self.photo.alt or _("Photograph %(number)d") % {"number": self.number}

    @property
    def is_lazy(self) -> bool:
        """Return whether the photograph loads only when it comes into view. The first is on the first screen."""
        return self.number > 1


class PhotoRow(NamedTuple):
    """Up to three photographs. They stand side by side, or in a mosaic: a large one beside two small ones."""

    frames: list[PhotoFrame]
    is_mosaic: bool = False

    @property
    def sizes(self) -> str:
        """Return about how wide the row's largest photograph is on a wide screen, for the tag `{% photo %}`."""
        if len(self.frames) == 1:
            return "48rem"
        if self.is_mosaic:
            return "32rem"
        return "28rem"


def arrange_photos_in_rows(photos: Iterable[MemberPhoto]) -> list[PhotoRow]:
    """Arrange the photographs in rows. The member's first photograph stays first.

    A panorama would be a thin strip beside other photographs, so each has a row to itself.
    """
    frames = [PhotoFrame(photo, number, _shape_of(photo)) for number, photo in enumerate(photos, start=1)]
    panoramas = [PhotoRow([frame]) for frame in frames if frame.shape == "panorama"]
    others = _split_into_rows([frame for frame in frames if frame.shape != "panorama"])
    if frames and frames[0].shape == "panorama":
        return panoramas + others
    return others + panoramas


def _shape_of(photo: MemberPhoto) -> str:
    width, height = photo.size
    return next(name for name, lowest_ratio in SHAPES if width / height >= lowest_ratio)


def _split_into_rows(frames: list[PhotoFrame]) -> list[PhotoRow]:
    """Divide the frames into a first row, which gives the first photograph room, and rows of three and two."""
    if not frames:
        return []
    rows = [_first_row(frames)]
    rest = frames[len(rows[0].frames) :]
    while rest:
        length = _photo_count_for_next_row(len(rest))
        rows.append(PhotoRow(rest[:length]))
        rest = rest[length:]
    return rows


def _first_row(frames: list[PhotoFrame]) -> PhotoRow:
    """Return the row with which the frames begin."""
    length = _photo_count_for_next_row(len(frames))
    shapes = [frame.shape for frame in frames[:length]]
    if shapes in MOSAICS:
        return PhotoRow(frames[:length], is_mosaic=True)
    if shapes[0] == "landscape":
        return PhotoRow(frames[:length])
    # A narrow photograph would be tiny beside two others. Of three, it is the one that stands alone.
    if len(frames) == 3:
        return PhotoRow(frames[:1])
    return PhotoRow(frames[:2])


def _photo_count_for_next_row(frames_left: int) -> int:
    """Return the most frames that the next row takes, so that none is left over alone."""
    if frames_left == 4:
        return 2
    return 3
