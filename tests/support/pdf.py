"""Reading a PDF as its readers get it: its text, its tagged structure and its links."""

from collections.abc import Iterator
from io import BytesIO

from pypdf import PdfReader


def pages(document: bytes) -> list[str]:
    """Return the text of each page, on one line."""
    return [" ".join(page.extract_text().split()) for page in PdfReader(BytesIO(document)).pages]


def text(document: bytes) -> str:
    return " ".join(pages(document))


def elements(document: bytes) -> list[dict]:
    """Return the elements of the structure tree, in reading order."""

    def below(node) -> Iterator[dict]:
        node = node.get_object()
        if isinstance(node, list):
            for child in node:
                yield from below(child)
        elif isinstance(node, dict):
            if "/S" in node:
                yield node
            if "/K" in node:
                yield from below(node["/K"])

    return list(below(PdfReader(BytesIO(document)).root_object["/StructTreeRoot"]))


def tags(document: bytes) -> list[str]:
    return [element["/S"].removeprefix("/") for element in elements(document)]


def links(document: bytes) -> list[str]:
    annotations = [one for page in PdfReader(BytesIO(document)).pages for one in page.get("/Annots", [])]
    # A link within the document has no action.
    return [one.get_object()["/A"]["/URI"] for one in annotations if "/A" in one.get_object()]
