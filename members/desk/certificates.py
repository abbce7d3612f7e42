"""Certificates of membership at the desk: issued and revoked from the member's page."""

from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from django.urls import URLPattern, path, reverse
from django.utils.html import format_html
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.desk.admin import DeskAdmin
from members.certificates import issue, revoke
from members.models import Certificate, Member
from members.permissions import signed_in


class CertificateSteps(DeskAdmin):
    """What the members' page adds for them."""

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("<int:pk>/certificate/", wrap(self.issue_view), name="members_certificate_issue"),
            path("certificate/<int:pk>/revoke/", wrap(self.revoke_view), name="members_certificate_revoke"),
            *super().get_urls(),
        ]

    def issue_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """GET says what happens, POST issues a certificate to the member of this key."""
        if request.method == "POST":
            lock_table(Member)
        member = get_object_or_404(Member, pk=pk)
        is_active = member.status == Member.Status.ACTIVE
        if request.method == "POST" and is_active:
            certificate = issue(member, signed_in(request))
            said = gettext("Certificate no. %(number)s is issued.") % {"number": certificate}
            download = reverse("certificate-pdf", args=[certificate.token])
            messages.success(request, format_html('{} <a href="{}">{}</a>', said, download, gettext("Download PDF")))
            return redirect("admin:members_member_change", pk)
        sentences = [
            gettext("%(name)s gets a certificate with today’s date and the next number.")
            % {"name": member.legal_name or member.name},
            gettext("Its representatives can download it from the page of their organisation; no email is sent."),
        ]
        if present := member.certificates.filter(revoked_at=None).first():
            sentences.append(gettext("The present certificate, no. %(number)s, will be revoked.") % {"number": present})
        why = [] if is_active else [gettext("Only an active member gets a certificate.")]
        return self.confirm(request, member, _("Issue a certificate"), sentences, obstacles=why)

    def revoke_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """GET says what happens, POST revokes the certificate."""
        certificate: Any = get_object_or_404(Certificate, pk=pk)
        if request.method == "POST":
            if revoke(certificate, signed_in(request)):
                messages.success(request, gettext("Certificate no. %(number)s is revoked.") % {"number": certificate})
            else:
                messages.warning(request, gettext("The certificate was revoked already."))
            return redirect("admin:members_member_change", certificate.member_id)
        sentences = [
            gettext("The page to which the certificate’s code leads says that it is not valid."),
            gettext("This cannot be undone; a new certificate can be issued."),
        ]
        why = [gettext("The certificate was revoked already.")] if certificate.revoked_at else []
        title = _("Revoke the certificate")
        return self.confirm(
            request, certificate.member, title, sentences, obstacles=why, also=[certificate], is_final=True
        )
