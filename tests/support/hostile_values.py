"""Hostile input values for fuzzing, and the settings for how many to try."""

import os
from urllib.parse import quote_from_bytes

from hypothesis import HealthCheck, Phase, settings
from hypothesis import strategies as st

# FUZZ=50 tries fifty times as many examples, and different ones in each run. Without it, every run is the same.
MORE = int(os.environ.get("FUZZ", "1"))

# If this is output unescaped in an attribute or in text, a browser parses it as an element.
MARK = "\"'><q-fuzz>"
# These values often break things: NUL, invalid UTF-8, huge numbers, and the syntax of SQL, tsquery, LIKE and HTML.
NASTY = [
    b"",
    b"\0",
    b"\xff\xfe",
    b"\xc0\x80",
    b"\xed\xa0\x80",
    b"9" * 3000,
    b"9" * 19,
    b"-1",
    b"0",
    b"1e309",
    b"NaN",
    "٣".encode(),
    b"a' OR 1=1 --",
    b"&|!",
    b"<->",
    b"(a:*",
    b"a:b:*D",
    b"\\'",
    b"%_\\",
    MARK.encode(),
    b"javascript:alert(1)//https://a.lt",
    b"\r\nSet-Cookie: a=b",
    b"//example.com/",
    b"https://[",
    b"a@b@c",
    b"0001-01-01",
    b"9999-12-31",
    b"{{ 7|add:7 }}",
    b"{0.__class__}",
    "½ ⅓".encode(),
    "İ".encode() * 60,
    "ẞ".encode(),
    "🙂".encode() * 99,
    "\u202e\u0301".encode() * 99,
    b"a " * 2000,
    b"x" * 3000,
]
ANYTHING = st.one_of(
    st.sampled_from(NASTY), st.binary(max_size=60), st.text(max_size=60).map(lambda text: text.encode())
)


def tries(number: int) -> settings:
    """Return Hypothesis settings for `number` examples. Failures are only shrunk when FUZZ is above 1."""
    phases = [Phase.explicit, Phase.generate, *([Phase.shrink] if MORE > 1 else [])]
    return settings(
        max_examples=number * MORE,
        deadline=None,
        derandomize=MORE == 1,
        database=None,
        phases=phases,
        suppress_health_check=list(HealthCheck),
    )


def encoded(pairs: list[tuple[str, bytes]]) -> str:
    """URL-encode the (name, value) pairs for a query string or a form body."""
    return "&".join(f"{quote_from_bytes(name.encode())}={quote_from_bytes(value, safe='')}" for name, value in pairs)
