"""The numbers and letters that a browser shows before the items of an `ol`."""

import re
from string import ascii_lowercase

_STYLE_OF_TYPE = {"a": "lower-alpha", "A": "upper-alpha", "i": "lower-roman", "I": "upper-roman"}
_ROMAN = dict(m=1000, cm=900, d=500, cd=400, c=100, xc=90, l=50, xl=40, x=10, ix=9, v=5, iv=4, i=1)
_ROMAN_MAX = 3999


def parse_number_attribute(attribute: str | None, default: int) -> int:
    """Read a list's `start` or an item's `value` as leniently as a browser does."""
    if number := re.match(r"\s*([-+]?[0-9]{1,9})", attribute or ""):
        return int(number[1])
    return default


def item_numbers(list_attributes: dict[str, str], values: list[str | None]) -> list[int]:
    """Return the number of each item of a list, given the attribute `value` of each."""
    first = 1
    step = 1
    if "reversed" in list_attributes:
        first = len(values)
        step = -1
    following = parse_number_attribute(list_attributes.get("start"), first)
    numbers = []
    for value in values:
        numbers.append(parse_number_attribute(value, following))
        following = numbers[-1] + step
    return numbers


def format_list_number(number: int, list_style: str) -> str:
    """Write a number in the style that a CSS `list-style` or a list's attribute `type` names."""
    style = re.search("(lower|upper)-(alpha|latin|roman)", _STYLE_OF_TYPE.get(list_style, list_style))
    if style is None or not 1 <= number <= _ROMAN_MAX:
        return str(number)
    letter_case, system = style.groups()
    numeral = _number_to_roman(number) if system == "roman" else _number_to_letters(number)
    return numeral.upper() if letter_case == "upper" else numeral


def _number_to_letters(number: int) -> str:
    letters = ""
    while number:
        number, index = divmod(number - 1, len(ascii_lowercase))
        letters = ascii_lowercase[index] + letters
    return letters


def _number_to_roman(number: int) -> str:
    numerals = ""
    for numeral, value in _ROMAN.items():
        count, number = divmod(number, value)
        numerals += numeral * count
    return numerals
