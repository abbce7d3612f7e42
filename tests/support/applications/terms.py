"""Terms of admission, and the requests with which the desk and the applicant go through them."""

from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from applications.models import AdmissionTerms, TermsFile
from cluster_portal.base.uploads.attachments import validate_attachment
from cluster_portal.base.uploads.inspection import OFFICE_KINDS
from tests.support.applications.desk import url
from tests.support.clients import browser_of
from tests.support.fees.factories import fee_settings
from tests.support.forms import filled_in
from tests.support.uploads import PDF, open_xml

WORD = open_xml(OFFICE_KINDS["docx"])
SETTINGS = "/admin/applications/admissionterms/"


def pdf(name="pasirašyta.pdf"):
    return SimpleUploadedFile(name, PDF)


def set_terms(*, fee=True, papers=True, yearly="600"):
    fee_settings(yearly, entry_fee=300)
    AdmissionTerms.objects.create(
        pk=1, asks_fee=fee, asks_papers=papers, instructions_lt="Laukiame!", instructions_en="Do come!"
    )
    TermsFile().keep(*validate_attachment(pdf("sutartis.pdf")))


def take(desk, application, verb, **typed):
    """Send a step's page with these changes, and reload the application."""
    page = desk.get(url(application, verb))
    response = desk.post(url(application, verb), filled_in(page, "seen") | typed)
    application.refresh_from_db()
    return response


def answer(application, **typed):
    response = browser_of(application.applicant).post(reverse("applications:terms", args=[application.pk]), typed)
    application.refresh_from_db()
    return response
