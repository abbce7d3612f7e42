"""The report "List of members", which tells an agency or an auditor who the members were on a given day."""

from collections import defaultdict
from datetime import date
from functools import partial

from django import forms
from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.urls import URLPattern
from django.utils import timezone, translation
from django.utils.formats import date_format
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.requests.downloads import download_response
from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.desk.site import CoordinatorSite
from cluster_portal.identity.current import identity
from cluster_portal.identity.issuer import describe_issuer
from cluster_portal.reports.desk.views import EXTENSIONS
from cluster_portal.reports.documents import render_report_pdf, render_workbook
from cluster_portal.reports.parts import Chapter, Listing, Report, fill_in_todays_date
from cluster_portal.reports.permissions import first_recorded_day
from cluster_portal.reports.tables import ReportRow
from members.figures.years import start_of_membership, uncounted_members_on
from members.models import Member, MemberEvent, MembershipStep

Kind = MembershipStep.Kind
TITLE = gettext_lazy("List of members")


def may_see(request: HttpRequest) -> bool:
    return works_on(request.user, DeskArea.MEMBERS)


def urls(site: CoordinatorSite) -> list[URLPattern]:
    return [desk_admin_for(Member).route("reports/members/", partial(list_page, site), "report-members")]


class ListForm(Prompts, forms.Form):
    prompts = {"day": gettext_lazy("Choose the day.")}

    day = DatePickerField(label=gettext_lazy("Day"), validators=[day_until_now])
    language = forms.ChoiceField(label=gettext_lazy("Language of the file"), choices=settings.LANGUAGES)


def list_page(site: CoordinatorSite, request: HttpRequest) -> HttpResponse:
    """Show the list, or send it as a file if the `download` query parameter gives a file extension."""
    form = ListForm({"day": timezone.localdate(), "language": translation.get_language(), **request.GET.dict()})
    template = "admin/members/member/list_report.html"
    if not form.is_valid():
        return site.show(request, template, TITLE, form=form)
    day = form.cleaned_data["day"]
    extension = request.GET.get("download", "")
    if extension in EXTENSIONS:
        with translation.override(form.cleaned_data["language"]):
            return _download(day, extension)
    report = list_of_members(day)
    return site.show(
        request,
        template,
        report.title,
        form=form,
        report=report,
        particulars=describe_issuer(identity()),
        undated=uncounted_members_on(day).filter(joined_on=None),
        first_recorded_day=first_recorded_day(),
    )


def _download(day: date, extension: str) -> HttpResponse:
    report = list_of_members(day)
    [chapter] = report.chapters
    if extension == "pdf":
        content = render_report_pdf(report)
    else:
        # The name and the particulars share a line, so that the table begins in the row in which programs expect it.
        issuer = " · ".join(part for part in (identity().name, describe_issuer(identity())) if part)
        top_lines = [issuer, report.title, chapter.title, f"{report.status} {report.caveat}".strip()]
        content = render_workbook(report.listings(), " ".join(chapter.notes), top_lines)
    return download_response(content, f"{TITLE} {day}.{extension}")


def list_of_members(day: date) -> Report:
    members = Member.objects.on(day).select_related("municipality").prefetch_related("steps")
    names = _names_since(day)
    rows = [_member_row(member, day, names[member.pk]) for member in members]
    columns = [capfirst(label) for label in (_("company code"), _("type of organisation"), _("municipality"))]
    columns.append(_("Member since"))
    listing = Listing(str(TITLE), _("Member"), columns, rows, has_words=True, number_heading=_("No."))
    notes = [_("The names and details are those of the day on which the list was prepared.")]
    if day < (began := first_recorded_day()):
        message = _("The portal has kept full records since %(day)s. Figures for earlier times may be incomplete.")
        notes.append(message % {"day": date_format(began)})
    caveat = ""
    if left_out := [member.legal_name or member.name for member in uncounted_members_on(day)]:
        caveat = _("Members without a day of joining (%(count)s) are not counted.") % {"count": len(left_out)}
        notes.append(_("Left out because their day of joining is unknown: %(names)s.") % {"names": "; ".join(left_out)})
    heading = _("Number of members: %(count)s") % {"count": len(rows)}
    return Report(
        title=_("List of members on %(day)s") % {"day": date_format(day)},
        status=fill_in_todays_date(_("Prepared on %(day)s.")),
        chapters=[Chapter(heading, [listing], notes)],
        caveat=caveat,
        signature=_("Position, name and signature"),
    )


def _names_since(day: date) -> defaultdict[int, list[str]]:
    """Return the names that each member has had from the end of `day` until now, by its primary key."""
    names: defaultdict[int, list[str]] = defaultdict(list)
    revisions = MemberEvent.objects.order_by("pgh_id").values_list("pgh_obj", "pgh_created_at", "legal_name", "name")
    for pk, saved_at, legal_name, name in revisions:
        if timezone.localdate(saved_at) <= day:
            names[pk].clear()
        names[pk].append(legal_name or name)
    return names


def _member_row(member: Member, day: date, names: list[str]) -> ReportRow:
    joined_on = start_of_membership(member, day)
    remarks = []
    if _was_suspended(member, joined_on or date.min, day):
        remarks.append(_("Suspended on that day"))
    for name in dict.fromkeys(names):
        if name not in (member.name, member.legal_name, *member.mistaken_names):
            remarks.append(_("Former name: %(name)s") % {"name": name})
    values = [member.company_code or "–", member.get_kind_display(), str(member.municipality or "–"), joined_on]
    return ReportRow(member.legal_name or member.name, values, caveat=". ".join(remarks))


def _was_suspended(member: Member, joined_on: date, day: date) -> bool:
    # The latest step comes first. An ending is skipped, because it was either undone or a merged duplicate's.
    for step in member.steps.all():
        if step.kind in (Kind.SUSPEND, Kind.RETURN, Kind.READMIT) and joined_on <= step.day <= day:
            return step.kind == Kind.SUSPEND
    return False
