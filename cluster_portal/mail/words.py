"""The words of an email: a subject and a text, from which the plain text and the HTML are made alike.

The text is written as people write (`base/text/rendering.py`). `{name}` is a placeholder of the mail's kind. A
paragraph may be

    [Read the news post]({post})    a link; the first one of an email becomes a button
    > {question}                    a quotation, such as what somebody wrote
    # {code}                        something to be read from afar

and a paragraph of placeholders alone that are all empty is left out, as is a link to a page that is closed to those who
get the email. There is no more to it, so that nobody can break an email or read through it what is not theirs. What is
put in for a placeholder is text; in a quotation its links can be pressed, and say where they lead.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace
from operator import itemgetter
from typing import NamedTuple

from django.conf import settings
from django.template import Engine
from django.template.defaultfilters import linebreaksbr
from django.template.loader import render_to_string
from django.utils import translation
from django.utils.safestring import SafeString, mark_safe
from django.utils.text import Truncator
from django.utils.translation import gettext as _

from cluster_portal.base.text.rendering import LINK, as_html, as_markdown, as_text, message
from cluster_portal.identity.current import identity
from cluster_portal.mail.kinds import Context, EmailKind
from cluster_portal.mail.models import LEAVE_MARK, Wording

PLACEHOLDER = re.compile(r"\{([^{}\s]*)\}")
ADDRESS = re.compile(r"://|\w\.\w")  # what mail programs make a link of
LINK_TARGET = re.compile(r" <[^<>\s]+>")  # after the words of a link
SUBJECT_LENGTH = 250
BEGINNING_LENGTH = 150  # characters that the list of an inbox may show after the subject
# How people begin an email in either language, or a line of its own with a comma after it: "Kolegos,".
GREETING = re.compile(
    r"(labas|lab[aą] (dien|vakar)\w+|sveik(i|as|a|os)|gerb(\.|iam\w+)|miel(i|as|a|os|ieji|osios)|brang(ūs|ieji|iosios)|"
    r"hello|hi|dear|greetings|good (day|morning|afternoon|evening))(?![\w-])|[^\n.]{,60},(\s*\n|$)",
    re.IGNORECASE,
)
# A placeholder with a line of its own, quoted or not, stands for a passage that somebody wrote.
PASSAGE = re.compile(rf"^>? ?{PLACEHOLDER.pattern} *$", re.MULTILINE)
# What people type or paste may end its lines in other ways; templates and mail programs know only \n for certain.
LINE_ENDS = re.compile("\r\n?|[\v\f\x1c-\x1e\x85\u2028\u2029]")


class Address(str):
    """What stands for a placeholder that is a link."""


class Words(NamedTuple):
    """What an email says in one language, with its placeholders."""

    subject: str
    text: str


class Paragraph(NamedTuple):
    """One paragraph as the layout shows it: `kind` is paragraph, quotation, large, button or link; the first two have
    HTML.
    """

    kind: str
    text: str
    url: str = ""
    html: SafeString = mark_safe("")


def default_words(kind: EmailKind, language: str) -> Words:
    """The words that come with the portal."""
    source = Engine.get_default().get_template(f"{kind.template}_{language}.txt").source
    subject, _line, text = source.strip().partition("\n")
    return Words(subject.strip(), text.strip())


def current(kind: EmailKind, language: str) -> Words:
    """The coordinator's words, or the default ones where there are none."""
    wording = Wording.objects.filter(template=kind.template, language=language).first()
    return Words(wording.subject, wording.text) if wording else default_words(kind, language)


def sendable(kind: EmailKind, languages: Iterable[str]) -> dict[str, Words]:
    """The current words by language, or the default ones where a new release took a placeholder away: an email must
    always leave.
    """
    wordings = Wording.objects.filter(template=kind.template, language__in=languages)
    edited = {wording.language: Words(wording.subject, wording.text) for wording in wordings}
    fit = {language: words for language, words in edited.items() if not faults(kind, *words)}
    return {language: fit.get(language) or default_words(kind, language) for language in languages}


def faults(kind: EmailKind, subject: str, text: str) -> list[str]:
    """What is wrong with words for this kind, each as a sentence that names it; none when they can be sent."""
    found = []
    names = PLACEHOLDER.findall(subject) + PLACEHOLDER.findall(text)
    for name in dict.fromkeys(names):
        if not kind.placeholder(name):
            found.append(_("There is no placeholder {%(name)s} in this email.") % {"name": name})
    for name in dict.fromkeys(PLACEHOLDER.findall(subject)):
        placeholder = kind.placeholder(name)
        if placeholder and placeholder.is_secret:  # lists and screens show the subject
            found.append(_("The placeholder {%(name)s} belongs in the text, not in the subject.") % {"name": name})
    for name in dict.fromkeys(names):
        if (placeholder := kind.placeholder(name)) and placeholder.is_secret and is_carried_off(name, text):
            found.append(_("Leave a space before and after the placeholder {%(name)s}.") % {"name": name})
    if re.search(r"[{}]", PLACEHOLDER.sub("", subject + text)):
        found.append(_("There is a single curly bracket: a placeholder is written as {name}."))
    for label, target in LINK.findall(text):
        name = PLACEHOLDER.fullmatch(target)
        placeholder = kind.placeholder(name[1]) if name else None
        if not (placeholder.is_link if placeholder else re.fullmatch(r"https://[^\s{}]+", target)):
            found.append(_("The link “%(label)s” leads to no address of this email.") % {"label": label})
    for placeholder in kind.placeholders:
        if placeholder.required and placeholder.name not in PLACEHOLDER.findall(text):
            found.append(_("The text needs the placeholder {%(name)s}.") % {"name": placeholder.name})
    return found


def is_carried_off(name: str, text: str) -> bool:
    """Whether the placeholder is part of a web address: a click would send the code or link to that host. Another
    placeholder beside it may become such an address.
    """
    words = [word for word in re.split(r"\s|\]\(", text) if f"{{{name}}}" in word]
    return any(ADDRESS.search(PLACEHOLDER.sub("x.x", word.replace(f"{{{name}}}", "x", 1))) for word in words)


def compose(kind: EmailKind, language: str, context: Context, words: Words | None = None) -> dict[str, str]:
    """The mail's `subject`, `text` and `html` in one `language`; `words` stand in for the current ones."""
    with translation.override(language):
        words = words or sendable(kind, [language])[language]
        names = set(PLACEHOLDER.findall(words.subject) + PLACEHOLDER.findall(words.text))
        values = {
            placeholder.name: (Address if placeholder.is_link else str)(
                LINE_ENDS.sub("\n", str(placeholder.value(context))).strip()
            )
            for placeholder in kind.placeholders
            if placeholder.name in names
        }
        # Organisations' names come into subjects: whatever they hold, a subject is one line.
        subject = " ".join(filled(words.subject, values).split())[:SUBJECT_LENGTH]
        text = LINE_ENDS.sub("\n", words.text).strip()
        shown = paragraphs(text, values)
        said = LINK_TARGET.sub("", " ".join(paragraph.text for paragraph in shown if paragraph.kind != "large")).split()
        frame = {
            "subject": subject,
            # Blanks that count, or the list would go on with the cluster's name and the subject.
            "beginning": Truncator(" ".join(said)).chars(BEGINNING_LENGTH).ljust(BEGINNING_LENGTH, "\u2007"),
            "has_greeting": _has_greeting(text, values),
            "paragraphs": shown,
            "language": language,
            "site_url": settings.SITE_URL,
            "cluster": identity(),
            "reason": context.get("got_because", kind.reason),
            "leave_url": LEAVE_MARK if kind.announcement else "",
        }
        return {
            "language": language,
            "subject": subject,
            "text": render_to_string("mail/message.txt", frame).strip() + "\n",
            "html": render_to_string("mail/message.html", frame),
        }


def _has_greeting(text: str, values: Mapping[str, str]) -> bool:
    """Whether the email's text, or a passage that is put into it, begins with a greeting. The portal then adds none."""
    passages = [text, *(values[name] for name in PASSAGE.findall(text))]
    return any(GREETING.match(passage.lstrip("*_")) for passage in passages)


def example(kind: EmailKind, language: str, words: Words) -> dict[str, str]:
    """The mail as it would look with examples in the place of its placeholders."""
    with translation.override(language):
        examples = {placeholder.name: str(placeholder.example) for placeholder in kind.placeholders}
    stand_ins = tuple(replace(placeholder, value=itemgetter(placeholder.name)) for placeholder in kind.placeholders)
    return compose(replace(kind, placeholders=stand_ins), language, examples, words)


def paragraphs(text: str, values: dict[str, str]) -> list[Paragraph]:
    """The paragraphs of `text`, filled in; those of empty placeholders alone are left out."""
    found, has_button = [], False
    for paragraph in re.split(r"\n\s*\n", as_markdown(text).strip()):
        paragraph = paragraph.strip()
        names = PLACEHOLDER.findall(paragraph)
        if names and not any(values[name] for name in names) and not PLACEHOLDER.sub("", paragraph).strip("># \n"):
            continue
        if link := LINK.fullmatch(paragraph):
            if address := filled(link[2], values):
                found.append(Paragraph("link" if has_button else "button", filled(link[1], values), address))
                has_button = True
        elif paragraph.startswith(">"):
            words = filled(re.sub(r"(?m)^> ?", "", paragraph), values)
            found.append(Paragraph("quotation", as_text(words), html=message(words)))
        elif paragraph.startswith("# "):
            found.append(Paragraph("large", filled(paragraph[2:], values)))
        else:
            found.append(sentences(paragraph, values))
    return found


def sentences(paragraph: str, values: dict[str, str]) -> Paragraph:
    """Plain text or a list. Addresses come first, so that they can be pressed, and all else last, so that it is never
    markup.
    """
    addresses = {name: value if isinstance(value, Address) else f"{{{name}}}" for name, value in values.items()}
    paragraph = LINK.sub(lambda link: link[0] if link[2] else link[1], filled(paragraph, addresses))
    shown = {name: linebreaksbr(value, autoescape=True) for name, value in values.items()}
    html = mark_safe(filled(as_html(paragraph), shown))
    return Paragraph("paragraph", filled(as_text(paragraph), values), html=html)


def filled(words: str, values: Mapping[str, str]) -> str:
    """The words with the values in their places. A full stop that follows one („gruodžio 9 d.“, “Alfa Inc.”) is not
    doubled.
    """

    def value(match: re.Match[str]) -> str:
        found, stop = values[match[1]], match[2]
        return found if found.endswith(".") else found + stop

    return re.sub(rf"{PLACEHOLDER.pattern}(\.(?!\.)|)", value, words)
