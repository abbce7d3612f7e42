"""Tests that desk users cannot use URL parameters to query data that the pages do not show."""

from collections.abc import Iterator

import pytest
from django.contrib import admin
from django.db import models
from django.test import RequestFactory
from django.urls import reverse

from tests.support import factories

pytestmark = pytest.mark.django_db
LISTS = sorted(admin.site._registry.items(), key=lambda entry: entry[0]._meta.label)


def paths(model: type[models.Model], depth: int = 3, seen: tuple[type[models.Model], ...] = ()) -> Iterator[str]:
    """Yield the lookup path of every field of the model and its related models, down to `depth`."""
    for field in model._meta.get_fields():
        yield field.name
        target = field.related_model
        if depth > 1 and isinstance(target, type) and target not in (*seen, model):
            yield from (f"{field.name}__{path}" for path in paths(target, depth - 1, (*seen, model)))


@pytest.mark.parametrize(("model", "desk_list"), LISTS, ids=[model._meta.label for model, _list in LISTS])
def test_a_list_takes_its_own_filters_and_no_other_field(model, desk_list, superuser):
    """If filtering by any field were allowed, a password hash could be read one character at a time."""
    request = RequestFactory().get("/")
    request.user = superuser
    page = desk_list.get_changelist_instance(request)
    offered = {name for spec in page.filter_specs for name in spec.expected_parameters() if name}
    assert all(desk_list.lookup_allowed(lookup, "a", request) for lookup in offered)
    asked = {f"{path}{how}" for path in paths(model) for how in ("", "__exact", "__startswith", "__regex", "__gt")}
    assert len(asked) >= 15
    allowed = {lookup for lookup in asked if desk_list.lookup_allowed(lookup, "a", request)}
    # The desk's own links use these lookups: for emails by what they concern, tags without an English name, and
    # members that left in a year. Saved filters use a person's language. The filter of tags by group is offered only
    # once there are groups. The year's report links to a meeting's applications.
    assert allowed - offered <= {
        "meeting__exact",
        "topic",
        "occasion",
        "kind",
        "about",
        "language__exact",
        "name_en__exact",
        "group__id__exact",
        "steps__kind",
    }


@pytest.mark.parametrize("address", ["applications/application/?submitted_at", "mail/outgoingmail/?created_at"])
def test_the_link_that_clears_the_filters_of_a_year_leads_to_the_year(address, client, coordinator):
    client.force_login(coordinator)
    page = client.get(f"/admin/{address}__year=2026")
    assert page.context["cl"].clear_all_filters_qs.startswith("?")
    assert client.get(f"/admin/{address.partition('?')[0]}{page.context['cl'].clear_all_filters_qs}").status_code == 200


@pytest.mark.parametrize(
    "question",
    [
        "members/user/?password__regex=^md5",
        "members/user/?is_superuser__exact=1&password__startswith=md5",
        "members/member/?representatives__user__password__startswith=md5",
        "members/member/export/?representatives__user__password__startswith=md5",
        "applications/application/?applicant__password__startswith=md5",
        "mail/outgoingmail/?content__text__contains=a",  # Emails contain log-in codes and vote links.
        "members/user/?_to_field=password",
        "members/user/?_popup=1&_to_field=email",
    ],
)
def test_what_no_page_shows_cannot_be_asked_for(question, client, coordinator, superuser):
    client.force_login(coordinator)
    assert client.get(f"/admin/{question}").status_code == 400


def test_a_list_is_ordered_by_the_columns_that_it_shows(coordinator):
    request = RequestFactory().get("/")
    request.user = coordinator
    for model, desk_list in LISTS:
        page = desk_list.get_changelist_instance(request)
        columns = [page.get_ordering_field(name) for name in page.list_display]
        assert not any("password" in str(column) for column in columns), model


def test_the_boxes_that_search_as_one_types_give_names_of_what_the_lists_show(client, coordinator, applicant):
    """This applies whichever field of whichever model the autocomplete request names."""
    draft = factories.application(applicant, name="Juodraštis")
    client.force_login(coordinator)
    answered = set()
    for model in admin.site._registry:
        for relation in model._meta.related_objects:
            source = relation.related_model._meta
            query = {"app_label": source.app_label, "model_name": source.model_name, "field_name": relation.field.name}
            answer = client.get(reverse("admin:autocomplete"), {**query, "term": ""})
            if answer.status_code == 200:
                answered.add(model)
                found = answer.json()["results"]
                assert all(set(row) == {"id", "text"} for row in found)
                assert str(draft) not in [row["text"] for row in found]
            else:
                assert answer.status_code in (403, 404)
    assert answered
    query = {"app_label": "members", "model_name": "representative", "field_name": "user", "term": "md5"}
    assert client.get(reverse("admin:autocomplete"), query).json()["results"] == []
