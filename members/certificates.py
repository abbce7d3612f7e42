"""Certificates of membership: issuing and revoking them, their PDF in both languages, and the page behind
the QR code.
"""

from pathlib import Path

import qrcode
from csp.decorators import csp_exempt
from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.db import transaction
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.utils import formats, timezone, translation
from django.utils.translation import gettext as _
from django.utils.translation import pgettext
from django.views.decorators.http import require_safe
from qrcode.image.svg import SvgPathImage

from cluster_portal.base.numbering import next_number
from cluster_portal.desk.entrance import asks_staff
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.identity.current import identity
from cluster_portal.reports.documents import typeset
from members.models import Certificate, Member, User
from members.permissions import organisations_of

LAYOUT = Path(settings.BASE_DIR, "templates", "members", "certificate.typ")


def issue(member: Member, by: User) -> Certificate:
    """Issue a certificate with the member's present names, and revoke the one that it has. The caller knows of no
    obstacle.
    """
    with transaction.atomic():
        now = timezone.localtime()
        number = next_number(Certificate, "sequence", year=now.year)  # locks the table: one certificate a member
        member.certificates.filter(revoked_at=None).update(revoked_at=now, revoked_by=by)
        return Certificate.objects.create(
            member=member,
            year=now.year,
            sequence=number,
            name=member.legal_name or member.name,
            company_code=member.company_code,
            joined_on=member.joined_on,
            issued_at=now,
            issued_by=by,
        )


def revoke(certificate: Certificate, by: User) -> bool:
    """Revoke it; False where it was revoked already."""
    present = Certificate.objects.filter(pk=certificate.pk, revoked_at=None)
    return bool(present.update(revoked_at=timezone.now(), revoked_by=by))


def pdf(certificate: Certificate) -> bytes:
    """The same bytes each time, as long as the cluster's look and name are the same."""
    with translation.override("lt"):
        address = settings.SITE_URL + reverse("certificate", args=[certificate.token])
    words = {"name": certificate.name, "texts": [text_in(language, certificate) for language in ("lt", "en")]}
    code = qrcode.make(address, image_factory=SvgPathImage, border=0).to_string(encoding="unicode")
    return typeset(LAYOUT, words, certificate.issued_at, address=address, qr=code)


def text_in(language: str, certificate: Certificate) -> dict[str, str]:
    with translation.override(language):
        cluster = identity()
        since = certificate.joined_on and formats.date_format(certificate.joined_on, "DATE_FORMAT")
        return {
            "language": language,
            "cluster": cluster.name,
            "title": _("Membership certificate no. %(number)s") % {"number": certificate.number},
            "sentence": _("This certifies that the organisation is a member of the %(cluster)s:")
            % {"cluster": cluster.genitive},
            "code": _("Company code %(code)s") % {"code": certificate.company_code} if certificate.company_code else "",
            "since": _("Member since %(day)s") % {"day": since} if since else "",
            "issued": _("Issued on %(day)s")
            % {"day": formats.date_format(timezone.localdate(certificate.issued_at), "DATE_FORMAT")},
            "check": _("The code leads to the page that says whether the certificate is valid today."),
        }


@login_not_required
@require_safe
def certificate(request: HttpRequest, code: str) -> HttpResponse:
    """Whether the certificate is valid today, for whoever holds it."""
    found = get_object_or_404(Certificate.objects.select_related("member"), token=code)
    title = _("Membership certificate no. %(number)s") % {"number": found.number}
    return render(request, "members/certificate.html", {"certificate": found, "title": title})


@require_safe
@asks_staff
def certificate_pdf(request: HttpRequest, code: str) -> HttpResponseBase:
    """The PDF, for the coordinator's staff and those who edit the member's page."""
    found = get_object_or_404(Certificate.objects.select_related("member"), token=code)
    edits = organisations_of(request.user).filter(pk=found.member_id).exists()
    if not (works_on(request.user, DeskArea.MEMBERS) or (found.is_valid and edits)):
        raise Http404
    response = HttpResponse(pdf(found), content_type="application/pdf")
    name = pgettext("file name", "certificate")
    response["Content-Disposition"] = f'inline; filename="{name}-{found.number}.pdf"'
    return csp_exempt()(lambda _request: response)(request)
