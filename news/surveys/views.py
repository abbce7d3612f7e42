"""The page on which a member answers a survey, either logged in or through the link in its email."""

import nh3
from django.contrib import messages
from django.contrib.auth.models import AnonymousUser
from django.db import transaction
from django.http import Http404, HttpRequest, HttpResponseBase, QueryDict
from django.shortcuts import redirect, render
from django.utils.safestring import mark_safe
from django.utils.translation import gettext

from cluster_portal.base.forms import unsent
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.permissions import is_coordinator
from members.models import Member, User
from members.people.represented import members_of_address
from news.calls.answers import lock_for_answering, save_answer
from news.mail.links import render_closed_link
from news.mail.mail_kinds import invitation_text
from news.models import Post
from news.permissions import readable_posts
from news.questions.asking import RepliesForm, typed_replies
from news.respondents import Respondent, respondent_for_user
from news.slugs import get_post_by_slug_or_404
from news.text import make_html_responsive


class SurveyForm(RepliesForm):
    """The form for one member's answer. A member that has left the working group can only read what it answered."""

    def __init__(self, post: Post, member: Member, data: QueryDict | None = None, *, is_changing: bool = False) -> None:
        """Leave out the questions if the member has answered, unless it `is_changing` its answer."""
        super().__init__(data, state="", auto_id=f"id_%s_{member.pk}")
        self.post = post
        self.member = member
        self.answer = post.answers.standing().filter(member=member).first()
        self.is_invited = post.invited_area_id is None or post.invited_members().filter(pk=member.pk).exists()
        self.may_answer = self.is_invited and post.is_open_survey and not post.is_hidden
        self.is_shown = self.may_answer and (is_changing or self.answer is None)
        if self.is_shown:
            self.ask(post, self.answer.replies if self.answer else None)

    def saved_replies(self) -> list[tuple[str, str]]:
        replies = require_not_none(self.answer).replies
        return [(question.label, question.reply_in_words(replies)) for question in self.post.asked]


def forms_context(
    post: Post, user: User | AnonymousUser, person: Respondent | None, opened: SurveyForm | None = None
) -> dict[str, object]:
    """Return a form for each of the person's members that is invited or has answered. `opened` is one of them.

    A preview, which has no person, and staff who have no form get a sample of the questions.
    """
    forms = []
    for member in members_of_address(person.email).active if person else []:
        form = opened if opened and opened.member == member else SurveyForm(post, member)
        if form.is_invited or form.answer:
            forms.append(form)
    sample = None
    if person is None or (not forms and is_coordinator(user)):
        sample = RepliesForm(state="")
        sample.ask(post)
    return {"survey_forms": forms, "sample": sample}


@unsent.preserves_unsent_input
def logged_in_survey_view(request: HttpRequest, slug: str) -> HttpResponseBase:
    waiting = unsent.recover_unsent_input(request)
    try:
        post = get_post_by_slug_or_404(readable_posts(request.user).filter(is_survey=True), slug)
    except Http404:
        if not typed_replies(waiting or request.POST):
            raise
        why = gettext("The survey is no longer published, or you no longer have access to it.")
        return render_closed_link(request, why, 404, waiting)
    person = require_not_none(respondent_for_user(request.user))
    return handle_survey_form(request, post, person, redirect(post), waiting)


@transaction.atomic
def handle_survey_form(
    request: HttpRequest, post: Post, person: Respondent, afterwards: HttpResponseBase, waiting: QueryDict | None = None
) -> HttpResponseBase:
    """Show the person's forms, or on POST save an answer. The arguments are those of a call's `handle_answer_form`.

    The query parameter `member` opens the form of a member that has answered.
    """
    is_sent = request.method == "POST"
    data: QueryDict = request.POST
    if waiting and not is_sent and request.GET.get("member") in (None, waiting.get("member")):
        data = waiting
    account = person.logged_in_account(request.user)
    member_pk = parse_pk(Member, (data or request.GET).get("member", ""))
    if is_sent:
        post, member = lock_for_answering(post, member_pk, person, account)
    else:
        member = person.member_with_pk(member_pk)

    form = SurveyForm(post, member, data or None, is_changing=True) if member else None
    if is_sent and form and form.may_answer and form.is_valid():
        save_answer(post, form.member, "", person, account=account, replies=form.replies())
        messages.success(request, gettext("Thank you. The coordinator has your answer."))
        return afterwards

    # An emailed link opens no pictures or files, so this page has the text of the email, without its styles.
    emailed = invitation_text({"post": post, "has_files": bool(post.files())})
    context = {
        "post": post,
        "text_of_email": mark_safe(make_html_responsive(nh3.clean(emailed.html))),
        "action": request.path,
        "is_refused": bool(data) and not (form and form.may_answer),
        "typed": typed_replies(data),
        **forms_context(post, request.user, person, form),
    }
    return render(request, post.kind.template, context, status=422 if is_sent else 200)
