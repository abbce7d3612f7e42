"""The desk's download of the answers to a call or a survey as a workbook."""

from django.http import Http404, HttpRequest, HttpResponse
from django.utils import timezone
from django.utils.translation import pgettext

from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.admin import DeskAdmin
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
    return download_response(_answers_workbook(post), name)
