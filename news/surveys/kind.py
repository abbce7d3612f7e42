"""The survey as a kind of post. It is always for members only, and each member has one answer."""

from collections.abc import Iterable
from datetime import datetime
from typing import TYPE_CHECKING, Any

from django.contrib.auth.models import AnonymousUser
from django.http import HttpRequest, HttpResponseBase
from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.required import require_not_none
from members.models import Area, User
from news.calls.desk.after_edit import refresh_unsent_emails
from news.events.desk.after_edit import lead_to_inviting
from news.events.desk.publishing_notes import describe_working_group
from news.kinds import PostKind
from news.mail.audiences import recipients_and_skipped_members
from news.mail.emails import cancel_unsent_outside_group
from news.models import Post
from news.respondents import Respondent
from news.surveys import validation, views
from news.surveys.desk import overview, steps

if TYPE_CHECKING:
    from news.desk.forms import PostForm


class SurveyKind(PostKind):
    name = "survey"
    flag = "is_survey"

    add_title = _("New survey")
    change_title = _("Edit the survey")
    saved_message = _("The survey was saved.")
    form_fields = ("is_survey", "answer_by", "invited_area")
    asks_questions = True
    is_only_for_members = True

    @classmethod
    def help_texts(cls, post: Post) -> dict[str, str]:
        hints = {"summary_lt": gettext("Shown above the text.")}
        if post.is_closed_early:
            hints["answer_by"] = gettext("The survey was closed early. Another last day opens it again.")
        return hints

    @classmethod
    def form_rows(cls) -> list[str]:
        return [name for name in cls.form_fields if name != "invited_area" or Area.objects.exists()]

    @classmethod
    def validate(cls, data: dict[str, Any], stored: Post) -> dict[str, str]:
        return validation.survey_field_errors(data, stored)

    @classmethod
    def finish_cleaning(cls, form: PostForm) -> None:
        """Reopen a survey that was closed early, if it gets another last day."""
        day = form.cleaned_data.get("answer_by")
        if day and day != form.instance.answer_by and day >= timezone.localdate():
            form.instance.is_closed_early = False

    @classmethod
    def after_edit(cls, request: HttpRequest, post: Post, before: Post, *, has_changed: bool) -> None:
        """Bring the unsent invitations up to date, and say if a new group or a reopening leaves members uninvited."""
        has_new_group = post.invited_area_id != before.invited_area_id
        if has_new_group:
            cancel_unsent_outside_group(post)
        refresh_unsent_emails(post, before)
        # The mark `to_members_by` means that the invitations are about to be queued.
        if post.is_hidden or not post.is_open_survey or post.to_members_by_id:
            return
        is_reopened = not before.is_open_survey
        if (has_new_group or is_reopened) and recipients_and_skipped_members(post, post.invited_members()).recipients:
            lead_to_inviting(request, post, gettext("Some members have not been invited to the survey yet."))

    # The rest of the desk

    desk_section = "events"
    desk_list_url_name = "admin:news_post_surveys"
    desk_list_title = _("Surveys")
    steps = steps.STEPS
    overview_template = "admin/news/survey/overview.html"

    def overview_context(self, request: HttpRequest) -> dict[str, Any]:
        return overview.overview_context(self.post)

    # Publishing

    unpublishing_effects = (
        _("Members can no longer open the survey. It is a draft again, and its answers are kept."),
        _("Emails about it that have not been sent yet will be cancelled."),
    )

    def publishing_notes(self) -> list[str]:
        if not self.post.is_open_survey:
            return [gettext("The survey is closed, so nobody can answer. Check its last day.")]
        day = date_format(require_not_none(self.post.answer_by), "DATE_FORMAT")
        return [gettext("Members can answer until %(day)s.") % {"day": day}, *describe_working_group(self.post)]

    def publishing_obstacles(self, *, may_email_all: bool) -> list[str]:
        """Refuse a survey that would reach nobody. A closed one with answers may return, for members to read theirs."""
        if not self.post.is_open_survey:
            return [] if self.post.answers.exists() else self.publishing_notes()
        if may_email_all or self.post.to_members_by_id:
            return []
        return [gettext("A survey is emailed to the members, so ask a colleague who works on members to publish it.")]

    def why_too_late(self, at: datetime) -> str:
        if at < require_not_none(self.post.closes_at):
            return ""
        message = gettext(
            "The survey “%(title)s” would be closed by then. Choose an earlier time, or change its last day."
        )
        return message % {"title": self.post.title}

    # The members' side

    is_news = False
    template = "news/surveys/page.html"
    list_url_name = "for-members"
    invitation_template = "news/emails/survey"

    def panel_context(self, user: User | AnonymousUser, person: Respondent | None) -> dict[str, Any]:
        return views.forms_context(self.post, user, person)

    @property
    def is_inviting(self) -> bool:
        return self.post.is_open_survey

    def responded_member_ids(self) -> Iterable[int]:
        return self.post.answers.standing().values_list("member", flat=True)

    def respond(self, request: HttpRequest, person: Respondent, afterwards: HttpResponseBase) -> HttpResponseBase:
        return views.handle_survey_form(request, self.post, person, afterwards)
