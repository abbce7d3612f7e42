"""Using the statement's review as the coordinator does: by the words on the page."""

from django.core.files.uploadedfile import SimpleUploadedFile
from lxml import html

from members.fees.statements.example import statement_xml
from tests.support.fees.factories import IBAN
from tests.support.forms import filled_in

URL = "/admin/fees/statement/"


def upload(desk, *entries, **layout):
    return upload_file(desk, statement_xml(IBAN, entries, **layout))


def upload_file(desk, content):
    if isinstance(content, str):
        content = content.encode()
    return desk.post(URL, {"file": SimpleUploadedFile("israsas.xml", content)})


def _labelled_inputs(page):
    for label in html.fromstring(page.text).xpath("//*[@id='content']//label[input]"):
        yield label.find("input"), " ".join(label.text_content().split())


def ticked(page):
    """Return the labels of all that is chosen on the page."""
    return [words for field, words in _labelled_inputs(page) if field.checked]


def offered(page, name="answer-0"):
    """Return the labels of this field's options."""
    return [words for field, words in _labelled_inputs(page) if field.name == name]


def choice(page, words, name=""):
    """Return the POST data of the only option with these words, in the field with this name or in any."""
    [field] = [field for field, label in _labelled_inputs(page) if words in label and name in ("", field.name)]
    return {field.name: field.get("value")}


def form_of(page, *answers):
    """Return the POST data of the review, with the options chosen that have these words."""
    data = filled_in(page, "statement")
    for words in answers:
        data |= choice(page, words)
    return data


def save(desk, page, *answers):
    response = desk.post(URL, form_of(page, *answers))
    assert response.status_code == 302
    return response
