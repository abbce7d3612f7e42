"""The cluster's own questions, and the requests with which an applicant answers them."""

from django.urls import reverse

from applications.models import FormQuestion
from tests.support.clients import browser_of
from tests.support.forms import filled_in

QUESTIONS = "/admin/applications/formquestion/"
WORDS = {
    "text": {"label_lt": "Kurie du nariai Jus rekomenduoja?", "label_en": "Which two members recommend you?"},
    "choice": {
        "label_lt": "Praėjusių metų apyvarta",
        "label_en": "Last year’s turnover",
        "options_lt": "iki 1 mln. €\n1–5 mln. €\n5–20 mln. €\nper 20 mln. €",
        "options_en": "under €1m\n€1–5m\n€5–20m\nover €20m",
    },
    "tick": {"label_lt": "Laikysimės įstatų", "label_en": "We will follow the statutes"},
    "document": {"label_lt": "Registro išrašas", "label_en": "An extract from the register"},
}


def ask(kind, **changes) -> FormQuestion:
    return FormQuestion.objects.create(**{"kind": kind, "is_required": True, **WORDS[kind], **changes})


def save_section(application, section, typed):
    """Open a section as the applicant, send it with these changes, and reload the application."""
    return _send(application, reverse("applications:section", args=[application.pk, section]), typed)


def submit(application):
    return _send(application, reverse("applications:review", args=[application.pk]), {"consent": "on"})


def _send(application, path, typed):
    client = browser_of(application.applicant)
    response = client.post(path, filled_in(client.get(path), "seen") | typed)
    application.refresh_from_db()
    return response
