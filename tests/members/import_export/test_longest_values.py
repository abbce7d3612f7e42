"""Tests that a row with every cell at its limit is imported whole."""

import csv
import io
from random import Random

import pytest

from members.models import Billing, Member
from tests.support import factories
from tests.support import longest_values as longest
from tests.support.members.import_export import load, press, preview

pytestmark = pytest.mark.django_db
TEXTS = ("name", "legal_name", "address", "summary_lt", "summary_en", "description_lt", "description_en")


@pytest.mark.parametrize("is_at_desk", [True, False])
def test_namesakes_with_every_cell_at_its_limit_are_imported(client, coordinator, tmp_path, is_at_desk):
    random = Random(1)
    values = {
        **longest.texts(random, Member, *TEXTS, "contact_name"),
        "website": longest.website(longest.limit(Member, "website")),
        "email": longest.email("info"),
        "contact_email": longest.email("ona"),
    }
    tags = {"offers": longest.phrases(random), "seeks": longest.phrases(random)}
    cells = values | {side: "\n".join(phrases) for side, phrases in tags.items()}
    file = io.StringIO()
    rows = [[factories.company_code(number), longest.email("saskaitos"), *cells.values()] for number in (1, 2)]
    csv.writer(file).writerows([["company_code", "billing_email", *cells], *rows])

    if is_at_desk:
        client.force_login(coordinator)
        press(client, preview(client, file.getvalue()))
    else:
        load(tmp_path, file.getvalue())

    assert list(Member.objects.values(*values, *tags)) == [values | tags] * 2
    assert [billing.email for billing in Billing.objects.all()] == [longest.email("saskaitos")] * 2
    for member in Member.objects.all():
        member.clean_fields()
