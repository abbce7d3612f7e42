"""Takes an erased person's full names and addresses out of the emails to other people, whether sent or not."""

import re
from itertools import product

from django.conf import settings
from django.db.models import Func, Q, QuerySet, TextField, Value
from django.db.models.functions import Left, Lower
from django.utils import translation
from django.utils.html import escape
from django.utils.translation import gettext

from cluster_portal.base.text.cleaning import email_mention_pattern
from cluster_portal.identity.current import identity
from cluster_portal.mail.models import Content, OutgoingMail
from members.models import Mailing, User


def replace_in_sql(column: str, pattern: str, replacement: str) -> Func:
    return Func(
        column, Value(pattern), Value(replacement), Value("gn"), function="regexp_replace", output_field=TextField()
    )


def erase_mentions(names: set[str], addresses: set[str]) -> None:
    """Replace the names and the lower-case addresses in every stored email, and send no more replies there."""
    Content.objects.alias(address=Lower("reply_to")).filter(address__in=addresses).update(reply_to="")
    names = names - {""}
    private = addresses - {identity().contact_email.lower(), identity().sender_email.lower()}
    # A single name could also be another person's, unless the address follows it.
    texts = {name for name in names if " " in name} | private
    texts |= {f"{name} ({address})" for name, address in product(names, private)}
    texts |= {escape(text) for text in texts}
    if not texts:
        return
    namesakes = [user for user in User.objects.exclude(email__in=addresses) if user.get_full_name() in names]
    for language, _name in settings.LANGUAGES:
        contents = Content.objects.filter(Q(mails__language=language) | Q(mails=None))
        with translation.override(language):
            _replace(contents, ["subject", "text", "html"], texts, namesakes)
            _replace(OutgoingMail.objects.filter(language=language), ["subject", "error"], texts, namesakes)
            _replace(Mailing.objects.all(), [f"subject_{language}", f"text_{language}"], texts, namesakes)


def _replace(rows: QuerySet, columns: list[str], texts: set[str], namesakes: list[User]) -> None:
    """Replace the texts in any letter case, except within a longer word or before a namesake's address."""
    mentions = "|".join(map(email_mention_pattern, texts))
    not_namesake = "".join(rf"(?! \({re.escape(user.email)}\))" for user in namesakes)
    for column in columns:
        erased = replace_in_sql(column, f"(?i)(?:{mentions}){not_namesake}", gettext("[personal data erased]"))
        # The replacement can be longer than the name.
        if length := rows.model._meta.get_field(column).max_length:
            erased = Left(erased, length)
        # A search without the word boundaries is several times faster.
        rows.filter(**{f"{column}__iregex": "|".join(map(re.escape, texts))}).update(**{column: erased})
