"""Takes a change of every tracked field through the log's comparison and formatting."""

from datetime import UTC, date, datetime
from decimal import Decimal

import pytest
from django.apps import apps
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.template.loader import render_to_string
from phonenumber_field.modelfields import PhoneNumberField

from cluster_portal.desk.log.trails import describe_history_row
from members.models import Area, Member, Municipality, User
from news.models.questions import QuestionsField
from tests.support.news.questions import DIET, ROOM, stored

pytestmark = pytest.mark.django_db
TRACKED = [model for model in apps.get_models() if hasattr(model, "events")]
# The first class that fits a field gives its old and its new value.
VALUES = {
    models.BooleanField: (False, True),
    models.DecimalField: (Decimal("150.00"), Decimal("200.50")),
    models.IntegerField: (4, 5),
    models.DateTimeField: (datetime(2025, 3, 4, tzinfo=UTC), datetime(2025, 3, 5, tzinfo=UTC)),
    models.DateField: (date(2025, 3, 4), date(2025, 3, 5)),
    models.FileField: ("site/stored-1.webp", "site/stored-2.webp"),
    PhoneNumberField: ("+37069811111", "+37069822222"),
    QuestionsField: (stored(DIET), stored(DIET, ROOM)),
    models.CharField: ("senas", "naujas"),
    models.TextField: ("senas", "naujas"),
}
NAME_FIELDS = {Area: "name_lt", Member: "name", Municipality: "name_lt", User: "email"}


def two_values(field):
    if field.choices:
        return [value for value, _label in field.flatchoices[:2]]
    if isinstance(field, ArrayField):
        return [[value] for value in two_values(field.base_field)]
    if field.is_relation:
        return [field.related_model(pk=pk, **{NAME_FIELDS[field.related_model]: f"nr{pk}"}) for pk in (1, 2)]
    return next(values for field_class, values in VALUES.items() if isinstance(field, field_class))


def changes_of(history, name, old, new):
    row = history(pgh_label="update", **{name: new})
    before = history(**{field.attname: getattr(row, field.attname) for field in history._meta.concrete_fields})
    setattr(before, name, old)
    _sentence, changes = describe_history_row(row, before)
    return changes


@pytest.mark.parametrize("model", TRACKED)
def test_a_change_of_every_tracked_field_is_put_into_words(model):
    history = model.events.rel.related_model
    fields = [field for field in model._meta.concrete_fields if field.editable and hasattr(history, field.name)]
    assert fields
    for field in fields:
        old, new = two_values(field)
        if field.primary_key:
            assert changes_of(history, field.name, old, new) == []
            continue
        pairs = [(old, new)]
        if field.blank:
            pairs += [(None, new), (new, None)]
        for before, after in pairs:
            [change] = changes_of(history, field.name, before, after)
            assert change.old != change.new, field
            assert "stored" not in render_to_string("admin/change.html", {"change": change}), field
