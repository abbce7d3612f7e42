"""Shows an applicant its own answers as the directory would."""

from functools import partial

from django.http import HttpRequest, HttpResponse

from applications.models import Application
from applications.models.answers import PERSONAL_FIELDS
from cluster_portal.base.numbering import peek_next_number
from members.directory import member_page
from members.models import Member


def build_preview_member(application: Application) -> Member:
    """Return an unsaved member with only the public answers.

    Unlike an admission, this never reuses a former member's record, because anybody can type its company code.
    """
    names = [name for name in Application.COPIED if name not in PERSONAL_FIELDS]
    answers = {name: getattr(application, name) for name in (*names, "employees", "is_example")}
    return Member(**answers, joined_on=None, takes_messages=False)


def render_page_preview(request: HttpRequest, application: Application) -> HttpResponse:
    logo = application.logo_file
    logo_url = logo.get_absolute_url() if logo else ""
    save_member = partial(_save_preview_member, application)
    return member_page.render_preview(request, save_member, "applications/preview.html", logo_url)


def _save_preview_member(application: Application) -> Member:
    member = build_preview_member(application)
    member.name = str(application)
    member.slug = Member.free_slug(member.name)
    member.number = peek_next_number(Member)
    # Company codes are unique and another record may have this one, so it is shown without being stored.
    member.company_code = ""
    member.save()
    member.areas.set(application.areas.all())
    member.refresh_from_db()
    member.company_code = application.company_code
    return member
