"""The survey as a kind of post. It is always for members only, and each member has one answer."""

from typing import Any

from django.http import HttpRequest
from django.utils.translation import gettext_lazy as _

from news.kinds import PostKind
from news.surveys.desk import overview, steps


class SurveyKind(PostKind):
    name = "survey"
    flag = "is_survey"

    add_title = _("New survey")
    change_title = _("Edit the survey")
    saved_message = _("The survey was saved.")
    form_fields = ("is_survey", "answer_by", "invited_area")
    asks_questions = True
    is_only_for_members = True

    desk_section = "events"
    desk_list_url_name = "admin:news_post_surveys"
    desk_list_title = _("Surveys")
    steps = steps.STEPS
    overview_template = "admin/news/survey/overview.html"

    def overview_context(self, request: HttpRequest) -> dict[str, Any]:
        return overview.overview_context(self.post)

    is_news = False
