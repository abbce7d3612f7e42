"""The desk's download of the answers to a call or a survey as a workbook."""

from django.http import Http404, HttpRequest, HttpResponse
from django.utils import timezone
from django.utils.http import content_disposition_header
from django.utils.translation import pgettext

from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.reports.desk.views import FILES
from cluster_portal.reports.workbooks import build_workbook
from members.import_export.downloads import column_title
from news.models import CallAnswer, Post
from news.questions.results import with_reply_columns


def _answers_workbook(post: Post) -> bytes:
    """Return an XLSX file with the post's answers, leaving out withdrawn ones."""
    answers = list(post.answers.standing().select_related("member"))
    columns = ("member", "text", "name", "email", "changed_at")
    table = [[column_title(CallAnswer._meta.get_field(name)) for name in columns]]
    table += [
        [row.member.name, row.text, row.name, row.email, f"{timezone.localtime(row.changed_at):%Y-%m-%d %H:%M}"]
        for row in answers
    ]
    if post.is_survey:
        table = [[member, *rest] for member, _text, *rest in table]
    return build_workbook({"Sheet": with_reply_columns(table, post, answers)})


def download_answers(post_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    post = post_admin.get_editable_or_404(request, pk)
    if not (post.is_call or post.is_survey):
        raise Http404
    name = pgettext("file name", "answers") + f"-{post.slug}.xlsx"
    disposition = {"Content-Disposition": content_disposition_header(as_attachment=True, filename=name)}
    return HttpResponse(_answers_workbook(post), content_type=FILES["xlsx"], headers=disposition)
