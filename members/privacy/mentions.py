"""Takes an erased person's full names and addresses out of the emails to other people, whether sent or not."""

import re
from itertools import product

from django.apps import apps
from django.conf import settings
from django.db.models import Func, Q, QuerySet, TextField, Value
from django.db.models.functions import Left, Lower
from django.utils import translation
from django.utils.html import escape
from django.utils.translation import gettext

from cluster_portal.base.text.cleaning import email_mention_pattern
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import Content, OutgoingMail
from members.models import Mailing, Member, User

# Each row is a person's name, followed by the addresses that may be theirs. `contents.py` adds the higher apps' rows.
OTHER_PEOPLE: list[QuerySet] = []
# This matches what may stand between a name and its address, in a text or in HTML.
SEPARATOR = r"(?:\W|&lt;|<br>|<a href=.mailto:|mailto:)+"


def replace_in_sql(column: str, pattern: str, replacement: str) -> Func:
    return Func(
        column, Value(pattern), Value(replacement), Value("gn"), function="regexp_replace", output_field=TextField()
    )


def shared_names(names: set[str], addresses: set[str]) -> set[str]:
    """Return those of a person's names that somebody else has too. `addresses` are the person's, in lower case."""
    roles = apps.get_model("members.RepresentativeEvent").objects.filter(user__email__in=addresses)
    people = [(user.get_full_name(), user.email) for user in User.objects.all()]
    # The person's own member may name them with a general address.
    people += Member.objects.exclude(pk__in=roles.values("member")).values_list("contact_name", "contact_email")
    for rows in OTHER_PEOPLE:
        people += rows.all()
    # A name without an address may be the person's own.
    others = {
        name.casefold() for name, *theirs in people if any(theirs) and addresses.isdisjoint(map(str.lower, theirs))
    }
    return {name for name in names if " " in name and name.casefold() in others}


def erase_mentions(names: set[str], addresses: set[str]) -> None:
    """Replace the names and the lower-case addresses in every stored email, and send no more replies there.

    They are found in any letter case, but not within a longer word. A shared name is replaced only beside an address.
    """
    Content.objects.alias(address=Lower("reply_to")).filter(address__in=addresses).update(reply_to="")
    names = names - {""}
    shared = shared_names(names, addresses)
    private = addresses - {identity().contact_email.lower(), identity().sender_email.lower()}
    # A single name could also be another person's, unless the address follows it.
    texts = {name for name in names - shared if " " in name} | private
    texts |= {f"{name} ({address})" for name, address in product(names, private)}
    texts |= {escape(text) for text in texts}
    if not texts:
        return
    patterns = [email_mention_pattern(text) for text in texts]
    for name, address in product(shared | set(map(escape, shared)), private):
        patterns.append(f"{email_mention_pattern(name)}(?={SEPARATOR}{email_mention_pattern(address)})")
        patterns.append(rf"(?<={email_mention_pattern(address)}(?:</a>)? \(){email_mention_pattern(name)}")
    for language, _name in settings.LANGUAGES:
        contents = Content.objects.filter(Q(mails__language=language) | Q(mails=None))
        with translation.override(language):
            _replace(contents, ["subject", "text", "html"], texts, patterns)
            _replace(OutgoingMail.objects.filter(language=language), ["subject", "error"], texts, patterns)
            _replace(Mailing.objects.all(), [f"subject_{language}", f"text_{language}"], texts, patterns)


def _replace(rows: QuerySet, columns: list[str], texts: set[str], patterns: list[str]) -> None:
    """Replace what the patterns match, in the rows that have one of the texts."""
    for column in columns:
        erased = replace_in_sql(column, f"(?i){'|'.join(patterns)}", gettext("[personal data erased]"))
        # The replacement can be longer than the name.
        if length := rows.model._meta.get_field(column).max_length:
            erased = Left(erased, length)
        # A search without the word boundaries is several times faster.
        rows.filter(**{f"{column}__iregex": "|".join(map(re.escape, texts))}).update(**{column: erased})
