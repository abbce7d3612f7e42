"""Tests that every date field refuses impossible dates."""

import re
from datetime import UTC, date, datetime, timedelta

import pytest
from django import forms
from django.apps import apps
from django.core.exceptions import ValidationError
from django.db import models
from django.template import Context, Template
from django.utils import timezone

from applications.desk.steps import STEPS
from cluster_portal.base.templatetags.days import unbroken_days
from news.models import Post

OUR_APPS = ("applications", "members", "news", "mail", "identity", "page_cache")
DAYS = {
    f"{model.__name__}.{field.name}": field
    for label in OUR_APPS
    for model in apps.get_app_config(label).get_models()
    for field in model._meta.concrete_fields
    if isinstance(field, models.DateField) and not isinstance(field, models.DateTimeField)
}
DAYS_OF_STEPS = {
    f"{name}.{field_name}": field
    for name, step in STEPS.items()
    for field_name, field in step.base_fields.items()
    if isinstance(field, forms.DateField)
}


# These are future dates that their forms check, or due dates that the portal calculates. A project may be planned too.
TO_COME = (".answer_by", ".due_on", ".deferred_until", ".desk_until", "Departure.day", ".confirmed_day", ".last_day")
OF_PROJECTS = (".starts_on", ".ends_on")
PAST = [name for name in (*DAYS, *DAYS_OF_STEPS) if not name.endswith(TO_COME + OF_PROJECTS)]


@pytest.mark.parametrize("name", PAST)
def test_a_day_is_one_from_the_year_1900_to_today(name):
    field = (DAYS | DAYS_OF_STEPS)[name]
    today = timezone.localdate()
    for day in (date(1900, 1, 1), today):
        field.run_validators(day)
    for typo in (date(20, 4, 27), date(1899, 12, 31), today + timedelta(days=1), date(2062, 4, 27)):
        with pytest.raises(ValidationError):
            field.run_validators(typo)


def test_a_post_may_be_scheduled_but_is_of_no_year_before_1900():
    field = Post._meta.get_field("published_at")
    for year in (1900, 2062):
        field.run_validators(datetime(year, 1, 1, tzinfo=UTC))
    for year in (20, 1899):
        with pytest.raises(ValidationError):
            field.run_validators(datetime(year, 1, 1, tzinfo=UTC))


def test_the_days_of_a_member_the_cluster_and_a_vote_are_among_those_asked():
    assert {"Member.joined_on", "Identity.formed_on", "Vote.decided_on", "record_votes.decided_on"} <= {
        *DAYS,
        *DAYS_OF_STEPS,
    }


def test_no_line_of_a_sentence_ends_within_a_moment():
    assert unbroken_days("Iki 2027-01-05 23:59 <b>") == "Iki <time>2027-01-05 23:59</time> &lt;b&gt;"


@pytest.mark.parametrize(
    ("moment", "written"),
    [(datetime(2027, 7, 1, 9, 30, 5, 123456, UTC), "2027-07-01T12:30:05+03:00"), (date(2027, 7, 1), "2027-07-01")],
)
def test_a_time_element_gets_a_value_that_html_allows(moment, written):
    assert Template("{% load days %}{{ moment|iso_time }}").render(Context({"moment": moment})) == written


@pytest.mark.lint
def test_no_template_writes_a_time_with_decimals(settings):
    """HTML allows three decimals, and both `date:"c"` and `isoformat` write six."""
    with_decimals = re.compile(r"""date:["']c["']|datetime="[^>]*isoformat""")
    templates = (settings.BASE_DIR / "templates").rglob("*.html")
    assert [path.name for path in templates if with_decimals.search(path.read_text())] == []
