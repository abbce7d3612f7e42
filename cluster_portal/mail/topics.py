"""What an email concerns, in words: each app says in its `mail_kinds.py` under which names it files its emails."""

from django.db.models import Model
from django.utils.functional import Promise
from django.utils.translation import gettext as _

Topics = dict[str, tuple[str | Promise, type[Model] | None]]
# Emails filed under a name, or under "name:12" where the model has such a row, are about what the words say.
TOPICS: Topics = {}
# A confidential email filed under one of these names keeps its text when it fails, so that it can be sent again.
# The others carry log-in codes, voting links and the like, and are wiped.
KEPT_ON_FAILURE: set[str] = set()


def is_kept_on_failure(topic: str) -> bool:
    return topic.partition(":")[0] in KEPT_ON_FAILURE


def in_words(topic: str) -> str:
    """What a coordinator reads for a topic: what it is and its name, or its number where it is no longer there."""
    name, _colon, number = topic.partition(":")
    if name not in TOPICS:
        return _("Other")
    words, model = TOPICS[name]
    if model is None or not number.isdecimal():
        return str(words)
    thing = model._base_manager.filter(pk=number).first()
    return f"{words}: {thing}" if thing else _("%(what)s no. %(number)s, deleted") % {"what": words, "number": number}
