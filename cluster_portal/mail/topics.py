"""The registry of email topics. A topic says what an email concerns, such as "account" or "member:12".

Each app declares its topics in its `mail_kinds.py`.
"""

from collections.abc import Callable

from django.db.models import Model, Q
from django.utils.translation import gettext as _

from cluster_portal.base.lazy_text import LazyText
from cluster_portal.desk.permissions import Account
from cluster_portal.mail.labels import Label

Topics = dict[str, tuple[LazyText, type[Model] | None]]
# This maps the name of a topic to its title and, for topics such as "member:12", to the model of the primary key.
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
            hidden |= Q(topic=name) | Q(topic__startswith=Label.prefix(name))
    return hidden


def describe_topic(topic: Label) -> str:
    """Return a readable title for an email's topic, such as "Member: Alfa" for "member:12"."""
    if topic.name not in TOPICS:
        return _("Other")
    title, model = TOPICS[topic.name]
    if model is None or not topic.pk:
        return str(title)
    record = model._base_manager.filter(pk=topic.pk).first()
    if record is None:
        return _("%(what)s no. %(number)s, deleted") % {"what": title, "number": topic.pk}
    return f"{title}: {record}"
