"""The pages on which a member answers a call: logged in, or by the link in its email."""

import json
from typing import Any

from django import forms
from django.contrib import messages
from django.db import transaction
from django.http import HttpRequest, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_for_share
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.editing import SeenForm, digests
from cluster_portal.base.required import required
from members.models import Member
from members.people.represented import represented_by
from news.models import CallAnswer, Post
from news.models.answer import ANSWER_LENGTH
from news.permissions import may_read_call_results, readable_posts
from news.respondents import Respondent, logged_in
from news.slugs import find_post

PAGE = "news/calls/answer.html"


class CallAnswerForm(SeenForm):
    """Of one member. Nobody writes over a colleague's answer, or shares their own, without having seen that they do."""

    stale = _(
        "Nothing was saved: your organisation’s answer, or who sees it, has changed since you opened this page. Check"
        " it and send it again."
    )

    text = forms.CharField(
        label=_("What could you contribute? (optional)"),
        help_text=_("One sentence is enough."),
        max_length=ANSWER_LENGTH,
        required=False,
        widget=forms.Textarea(attrs={"rows": 3}),
    )

    def __init__(self, post: Post, member: Member, data: Any = None) -> None:
        self.member, self.stored = member, post.answers.filter(member=member).first()
        self.answer = None if self.stored is None or self.stored.is_withdrawn else self.stored
        state = json.dumps(digests({"text": self.answer and self.answer.text, "is_shared": post.shares_answers}))
        initial = {"text": self.stored.text if self.stored else ""}
        super().__init__(data, state=state, initial=initial, auto_id=f"id_%s_{member.pk}")

    def repeats(self, person: Respondent) -> bool:
        """Whether the button was pressed twice. Asked after the form was cleaned."""
        said = self.answer and (self.answer.email, self.answer.text)
        return said == (person.email, self.cleaned_data.get("text"))


def panel(post: Post, user: Any, person: Respondent | None, sent: CallAnswerForm | None = None) -> dict[str, Any]:
    """What `news/calls/panel.html` shows: a form for each member that the person acts for, and what members may read. A
    link can be forwarded, so the others' answers take a log-in.
    """
    members = list(represented_by(person.email)) if person and post.pk else []
    is_inside = post.pk and may_read_call_results(user)
    others: Any = []
    if is_inside and post.shares_answers:
        shared = post.answers.standing().filter(is_shared=True, member__status=Member.Status.ACTIVE)
        others = shared.exclude(member__in=members).select_related("member")
    return {
        "tags": post.tags(),
        "person": person,
        "answer_forms": [sent if sent and sent.member == one else CallAnswerForm(post, one) for one in members],
        "others": others,
        "outcome": post.outcome if is_inside else "",
    }


@unsent.keeps_typed
def from_page(request: HttpRequest, slug: str) -> HttpResponseBase:
    """Where the form of the post's page is sent."""
    post = find_post(readable_posts(request.user).filter(is_call=True), slug)
    return answer(request, post, required(logged_in(request.user)), redirect(post), unsent.typed(request))


@transaction.atomic
def answer(
    request: HttpRequest, post: Post, person: Respondent, afterwards: HttpResponseBase, waiting: Any = None
) -> HttpResponseBase:
    """GET shows the person's form, with what was `waiting` for their log-in; POST gives the answer, changes or
    withdraws it.
    """
    is_sent = request.method == "POST"
    data = request.POST if is_sent else waiting or {}
    theirs = represented_by(person.email)
    member = next((one for one in theirs if str(one.pk) == data.get("member")), None)
    if is_sent and member:  # the member first, as a merge has it
        member = member if lock_for_share(theirs.filter(pk=member.pk)) else None
        post = get_object_or_404(Post.objects.select_for_update(), pk=post.pk)
    form = CallAnswerForm(post, member, data) if member else None
    if is_sent and form and post.takes_answers and not post.is_hidden:
        if "withdraw" in data:
            post.answers.standing().filter(member=member).update(is_withdrawn=True, changed_at=timezone.now())
            messages.success(request, gettext("Your answer has been withdrawn."))
            return afterwards
        if form.is_valid() or form.repeats(person):
            if form.is_valid():
                give(post, form.member, form.cleaned_data["text"], person)
            messages.success(request, gettext("Thank you. The coordinator has your answer."))
            return afterwards
    is_refused = is_sent and not (form and post.takes_answers and form.errors)
    context = {"post": post, "form": form, "is_refused": is_refused, "typed": data.get("text", "")}
    return render(request, PAGE, context | panel(post, request.user, person, form), status=422 if is_sent else 200)


def give(post: Post, member: Member, text: str, person: Respondent | None = None) -> None:
    """Without a person the coordinator writes it down, and the member was told of no other readers. The caller holds
    the post.
    """
    said = {
        "text": text,
        "name": person.known_name() if person else "",
        "email": person.email if person else "",
        "is_shared": bool(person and post.shares_answers),
        "is_withdrawn": False,
        "changed_at": timezone.now(),
    }
    CallAnswer.objects.update_or_create(post=post, member=member, defaults=said)
