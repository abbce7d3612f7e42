"""Normalisation of the text that users type, paste, import and search for.

It happens in two places, so that no form has to do it. `CleanTextMiddleware` cleans the parameters of every request.
The model fields in this module clean what is stored, including data from imports, commands and data files.

Letters are composed (NFC), because a Mac types "Š" as two characters. Invisible characters are removed, and white space
is collapsed in single-line text. A text without any visible character becomes empty.
"""

import re
import unicodedata
from collections.abc import Callable
from contextlib import suppress
from itertools import filterfalse
from typing import Any
from urllib.parse import urlsplit

from django.core.exceptions import ValidationError
from django.core.validators import MaxLengthValidator, URLValidator
from django.db import models
from django.http import HttpRequest, QueryDict, UnreadablePostError
from django.utils.deprecation import MiddlewareMixin
from django.utils.safestring import SafeString, mark_safe
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.lazy_text import LazyText

LINE_BREAK = re.compile("\r\n|[\r\x0b\x0c\x1c-\x1e\x85\u2028\u2029]")
# The symbols that a variation selector or a joiner can turn into another emoji.
EMOJI = (
    "\u00a9\u00ae\u203c\u2049\u2122\u2139\u2190-\u21ff\u2300-\u27bf"
    "\u2900-\u297f\u2b00-\u2bff\u3030\u303d\u3297\u3299\U0001f000-\U0001faff"
)
# Control characters, the soft hyphen, zero-width characters, direction marks and overrides (which can reverse a
# headline), fillers, blank Braille and hieroglyph characters, hieroglyph format controls, the musical null notehead,
# the object replacement character, surrogates, tags, and variation selectors that do not follow an emoji.
INVISIBLE = re.compile(
    "[\0-\x08\x0e-\x1b\x1f\x7f-\x84\x86-\x9f\u00ad\u034f\u061c\u115f\u1160\u17b4\u17b5\u180b-\u180f\u200b\u200c\u200e\u200f"
    "\u202a-\u202e\u2060-\u206f\u2800\u3164\ufe00-\ufe0d\ufeff\uffa0\ufff0-\ufffc\ufffe\uffff\ud800-\udfff"
    "\U00013430-\U0001343f\U00013441\U00013442\U00016fe4\U0001bca0-\U0001bca3\U0001d159\U0001d173-\U0001d17a\U000e0000-\U000e0fff]"
    f"|(?<![{EMOJI}])[\ufe0e\ufe0f](?!\u20e3)"
)
# Any run of white space, except a single no-break space.
BLANKS = re.compile(r"(?!(?<!\s)\xa0(?!\s))\s+")
# A zero-width joiner that is not between two emoji. Between emoji it is needed to form one such as "family".
LOOSE_JOINER = re.compile(f"(?<![{EMOJI}\ufe0f])\u200d|\u200d(?![{EMOJI}])")


def clean_text(text: str) -> str:
    """Normalise text that may have several lines: unify line breaks and remove invisible characters.

    Multi-line text keeps its spaces and indentation. Single-line text is stripped and its white space is collapsed, but
    a single no-break space, as in a date, is preserved. Text without a visible character becomes "".
    """
    text = without_invisible(LINE_BREAK.sub("\n", text))
    if "\n" not in text.strip():
        text = BLANKS.sub(" ", text.strip())
    if not _has_visible_characters(text):
        return ""
    return text


def clean_line(text: str) -> str:
    """Normalise a name or a search query to one line with single spaces, or to "" if nothing in it is visible."""
    text = " ".join(without_invisible(LINE_BREAK.sub("\n", text)).split())
    if not _has_visible_characters(text):
        return ""
    return text


def lines(text: str) -> list[str]:
    """Split a text into stripped lines, and drop the empty ones."""
    return [line.strip() for line in text.splitlines() if line.strip()]


def without_invisible(text: str) -> str:
    """Return the text in Unicode NFC, without invisible characters."""
    # This shortcut applies to most cells of a large import.
    if text.isascii() and text.isprintable():
        return text
    text = unicodedata.normalize("NFC", text)
    # The text is normalised again, because a removed character may have separated a letter from its accent.
    return unicodedata.normalize("NFC", LOOSE_JOINER.sub("", INVISIBLE.sub("", text)))


def fold_case_and_accents(text: str) -> str:
    """Return the text in lower case and without diacritics, for comparing names and words."""
    letters = unicodedata.normalize("NFKD", text.lower())
    return "".join(filterfalse(unicodedata.combining, letters))


def unaccented_lower_words(text: str) -> list[str]:
    return re.findall(r"[^\W_]+", fold_case_and_accents(text))


DOUBLED_MARKS = re.compile("([„“”])(</?a[^>]*>)?\\1")


def collapse_doubled_quotes(words: LazyText) -> str:
    """Collapse doubled quotation marks, which appear when a message quotes a name that already ends with one.

    A string that is marked as safe HTML stays safe.
    """
    collapsed = DOUBLED_MARKS.sub(lambda match: (match[2] or "") + match[1], str(words))
    if isinstance(words, SafeString):
        return mark_safe(collapsed)
    return collapsed


def _has_visible_characters(text: str) -> bool:
    """Return whether the text has a letter, number, punctuation mark or symbol. A lone accent does not count.

    Invisible characters must have been removed already.
    """
    return any(unicodedata.category(character)[0] in "LNPS" for character in text)


def clean_email_address(address: str) -> str:
    """Return the email address without invisible characters, and with its domain in lower-case Unicode.

    The local part keeps its case. Text that is not an email address is only cleaned, and left for validators to reject.
    """
    local, at, domain = clean_line(address).rpartition("@")
    if not at:
        return domain
    return f"{local}@{clean_domain(domain)}"


def canonical_email_address(address: str) -> str:
    """Return the email address in lower case, without a "+tag" or dots in its local part.

    Many providers deliver all such variants to the same mailbox.
    """
    name, _at, domain = address.lower().rpartition("@")
    return f"{name.partition('+')[0].replace('.', '')}@{domain}"


def email_mention_pattern(address: str) -> str:
    """Return a regular expression, for Python or PostgreSQL, that finds this address but not a longer one."""
    return rf"(?<!\w)(?<!\w[.+-]){re.escape(address)}(?![.-]?\w)"


def clean_website(url: str) -> str:
    """Return the URL without invisible characters or surrounding spaces, and with its domain in lower-case Unicode."""
    url = clean_line(url)
    with suppress(ValueError):
        if domain := urlsplit(url).netloc:
            return url.replace(domain, clean_domain(domain), 1)
    return url


# Domain labels with letters that IDNA 2008 allows. Python's older codec would change these letters to "ss" and "σ",
# which gives a different domain. It leaves such a label alone if that is already in Punycode.
LATER_LETTERS = re.compile("[^.:@]*[ßẞς][^.:@]*")


def clean_domain(domain: str) -> str:
    """Return the domain in lower-case Unicode: both "Žalgiris.lt" and "xn--algiris-cxb.lt" give "žalgiris.lt".

    Text that is not a valid domain is returned as it was typed.
    """
    domain = LATER_LETTERS.sub(lambda label: f"xn--{label[0].lower().encode('punycode').decode()}", domain)
    try:
        return domain.encode("idna").lower().decode("idna")
    except UnicodeError:
        return domain


def punycode_email_address(address: str) -> str:
    """Return the email address with its domain in Punycode, as mail servers expect it."""
    local, at, domain = address.rpartition("@")
    return local + at + domain.encode("idna").decode()


class CleanTextMiddleware(MiddlewareMixin):
    """Normalise the text of all GET and POST parameters before any view reads them.

    Passwords are left as typed. Email addresses (`login`, and names that end in `email`) also get a normalised domain.
    """

    PASSWORD = re.compile("password")
    ADDRESS = re.compile(r"login$|(.*[-_])?email2?$")

    def process_request(self, request: HttpRequest) -> None:
        """Normalise the GET and POST values, except passwords, and drop cookies that contain a NUL character."""
        # The portal sets no cookie with a NUL character, and PostgreSQL would reject one in the session query.
        for name in [name for name, value in request.COOKIES.items() if "\0" in value]:
            del request.COOKIES[name]
        if request.META.get("QUERY_STRING"):
            request.GET = self.clean_query_dict(request.GET, clean_line)
        if request.method == "POST":
            # If the client has disconnected, Django treats the form as empty from then on.
            with suppress(UnreadablePostError):
                request.POST = self.clean_query_dict(request.POST, clean_text)

    def clean_query_dict(self, fields: QueryDict, clean: Callable[[str], str]) -> Any:
        """Return an immutable copy of the GET or POST parameters with each value normalised by the function `clean`.

        Passwords are left as typed, and email addresses are normalised by `clean_email_address` instead.
        """
        result = QueryDict(mutable=True, encoding=fields.encoding)
        for name, values in fields.lists():
            result.setlist(name, [self.clean_value(name, value, clean) for value in values])
        result._mutable = False
        return result

    def clean_value(self, name: str, value: str, clean: Callable[[str], str]) -> str:
        """Return the value of the request parameter `name`, normalised by the function `clean`.

        A password is returned unchanged, and an email address is normalised by `clean_email_address` instead.
        """
        if self.PASSWORD.search(name):
            return value
        if self.ADDRESS.match(name):
            return clean_email_address(value)
        return clean(value)


class PlainInMigrations(models.Field):
    """A field mixin that makes migrations record the built-in Django field instead of the subclass.

    The subclasses add only Python behaviour, which does not affect the table.
    """

    def deconstruct(self) -> Any:
        """Describe the field to migrations as the built-in Django field that it extends."""
        name, _path, args, kwargs = super().deconstruct()
        base = next(base for base in type(self).__mro__ if base.__module__.startswith("django.db.models"))
        return name, f"django.db.models.{base.__name__}", args, kwargs


class CleanField(PlainInMigrations):
    """The base of the model fields that apply `clean_value` to their text when it is validated or saved."""

    clean_value: Callable[[str], str]

    def to_python(self, value: Any) -> Any:
        """Normalise a text value with the field class's `clean_value`, for example by removing invisible characters."""
        value = super().to_python(value)
        if isinstance(value, str):
            return type(self).clean_value(value)
        return value

    def pre_save(self, model_instance: models.Model, add: bool) -> Any:
        """Normalise the text before it is saved, and set the result on the instance too, so that the two match."""
        value = super().pre_save(model_instance, add)
        if isinstance(value, str):
            value = self.to_python(value)
            setattr(model_instance, self.attname, value)
        return value


class LineField(CleanField, models.CharField):
    """A model field for one line of cleaned text, such as a name, a title or a summary."""

    clean_value = staticmethod(clean_line)


class LongTextField(CleanField, models.TextField):
    """A model field for cleaned multi-line text. It validates `max_length`, which TextField leaves to forms."""

    clean_value = staticmethod(clean_text)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Add a validator for `max_length`, which Django's TextField enforces only in forms."""
        super().__init__(*args, **kwargs)
        if self.max_length is not None:
            self.validators.append(MaxLengthValidator(self.max_length))


class AddressField(CleanField, models.EmailField):
    """A model field for an email address with a normalised domain."""

    clean_value = staticmethod(clean_email_address)


def _reject_email_as_website(url: str) -> None:
    """Reject an email address that was entered as a website's URL. A browser would open its domain."""
    try:
        host = urlsplit(url).netloc
    except ValueError:
        # Django's URL validator reports a malformed URL.
        return
    if "@" in host:
        raise ValidationError(_("This is an email address. Enter the address of the website."), "mailbox")


class WebsiteField(CleanField, models.URLField):
    """A model field for an HTTP or HTTPS URL."""

    clean_value = staticmethod(clean_website)
    default_validators = [URLValidator(["http", "https"]), _reject_email_as_website]
