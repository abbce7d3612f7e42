"""Tests that a phone number is read alike wherever it is typed."""

import pytest
from django.apps import apps
from django.core.exceptions import ValidationError
from phonenumber_field.modelfields import PhoneNumberField

from members.models import Member
from tests.support import factories
from tests.support.forms import filled_in

PHONES = [
    field.formfield()
    for model in apps.get_models()
    for field in model._meta.fields
    if isinstance(field, PhoneNumberField) and not hasattr(model, "pgh_tracked_model")
]


@pytest.mark.parametrize(
    "typed",
    [
        "861234567, 869876543",
        "+370 37 301234; 301235",
        "861234567 / 869876543",
        "861234567 arba 869876543",
        "8 343 12345,12346",
        "+370 5 212 3456, 57",
        "+370 37 301234,35",
        "+49 30 123456 / 57",
        "+43 1 234567 or 68",
        "+370 5 212 3456 (Ona);57",
        "+370 37 301234, vid. 12; 861234567",
    ],
)
def test_a_phone_field_asks_for_one_number(typed):
    for field in PHONES:
        with pytest.raises(ValidationError, match="tik vieną"):
            field.clean(typed)
        assert typed in field.widget.render("phone", typed)


@pytest.mark.parametrize(
    ("typed", "kept"),
    [
        ("+370 37 301234, vid. 12", "+370 37 301234 ext. 12"),
        ("+370 37 301234, vid. 123456", "+370 37 301234 ext. 123456"),
        ("Tel. 8 37 301234 (vidinis 12)", "+370 37 301234 ext. 12"),
        ("+370 37 301234, ext. 12", "+370 37 301234 ext. 12"),
        ("mob. 0 612 34567 (Ona)", "+370 612 34567"),
        ("+49 6221/123456", "+49 6221 123456"),
    ],
)
def test_a_phone_is_read_as_people_write_it(typed, kept):
    assert {str(field.clean(typed)) for field in PHONES} == {kept}


@pytest.mark.parametrize("typed", ["(nėra)", "nėra", "12"])
def test_what_is_no_phone_is_not_taken_for_none(typed):
    for field in PHONES:
        with pytest.raises(ValidationError, match="su šalies kodu"):
            field.clean(typed)


def test_two_phones_are_refused_without_a_form_too():
    with pytest.raises(ValidationError, match="tik vieną"):
        Member._meta.get_field("phone").clean(Member(phone="861234567, 869876543").phone, None)


@pytest.mark.django_db
def test_the_desk_saves_stored_phones_untouched(desk):
    stored = {"phone": "+370 612 34567 ext. 869876543", "contact_phone": "+44 20 7946 0018 x3"}
    page = f"/admin/members/member/{factories.member('Alfa', **stored).pk}/change/"
    assert desk.post(page, filled_in(desk.get(page), "seen")).status_code == 302
    assert Member.objects.values(*stored).get() == stored
