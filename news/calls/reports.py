"""The parts of the yearly report about calls for partners and the joint projects that came of them."""

from django.db.models import Prefetch, QuerySet
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, npgettext

from cluster_portal.desk.navigation import Subject
from cluster_portal.desk.permissions import Account
from cluster_portal.reports.parts import Chapter, ChapterPart, Prose
from cluster_portal.reports.tables import ReportRow, ReportTable, list_url
from members.figures.years import members_during
from news.models import CallPartner, Post


def figures(year: int) -> list[ReportRow]:
    """Return the report's rows that count the year's calls for partners and joint projects, unless none existed yet."""
    calls = Post.objects.live().filter(is_call=True, published_at__year__lte=year)
    years = dict(calls.values_list("pk", "published_at__year"))
    projects = list(_joint_projects_in_year(year).values_list("pk", flat=True))
    if not years and not projects:
        return []
    published = [pk for pk, published_in in years.items() if published_in == year]
    return [
        ReportRow(_("Partner searches published"), [len(published)], list_url(Post, id__in=published)),
        ReportRow(
            _("Joint projects"),
            [len(projects)],
            list_url(Post, id__in=projects),
            is_key=True,
            key_label=npgettext("below a number", "Joint project", "Joint projects", len(projects)),
        ),
    ]


def _joint_projects_in_year(year: int) -> QuerySet[Post]:
    return Post.objects.joint_projects().filter(outcome_on__year=year).order_by("outcome_on", "pk")


def _projects_with_members(year: int) -> list[tuple[Post, str]]:
    """Return each of the year's joint projects together with the names of the members that took part."""
    of_members = CallPartner.objects.filter(member__in=members_during(year))
    partners = Prefetch("partners", of_members.select_related("member").order_by("member__name"))
    return [
        (post, ", ".join(map(str, post.partners.all())))
        for post in _joint_projects_in_year(year).prefetch_related(partners)
    ]


def chapter(year: int, reader: Account) -> Chapter | None:
    """Return the chapter that names the year's joint projects, what came of them and who took part."""
    parts: list[ChapterPart] = []
    for post, names in _projects_with_members(year):
        line = ""
        if names:
            line = _("Members that took part: %(names)s") % {"names": names}
        parts.append(Prose(post.outcome, title=post.title, line=line))
    if not parts:
        return None
    return Chapter(_("Joint projects of members"), parts)


def joint_project_rows(year: int) -> list[ReportRow]:
    """Return a row of the workbook for each of the year's joint projects."""
    return [
        ReportRow(post.title, [post.outcome, names or None], Subject(Post, post.pk).url)
        for post, names in _projects_with_members(year)
    ]


YEAR = [
    ReportTable(
        name="projects",
        title=gettext_lazy("Joint projects of members"),
        columns=[gettext_lazy("What came of it"), gettext_lazy("Members that took part")],
        rows=joint_project_rows,
        subject=gettext_lazy("Partner search"),
    )
]
