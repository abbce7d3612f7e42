"""Tests of reading and writing amounts of money."""

from decimal import Decimal

import pytest
from django.core.exceptions import ValidationError
from django.utils import translation
from hypothesis import given
from hypothesis import strategies as st

from cluster_portal.base.money import CENT, AmountField, euros, parse_amount


@pytest.mark.parametrize("language", ["lt", "en"])
@pytest.mark.parametrize(
    ("typed", "amount"),
    [
        ("600", "600"),
        (" 0 ", "0"),
        ("1 200,50", "1200.50"),
        ("1\N{NO-BREAK SPACE}200,5", "1200.50"),
        ("1\N{NARROW NO-BREAK SPACE}200", "1200"),
        ("1200.50", "1200.50"),
        ("1,200.50", "1200.50"),
        ("1.200,50", "1200.50"),
        ("1 200 000", "1200000"),
        ("3.200.000", "3200000"),
        ("3,200,000", "3200000"),
        ("€600", "600"),
        ("600,00 €", "600"),
        ("600Eur", "600"),
        ("EUR 0,07", "0.07"),
    ],
)
def test_an_amount_is_read_as_people_type_it(language, typed, amount):
    with translation.override(language):
        assert parse_amount(typed) == Decimal(amount)


@pytest.mark.parametrize(
    "typed", ["€", "-5", "1e3", "NaN", "12 00", "1,2,3", "1.200.50", "1 200.000,5", "0.500", "6OO", "٦٠٠", "600 USD"]
)
def test_what_is_not_clearly_an_amount_is_refused(typed):
    assert parse_amount(typed) is None


@pytest.mark.parametrize("typed", ["3.200.000.50", "3.200,000", "3,200.000", "3.20.000"])
def test_marks_that_contradict_each_other_are_refused(typed):
    assert parse_amount(typed) is None


@pytest.mark.parametrize(("language", "thousands", "slip"), [("lt", "1.200", "1,200"), ("en", "1,200", "1.200")])
def test_three_digits_after_the_decimal_mark_are_refused(language, thousands, slip):
    with translation.override(language):
        assert parse_amount(thousands) == 1200
        assert parse_amount(slip) is None


@pytest.mark.parametrize(
    ("language", "written"),
    [("lt", ["1 200 €", "1 200,50 €", "−0,05 €"]), ("en", ["€1,200", "€1,200.50", "−€0.05"])],
)
def test_an_amount_is_written_in_the_readers_language(language, written):
    with translation.override(language):
        texts = [euros(Decimal(amount)) for amount in ("1200.00", "1200.5", "-0.05")]
    assert [text.replace("\N{NO-BREAK SPACE}", " ") for text in texts] == written


@given(cents=st.integers(0, 10**14), language=st.sampled_from(["lt", "en"]))
def test_what_the_portal_writes_can_be_pasted_back(cents, language):
    with translation.override(language):
        assert parse_amount(euros(cents * CENT)) == cents * CENT


@pytest.mark.parametrize(
    ("typed", "code"), [("0", "too_small"), ("10 000 000", "too_large"), ("9" * 9000, "too_large")]
)
def test_the_field_refuses_amounts_beyond_its_limits(typed, code):
    with pytest.raises(ValidationError) as refusal:
        AmountField(least=CENT).clean(typed)
    assert refusal.value.code == code
