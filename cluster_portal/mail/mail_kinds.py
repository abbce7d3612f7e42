"""The test email with which staff check that emails arrive."""

from django.utils.translation import gettext_lazy as _

from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.topics import Topics

KINDS = [EmailKind("mail/emails/test", _("To the coordinator’s staff: a test email"), placeholders=(), urgent=True)]
TOPICS: Topics = {"test": (_("Test email"), None)}
