"""The mailbox of a demo or a trial, which shows the emails that would have been sent."""

from itertools import chain
from typing import NamedTuple

from django.contrib.auth.decorators import login_not_required
from django.contrib.postgres.aggregates import ArrayAgg
from django.core.paginator import Paginator
from django.db.models import F, Max, QuerySet, Value
from django.db.models.functions import Coalesce, NullIf
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404
from django.views.decorators.cache import never_cache

from cluster_portal.base.locality import may_open_mailbox
from cluster_portal.mail.kinds import KINDS, EmailKind
from cluster_portal.mail.models import Content, OutgoingMail
from cluster_portal.mail.views import file_response, iframe_response, render_in_language

PAGE_SIZE = 30
# A number with more digits might not fit into PostgreSQL's bigint.
MAX_PK_DIGITS = 17


class Row(NamedTuple):
    """The copies of one email. Its kind is unknown if its content names none, or has been erased."""

    kind: EmailKind | None
    copies: list[OutgoingMail]


@login_not_required
@never_cache
def demo_inbox_view(request: HttpRequest) -> HttpResponseBase:
    """List the emails of a demo or a trial as their recipients see them, newest first. Elsewhere answer 404.

    `?mail=<id>` opens one email. Adding `&part=html` serves only its HTML for the iframe, `&part=pdf` serves its
    generated attachment, and `&file=<id>` an uploaded one. The URL has no language prefix, so `?lang=en` selects
    English.
    """
    if not may_open_mailbox(request):
        raise Http404
    if request.GET.get("part") == "html":
        mail = _requested_email_or_404(request)
        return iframe_response(request, mail.html if mail else "")
    if request.GET.get("part") == "pdf":
        mail = _requested_email_or_404(request)
        content = Content()
        if mail and mail.content:
            content = mail.content
        return HttpResponse(bytes(content.file or b""), content_type=content.file_type)
    if "file" in request.GET:
        mail = _requested_email_or_404(request)
        return file_response(request, mail.files if mail else [], request.GET["file"])
    language = "en" if request.GET.get("lang") == "en" else "lt"
    page = Paginator(_primary_keys_by_email(), per_page=PAGE_SIZE).get_page(request.GET.get("page"))
    context = {"page_obj": page, "rows": _load_rows(list(page), language), "mail": _requested_email_or_404(request)}
    return render_in_language(language, request, "mail/demo.html", context)


def _primary_keys_by_email() -> QuerySet[OutgoingMail, list[int]]:
    """Return the primary keys of each email's copies, for the newest email first."""
    mails = OutgoingMail.objects.exclude(status=OutgoingMail.Status.DISCARDED)
    # An email that has lost its occasion, such as one to an erased address, stands alone.
    copies = mails.values("kind", "content__template", cause=Coalesce(NullIf("occasion", Value("")), "key"))
    emails = copies.annotate(pks=ArrayAgg("pk", order_by="pk"), newest=Max("pk"))
    return emails.order_by("-newest").values_list("pks", flat=True)


def _load_rows(emails: list[list[int]], language: str) -> list[Row]:
    """Load the mailbox's rows. Each email is given as its copies' primary keys, and those in `language` come first."""
    mails = OutgoingMail.objects.annotate(template=F("content__template")).in_bulk(list(chain(*emails)))
    rows = []
    for pks in emails:
        copies = sorted((mails[pk] for pk in pks), key=lambda mail: mail.language != language)
        rows.append(Row(KINDS.get(mails[pks[0]].template), list(copies)))
    return rows


def _requested_email_or_404(request: HttpRequest) -> OutgoingMail | None:
    """Return the email that `?mail=` names, or None without a valid number. Raise Http404 if it does not exist."""
    pk = request.GET.get("mail", "")
    if not pk.isdecimal() or len(pk) > MAX_PK_DIGITS:
        return None
    return get_object_or_404(OutgoingMail.objects.select_related("content"), pk=int(pk))
