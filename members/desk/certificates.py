"""The desk steps that issue and revoke membership certificates from a member's page."""

from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404
from django.urls import URLPattern, reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.steps import Preview, Step
from members.certificates import issue_certificate, revoke_certificate
from members.models import Certificate, Member, User


class IssueCertificate(Step[Member]):
    """Issue a certificate to an active member, which revokes its current one."""

    title = _("Issue a certificate")
    stale = _("A certificate has just been issued to this member, so nothing was done. Issue another only if needed.")

    @classmethod
    def obstacle(cls, record: Member) -> str:
        """Return why the member cannot get a certificate, or an empty string if it can."""
        if record.status != Member.Status.ACTIVE:
            return gettext("Only an active member gets a certificate.")
        return ""

    def state(self) -> str:
        return str(self.record.certificates.count())

    def preview(self) -> Preview:
        member = self.record
        message = gettext("%(name)s gets a certificate with today’s date and the next number.")
        sentences = [
            message % {"name": member.legal_name or member.name},
            gettext("Its representatives can download it from the page of their organisation; no email is sent."),
        ]
        current = member.certificates.filter(revoked_at=None).first()
        if current:
            sentences.append(gettext("The present certificate, no. %(number)s, will be revoked.") % {"number": current})
        return Preview(sentences)

    def take(self, by: User) -> str:
        """Issue a certificate, revoking the member's current one, and return a message with a download link."""
        certificate = issue_certificate(self.record, by)
        message = gettext("Certificate no. %(number)s is issued.") % {"number": certificate}
        download_url = reverse("certificate-pdf", args=[certificate.token])
        return format_html('{} <a href="{}">{}</a>', message, download_url, gettext("Download PDF"))


class RevokeCertificate(Step[Member]):
    title = _("Revoke the certificate")
    is_final = True
    will_do = [
        _("The page to which the certificate’s code leads says that it is not valid."),
        _("This cannot be undone; a new certificate can be issued."),
    ]

    def __init__(self, *args: Any, certificate: Certificate) -> None:
        self.certificate = certificate
        super().__init__(*args, record=certificate.member)

    def obstacles(self) -> list[str]:
        """Return an error if the certificate is already revoked, and otherwise an empty list.

        For a valid submitted form the list is always empty, because `take` makes the same check atomically.
        """
        if self.certificate.revoked_at and not self.is_valid():
            return [gettext("The certificate was revoked already.")]
        return []

    def take(self, by: User) -> str:
        if not revoke_certificate(self.certificate, by):
            self.message_level = messages.WARNING
            return gettext("The certificate was revoked already.")
        return gettext("Certificate no. %(number)s is revoked.") % {"number": self.certificate}

    def extra_context(self) -> dict[str, Any]:
        """Return context with the certificate in `also`, which the confirmation page shows below the member's name."""
        return {"also": [self.certificate]}


class CertificateSteps(DeskAdmin):
    """A base class of `MemberAdmin` that adds the views for issuing and revoking certificates."""

    def get_urls(self) -> list[URLPattern]:
        return [
            self.route("<int:pk>/certificate/", self.issue_view, "members_certificate_issue"),
            self.route("certificate/<int:pk>/revoke/", self.revoke_view, "members_certificate_revoke"),
            *super().get_urls(),
        ]

    def issue_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        if request.method == "POST":
            lock_table(Member)
        member = get_object_or_404(Member, pk=pk)
        return self.run_step(request, IssueCertificate(submitted_data(request), record=member))

    def revoke_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        certificate = get_object_or_404(Certificate, pk=pk)
        return self.run_step(request, RevokeCertificate(submitted_data(request), certificate=certificate))
