"""The README's picture of the catalogue."""

from base64 import b64encode
from pathlib import Path
from tempfile import TemporaryDirectory

import typst
from playwright.sync_api import Page

HEIGHT = 606
# Typst can draw the pages of a PDF, so the pictures need no further program.
PAGES = b"""
#set page(width: auto, height: auto, margin: 0pt)
#for number in (1, 2, 5) { page(image("catalogue.pdf", page: number)) }
"""
STYLE = "body { display: flex; gap: 24px; margin: 24px; background: #e9edf2 } img { flex: 1; min-width: 0 }"


def show_catalogue(page: Page) -> None:
    """Fill the page with the cover, the index and a page of members."""
    with TemporaryDirectory() as folder:
        Path(folder, "catalogue.pdf").write_bytes(page.request.get("/en/members/catalogue.pdf").body())
        pictures = typst.compile(PAGES, root=folder, format="png", ppi=144)
    images = "".join(f'<img src="data:image/png;base64,{b64encode(picture).decode()}">' for picture in pictures)
    page.set_content(f"<!doctype html><style>{STYLE}</style>{images}")
