"""Splits a long table into pages, because rendering hundreds of rows takes several times as long as loading them."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from django.core.paginator import Paginator
from django.http import HttpRequest

ROWS_ON_PAGE = 50
# The last page takes up to this many rows more, so that a few rows do not get a page of their own.
ORPHANS = 10
# The name of the page that has all rows.
ALL = "all"


@dataclass(frozen=True)
class TablePage[RowT]:
    """One page of a paginated table. The template `admin/components/table_pages.html` renders its page links."""

    rows: Sequence[RowT]
    # The value of the query parameter `p` that opens this page. It is empty if the table has only one page.
    name: str = ""
    # The names of the numbered pages, unless this page has all rows.
    numbers: Sequence[str] = ()


def page_of_rows[RowT](
    request: HttpRequest, rows: Sequence[RowT], key: Callable[[RowT], int], size: int | None = None
) -> TablePage[RowT]:
    """Return the page that the query parameter `p` names, or else the one with the row whose `key` is in `row`."""
    paginator = Paginator(rows, size or ROWS_ON_PAGE, orphans=ORPHANS)
    if paginator.num_pages == 1:
        return TablePage(rows)
    if request.GET.get("p") == ALL:
        return TablePage(rows, ALL)
    keys = [str(key(row)) for row in rows]
    number_of_row = 1
    if request.GET.get("row") in keys:
        number_of_row = keys.index(request.GET["row"]) // paginator.per_page + 1
    page = paginator.get_page(request.GET.get("p", number_of_row))
    return TablePage(list(page), str(page.number), [str(number) for number in paginator.page_range])
