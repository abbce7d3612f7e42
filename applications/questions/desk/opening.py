"""Opening a written vote after a preview: on a new question, a corrected one, or one that had no quorum."""

from datetime import date
from hashlib import sha256

from django.contrib import messages
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.urls import reverse
from django.utils.formats import date_format
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Question
from applications.models.application import end_of_day
from applications.questions import workflow
from applications.questions.agenda import number_decisions
from applications.questions.desk.forms import (
    CHOOSE_LAST_DAY,
    CorrectionForm,
    QuestionForm,
    last_day_field,
    suggest_last_day,
)
from applications.questions.desk.reach import describe_waiting
from applications.questions.desk.steps import CancelQuestion
from applications.questions.electorate import members_of_electorate, work_out_reach
from applications.questions.replies import choose_reply_address
from applications.questions.roll import rights_at_opening
from applications.questions.rules import build_rule
from applications.questions.wording import describe_what_it_takes
from cluster_portal.desk.admin import DeskAdmin, submitted_data
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from cluster_portal.desk.steps import Preview, Step
from members.models import User


class OpeningStep(Step[Question]):
    """A step that opens a vote for the electorate that its page has shown. Lock the electorate before binding it."""

    button = _("Open the vote")
    stale = _("The members or their representatives have changed, so the vote is not open yet. Check this page again.")
    opened: Question

    def __init__(self, data: QueryDict | None, question: Question, user: Account, last_day: date) -> None:
        """Work out who would vote, and whom email would reach if `user` opened the vote."""
        self.members = members_of_electorate(question.electorate)
        self.rights = rights_at_opening(self.members)
        self.reply_address = choose_reply_address(user.pk)
        invites = works_on(user, DeskArea.MEMBERS)
        self.reach = work_out_reach(self.members, self.rights, end_of_day(last_day), invites=invites)
        super().__init__(data, record=question)

    def state(self) -> str:
        """Return a fingerprint of the entitled members, and of the people who are asked to vote for them."""
        shown = [
            sorted(self.members.values_list("pk", flat=True)),
            sorted(member.pk for member in self.reach.emailed),
            sorted((right.role.member_id, right.role.user.email) for right in self.rights),
            sorted((contact.member.pk, contact.recipient.email) for contact in self.reach.invited),
        ]
        return sha256(repr(shown).encode()).hexdigest()

    def obstacles(self) -> list[str]:
        if not self.members.exists():
            return [gettext("There is nobody to vote.")]
        return super().obstacles()

    def describe_ballot(self, majority: str, *, has_quorum: bool) -> list[str]:
        """Say in numbers who votes, what it takes to pass, and who is asked by email."""
        entitled = self.members.count()
        rule = build_rule(majority, suggest_last_day(), has_quorum=has_quorum)
        values = {
            "electorate": self.record.get_electorate_display(),
            "entitled": entitled,
            "emailed": len(self.reach.emailed),
            "invited": len(self.reach.invited),
        }
        sentences = [
            gettext("Who votes: %(electorate)s (%(entitled)d).") % values,
            *describe_what_it_takes(rule, entitled, self.record.decisions),
            gettext("Members that get an email with a link to vote: %(emailed)d of %(entitled)d.") % values,
        ]
        if self.reach.invited:
            sentence = gettext(
                "Members whose contact person is invited to become main representative and vote: %(invited)d."
            )
            sentences.append(sentence % values)
        objections = gettext("Objections go to %(address)s.") % {"address": self.reply_address}
        return [*sentences, *describe_waiting(self.rights), objections]

    def describe_success(self) -> str:
        """Say that members are being notified only if any of them is."""
        if self.reach.invited or any(
            right.may_vote for right in self.rights if right.role.member in self.reach.emailed
        ):
            return gettext("The vote is open, and the emails are on their way.")
        return gettext("The vote is open, but no voter can vote yet.")

    def success_url(self) -> str:
        return reverse("admin:question", args=[self.opened.pk])


class OpenQuestion(OpeningStep):
    """The preview of a new question. Its page carries the whole form, so what it opens is what it has shown."""

    title = _("Check the written vote")
    template = "admin/applications/question/preview.html"

    def __init__(self, data: QueryDict | None, form: QuestionForm, user: Account, corrects: Question | None) -> None:
        """Take the question from the valid `form`. Opening it cancels the vote that it `corrects`."""
        self.form = form
        self.corrects = corrects
        written = form.cleaned_data
        question = Question(
            title=written["title"],
            text=written["text"],
            decisions=written["decisions"],
            electorate=written["electorate"],
        )
        super().__init__(data, question, user, written["last_day"])

    def obstacles(self) -> list[str]:
        if self.corrects and (obstacle := CancelQuestion.obstacle(self.corrects)):
            return [obstacle]
        return super().obstacles()

    def preview(self) -> Preview:
        written = self.form.cleaned_data
        return Preview(
            [
                *self._describe_cancellation(),
                *self.describe_ballot(written["majority"], has_quorum=True),
                gettext("Voting ends on %(day)s.") % {"day": date_format(written["last_day"], "DATE_FORMAT")},
                gettext("You can later extend or cancel the vote, but not change its text, files, rule or who votes."),
            ]
        )

    def _describe_cancellation(self) -> list[str]:
        if self.corrects is None:
            return []
        cancelled = gettext(
            "The earlier vote is cancelled, and everybody votes again. The email gives your reason: %(reason)s"
        )
        sentences = [cancelled % self.form.cleaned_data]
        if voted := self.corrects.ballot.tally().voted:
            sentences.append(gettext("Votes that will not count: %(count)d.") % {"count": voted})
        on_paper = [str(stand.member) for stand in self.corrects.ballot.stands() if stand.is_recorded]
        if on_paper:
            sentence = gettext("Those who voted on paper must sign a new ballot paper: %(members)s.")
            sentences.append(sentence % {"members": "; ".join(on_paper)})
        if self.corrects.remarks:
            sentences.append(gettext("Your remarks stay with the earlier vote. Add again those that still apply."))
        return sentences

    def take(self, by: User) -> str:
        self.opened = workflow.open_question(by, corrects=self.corrects, **self.form.cleaned_data)
        return self.describe_success()

    def back_url(self) -> str:
        """Return no URL, because a link would lose the text. The page has a button that leads back to the form."""
        return ""

    def extra_context(self) -> dict[str, object]:
        """Add the form, its files, and an open vote with the same title, which this one may repeat by mistake."""
        namesakes = Question.objects.filter(status=Question.Status.VOTING, title__iexact=self.record.title)
        if self.corrects:
            namesakes = namesakes.exclude(pk=self.corrects.pk)
        return {
            "form": self.form,
            "decisions": number_decisions(self.record),
            "files": self.form.keep_files(),
            "namesake": namesakes.first(),
        }


class AskAgain(OpeningStep):
    """Put a question that had no quorum to a new vote, which needs none."""

    title = _("Ask again without a quorum")
    template = "admin/applications/question/ask_again.html"
    prompts = {"last_day": CHOOSE_LAST_DAY}

    last_day = last_day_field()

    @classmethod
    def obstacle(cls, record: Question) -> str:
        return workflow.why_cannot_ask_again(record)

    def preview(self) -> Preview:
        return Preview(
            [
                gettext("A new vote opens with the same text, files and majority. Everybody votes again."),
                gettext("Its minutes say that it was repeated without a quorum. Check that your statutes allow this."),
                *self.describe_ballot(self.record.ballot.rule.threshold, has_quorum=False),
            ]
        )

    def take(self, by: User) -> str:
        self.opened = workflow.ask_again(self.record, by, self.cleaned_data["last_day"])
        return self.describe_success()


def write_and_open(desk: DeskAdmin, request: HttpRequest) -> HttpResponse:
    """Show the form of a new question, then its preview, and open the vote once that is confirmed."""
    return _preview_and_open(desk, request, QuestionForm(submitted_data(request), request.FILES or None), None)


def cancel_and_correct(desk: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    """Show an open question's copy in the form. The old vote stays open until the new one is confirmed."""
    earlier = desk.get_editable_or_404(request, pk)
    if request.method != "POST" and (obstacle := CancelQuestion.obstacle(earlier)):
        messages.error(request, obstacle)
        return redirect("admin:question", earlier.pk)
    form = CorrectionForm(submitted_data(request), request.FILES or None, earlier)
    for name in form.missing_files:
        message = gettext("The file that you chose earlier is no longer kept. Choose it again.")
        messages.warning(request, f"{name}: {message}")
    return _preview_and_open(desk, request, form, earlier)


def _preview_and_open(
    desk: DeskAdmin, request: HttpRequest, form: QuestionForm, corrects: Question | None
) -> HttpResponse:
    # Checking the files is slow, so it comes before the lock.
    if not form.is_valid() or "_edit" in request.POST:
        return _show_form(desk, request, form, corrects)
    confirmation = None
    # Only the preview has this field.
    if "seen" in request.POST:
        confirmation = request.POST
        workflow.lock_electorate()
    opened = Question.objects.filter(token=form.cleaned_data["token"]).first()
    if opened is None:
        return desk.run_step(request, OpenQuestion(confirmation, form, request.user, corrects))
    if opened.is_open and form.matches(opened):
        messages.info(request, gettext("This vote is open already. No email was sent twice."))
        return redirect("admin:question", opened.pk)
    form.refuse_as_used(opened)
    return _show_form(desk, request, form, corrects)


def _show_form(desk: DeskAdmin, request: HttpRequest, form: QuestionForm, corrects: Question | None) -> HttpResponse:
    title = gettext("Cancel and correct") if corrects else gettext("New written vote")
    return desk.show(request, "admin/applications/question/write.html", title, form=form, corrects=corrects)


def ask_question_again(desk: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponse:
    if request.method == "POST":
        workflow.lock_electorate()
    question = desk.get_editable_or_404(request, pk)
    return desk.run_step(request, AskAgain(submitted_data(request), question, request.user, suggest_last_day()))
