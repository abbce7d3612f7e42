"""Tests that an unparsable number or date reaches the server and is refused there, even without JavaScript."""

import pytest
from lxml import html

from news.models import Post

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(("name", "typed"), [("places", "20 vietų"), ("last_day", "2027-02-31")])
def test_an_optional_number_or_date_is_a_text_input_that_comes_back_as_typed(client, coordinator, name, typed):
    client.force_login(coordinator)
    page = client.post("/admin/news/post/add/?kind=event", {"title_lt": "A", "body_lt": "A", name: typed})
    field = html.fromstring(page.text).get_element_by_id(f"id_{name}")
    assert (field.type, field.value, field.get("aria-invalid")) == ("text", typed, "true")
    assert {"min", "max", "step"}.isdisjoint(field.attrib)
    assert not Post.objects.exists()
