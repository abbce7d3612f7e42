"""A decision rule with meetings, and applications that a meeting has decided."""

from django.core.files.base import ContentFile
from django.utils import timezone

from applications.models import Application, DecisionRule
from applications.workflow.meetings import record_meeting
from cluster_portal.base.uploads.attachments import CheckedFile


def adopt(way="meetings") -> DecisionRule:
    return DecisionRule.objects.create(way=way, body_lt="Prezidiumas", body_en="Presidium", objection_hours=0)


def decide(application, coordinator, outcome="approved", day=None) -> Application:
    """Record a meeting with minutes no. 4 and their scan, and return the application as it then is."""
    scan = CheckedFile("posedis.pdf", "application/pdf", ContentFile(b"%PDF"), [])
    record_meeting({application: outcome}, coordinator, day or timezone.localdate(), "4", scan)
    return Application.objects.get(pk=application.pk)
