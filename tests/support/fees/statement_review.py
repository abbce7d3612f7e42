"""Using the statement's review as the coordinator does: by the words on the page."""

from django.core.files.uploadedfile import SimpleUploadedFile
from lxml import html

from tests.support.fees.factories import IBAN
from tests.support.fees.invented_statements import statement_xml
from tests.support.forms import filled_in

URL = "/admin/fees/statement/"


def upload(desk, *entries, **layout):
    return upload_file(desk, statement_xml(IBAN, entries, **layout))


def upload_file(desk, content):
    if isinstance(content, str):
        content = content.encode()
    return desk.post(URL, {"file": SimpleUploadedFile("israsas.xml", content)})


def _options(page):
    """Yield the name, the value, the label and the state of each checkbox, radio button and answer in a list."""
    content = html.fromstring(page.text).get_element_by_id("content")
    for element in content.xpath(".//label[input] | .//select[not(starts-with(@name, 'fee-'))]/option[@value != '']"):
        words = " ".join(element.text_content().split())
        if element.tag == "option":
            yield element.getparent().name, element.get("value"), words, "selected" in element.attrib
        else:
            field = element.find("input")
            yield field.name, field.get("value"), words, field.checked


def ticked(page):
    """Return the labels of all that is chosen on the page."""
    return [words for _name, _value, words, is_chosen in _options(page) if is_chosen]


def offered(page, name="answer-0"):
    """Return the labels of this field's options."""
    return [words for field, _value, words, _is_chosen in _options(page) if field == name]


def choice(page, words, name=""):
    """Return the POST data of the only option with these words, in the field with this name or in any."""
    [chosen] = [{field: value} for field, value, label, _ in _options(page) if words in label and name in ("", field)]
    return chosen


def groups(page):
    """Return the purposes in each table, by its title."""
    tables = html.fromstring(page.text).find_class("review")
    return {table.find(".//h2").text.strip(): table.xpath(".//td/b/text()") for table in tables}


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
