"""The registry of email topics. A topic says what an email concerns, such as "account" or "member:12".

Each app declares its topics in its `mail_kinds.py`.
"""

from collections.abc import Callable

from django.db.models import Model, Q
from django.utils.translation import gettext as _

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.permissions import Account

Topics = dict[str, tuple[LazyText, type[Model] | None]]
# This maps the name of a topic to its label and, for topics such as "member:12", to the model of the primary key.
TOPICS: Topics = {}
# A confidential email with one of these topics keeps its body when it fails, so that it can be resent. So does a
# message that a person wrote. Other confidential emails contain log-in codes, invitations and the like, so their bodies
# are deleted unless they have only run out of attempts.
KEPT_ON_FAILURE: set[str] = set()
# In these topics a person has a series for each of their members, so an email supersedes only those of its own series.
WITH_SEPARATE_SERIES: set[str] = set()
# This maps the name of a topic whose emails only some staff may see to the function that says whether a user may.
RESTRICTED: dict[str, Callable[[Account], bool]] = {}


def emails_hidden_from(user: Account) -> Q:
    """Return a filter for the emails that the user may not see at the desk. It is empty if there are none."""
    hidden = Q()
    for name, may_see in RESTRICTED.items():
        if not may_see(user):
            hidden |= Q(topic=name) | Q(topic__startswith=f"{name}:")
    return hidden


def keeps_body_on_failure(topic: str) -> bool:
    """Return whether a confidential email with this topic keeps its body after a failed delivery."""
    return topic.partition(":")[0] in KEPT_ON_FAILURE


def describe_topic(topic: str) -> str:
    """Return a readable label for an email's topic, such as "Member: Alfa" for "member:12"."""
    name, _colon, pk = topic.partition(":")
    if name not in TOPICS:
        return _("Other")
    label, model = TOPICS[name]
    if model is None or not pk.isdecimal():
        return str(label)
    record = model._base_manager.filter(pk=pk).first()
    if record is None:
        return _("%(what)s no. %(number)s, deleted") % {"what": label, "number": pk}
    return f"{label}: {record}"
