"""The key figures at the top of the desk's start page and of an overview."""

from dataclasses import dataclass

from cluster_portal.base.lazy_text import LazyText


@dataclass(frozen=True)
class Figure:
    """A label, a number and at most one more line. `admin/components/figures.html` shows a list of them."""

    label: LazyText
    number: int | str
    # The page that lists what was counted.
    url: str = ""
    # With a total, the figure reads "12 / 20" and has a bar.
    total: int | None = None
    line: LazyText = ""
