"""The arrangement of a member's photographs in rows, so that each keeps roughly its own shape."""

from collections.abc import Iterable
from typing import NamedTuple

from django.utils.translation import gettext as _

from members.models import MemberPhoto

# Each shape with the lowest ratio of width to height that it has. `member-page.css` has a frame for each.
SHAPES = (("panorama", 2.1), ("landscape", 1.15), ("square", 0.87), ("portrait", 0))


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


def gallery(photos: Iterable[MemberPhoto]) -> list[PhotoRow]:
    """Arrange the photographs in rows. The member's first photograph stays first.

    A panorama would be a thin strip beside other photographs, so each has a row to itself.
    """
    frames = [PhotoFrame(photo, number, _shape_of(photo)) for number, photo in enumerate(photos, start=1)]
    panoramas = [PhotoRow([frame]) for frame in frames if frame.shape == "panorama"]
    others = _rows([frame for frame in frames if frame.shape != "panorama"])
    if frames and frames[0].shape == "panorama":
        return panoramas + others
    return others + panoramas


def _shape_of(photo: MemberPhoto) -> str:
    """Return the name of the photograph's shape, one of SHAPES."""
    width, height = photo.size
    return next(name for name, lowest_ratio in SHAPES if width / height >= lowest_ratio)


def _rows(frames: list[PhotoFrame]) -> list[PhotoRow]:
    """Divide the frames into rows of three and two, so that no photograph is left over alone."""
    rows: list[PhotoRow] = []
    while frames:
        length = 3
        if len(frames) == 4:
            length = 2
        in_row = frames[:length]
        frames = frames[length:]
        is_mosaic = not rows and [frame.shape for frame in in_row] == ["landscape"] * 3
        rows.append(PhotoRow(in_row, is_mosaic))
    return rows
