"""The URLs and the form data of an application's pages at the desk."""

from typing import Any

from django.urls import reverse
from django.utils import timezone


def url(application, verb="overview"):
    return reverse(f"admin:applications_application_{verb}", args=[application.pk])


def record_votes_url(application) -> str:
    return reverse("admin:applications_application_record_votes", args=[application.pk])


def votes_form_data(votes: dict, **more: Any) -> dict[str, Any]:
    """Return the form's POST data for the given votes by founder."""
    return {
        "decided_on": timezone.localdate(),
        "reference": "Protokolas Nr. 7",
        **{f"vote_{founder.pk}": choice for founder, choice in votes.items()},
        **more,
    }
