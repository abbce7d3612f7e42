"""The coordinator's steps on a survey."""

from datetime import timedelta
from typing import Any

from django.db.models import Q
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.files import NoStorage
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step, StepRefused
from members.models import Member, User
from news.calls.answers import save_answer
from news.calls.closing import close_call
from news.events.desk.copying import save_copy
from news.models import TEXTS, Post
from news.questions.asking import RepliesForm


class EnterAnswer(RepliesForm, Step[Post]):
    """Records or changes the answer of the member that the query parameter `member` names, even after the last day."""

    title = _("Enter an answer")
    log_message = gettext_noop("An answer was entered.")
    button = _("Save the answer")
    template = "admin/news/survey/answer.html"
    initial_from_query = ("member",)

    def __init__(self, *args: Any, record: Post, **kwargs: Any) -> None:
        super().__init__(*args, record=record, **kwargs)
        answers = record.answers.standing()
        members = Member.objects.filter(Q(pk__in=record.invited_members()) | Q(pk__in=answers.values("member")))
        self.member = members.filter(pk=parse_pk(Member, self.initial.get("member", ""))).first()
        self.answer = answers.filter(member=self.member).first()
        self.ask(record, self.answer.replies if self.answer else None, may_skip=True)

    def obstacles(self) -> list[str]:
        if self.record.is_hidden or not self.record.is_survey:
            return [gettext("This post is not a published survey.")]
        if self.member is None:
            return [gettext("This member is not asked in this survey. Go back and choose another one.")]
        return []

    def extra_context(self) -> dict[str, Any]:
        return {"also": [self.member] if self.member else []}

    def preview(self) -> Preview:
        sentences = [_("The member’s representatives see the answer; other members do not. Nobody is emailed.")]
        if self.answer:
            sentences.insert(0, _("This member has answered already. Saving replaces the answer below."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        if not self.replies() and any(question.is_required for question in self.asked):
            raise StepRefused(gettext("Answer at least one question."))
        # An answer that was only looked at keeps its writer and its time.
        if self.replies() != self.given:
            save_answer(self.record, require_not_none(self.member), "", replies=self.replies())
        return gettext("Saved.")


class CloseSurvey(Step[Post]):
    title = _("Close the survey")
    log_message = gettext_noop("The survey is closed.")
    will_do = [_("Members can no longer answer. The answers stay, and unsent invitations are cancelled.")]

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if record.is_hidden or not record.is_open_survey:
            return gettext("This post is not an open survey.")
        return ""

    def take(self, by: User) -> str:
        close_call(self.record)
        return gettext(self.log_message)


class CopySurvey(Step[Post]):
    """Makes a draft of next year's survey, and leads on to its form."""

    title = _("Copy for next year")
    log_message = gettext_noop("The survey was copied.")
    will_do = [_("The copy is a draft with the same texts, files and questions, and without answers.")]

    copy: Post

    @classmethod
    def obstacle(cls, record: Post) -> str:
        if not record.is_survey:
            return gettext("Only a survey can be copied.")
        return ""

    def take(self, by: User) -> str:
        """Save the copy, unless its draft exists already, as it does after a second press."""
        survey = self.record
        last_day = max(
            require_not_none(survey.answer_by) + timedelta(weeks=52), timezone.localdate() + timedelta(weeks=2)
        )
        values = {name: getattr(survey, name) for name in (*TEXTS, "questions", "invited_area_id")}
        values |= {"is_survey": True, "members_only": True, "answer_by": last_day, "status": Post.Status.DRAFT}
        try:
            self.copy = Post.objects.filter(**values).first() or save_copy(Post(**values), survey.documents.all())
        except (NoStorage, FileNotFoundError) as error:
            raise StepRefused(gettext("The files could not be copied. Try again later.")) from error
        return gettext("The copy has been saved as a draft.")

    def success_url(self) -> str:
        return reverse("admin:news_post_change", args=[self.copy.pk])


STEPS: dict[str, type[Step]] = {"enter-answer": EnterAnswer, "close-survey": CloseSurvey, "copy-survey": CopySurvey}
