"""Writing to a member through the portal: its people get an email, its author a copy, and the portal keeps that there
was one.
"""

from collections.abc import Sequence
from datetime import timedelta
from typing import Any
from uuid import uuid4, uuid5

from allauth.account.adapter import get_adapter
from allauth.core.internal.cryptokit import compare_user_code
from django import forms
from django.conf import settings
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.core.cache import cache
from django.db import transaction
from django.http import Http404, HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import get_language, gettext_lazy
from django.utils.translation import gettext as _

from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.base.requests.middleware import LogInMiddleware
from cluster_portal.base.requests.rate_limits import client, count_and_allow, hashed
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.country.lt.search import searched
from cluster_portal.mail.models import BadAddress
from cluster_portal.mail.outbox import Recipient, deliverable_recipients
from members import emails
from members.directory.tags import shown_tags
from members.models import Member, ReceivedMessage, Representative, User
from members.people.represented import listed_address
from members.permissions import acting_for

DAY = 24 * 3600
BY_PERSON = 10  # messages in a day: who looks for a partner asks several members
BY_NEWCOMERS_OF_CLIENT = 30  # of an office or a mobile network, for example
TO_MEMBER = 30  # from those who act for members, and as many from all others: strangers keep no member from writing
NEW = timedelta(days=7)
TAGS_NAMED = 2  # in a subject
CODE_SECONDS = 3600  # the email with the code says it in words
TRIES = 5


class MessageForm(Prompts, forms.Form):
    """What is written, and for which organisation where the person acts for several. Who is not logged in says who
    writes, and then enters the code that has come to the address: what was typed stays in the form until then.
    """

    prompts = {
        "name": gettext_lazy("Write your name."),
        "email": gettext_lazy("Enter your email address, for example, vardas@example.org."),
        "subject": gettext_lazy("Write what it is about."),
        "text": gettext_lazy("Write your message."),
        "sender": gettext_lazy("Choose for which organisation you write."),
    }

    name = forms.CharField(
        label=gettext_lazy("Your name"), max_length=150, widget=forms.TextInput(attrs={"autocomplete": "name"})
    )
    email = forms.EmailField(
        label=gettext_lazy("Your email address"), widget=forms.EmailInput(attrs={"autocomplete": "email"})
    )
    sender = forms.ModelChoiceField(Member.objects.none(), label=gettext_lazy("You write for"))
    subject = forms.CharField(label=gettext_lazy("Subject"), max_length=200)
    text = forms.CharField(label=gettext_lazy("Message"), max_length=5000, widget=forms.Textarea(attrs={"rows": 10}))
    occasion = forms.UUIDField(widget=forms.HiddenInput, required=False, initial=uuid4)

    def __init__(self, *args: Any, person: User | None, writers: Sequence[Member], **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.person, self.writers, self.asks_code = person, writers, False
        if person:
            for name in ("name", "email"):
                del self.fields[name]
        if len(writers) > 1:
            choice: Any = self.fields["sender"]
            choice.queryset = Member.objects.filter(pk__in=[member.pk for member in writers])
        else:
            del self.fields["sender"]

    def clean_name(self) -> str:
        return clean_line(self.cleaned_data["name"])  # it stands in a sentence of the email

    @property
    def only_writer(self) -> Member | None:
        """The organisation for which the person writes, where there is no choice."""
        return self.writers[0] if len(self.writers) == 1 else None

    @property
    def author(self) -> User:
        """Who writes, of a valid form: the person logged in, or who says so, without an account."""
        typed = self.cleaned_data
        return self.person or User(email=typed["email"].lower(), first_name=typed["name"], language=get_language())

    def ask_code(self) -> None:
        """Show the field for the code."""
        self.asks_code = True
        self.fields["code"] = forms.CharField(
            label=_("Code"), widget=forms.TextInput(attrs={"autocomplete": "one-time-code", "autofocus": True})
        )


@login_not_required
@keeps_typed
def write(request: HttpRequest, slug: str) -> HttpResponse:
    """A message to a member, by anybody: who is not logged in confirms the address after writing."""
    member = Member.objects.filter(addresses=slug).first()
    if member is None:
        raise Http404
    if request.POST.get("person") and not request.user.is_authenticated:  # whose log-in has ended
        view: Any = write
        return LogInMiddleware(view).handle_no_permission(request, view)
    person, typed_before = request.user if request.user.is_authenticated else None, unsent.typed(request)
    if person and typed_before and not typed_before.get("person"):
        typed_before = None  # of somebody who was not logged in
    writers = list(acting_for(person).filter(status=Member.Status.ACTIVE).exclude(pk=member.pk)) if person else []
    form = MessageForm(
        request.POST if request.method == "POST" else typed_before,
        initial={"subject": subject_about(member, request.GET)},
        person=person,
        writers=writers,
    )
    why = obstacle(member)
    if (
        request.method == "POST"
        and not why
        and form.is_valid()
        and is_confirmed(request, form)
        and send(request, member, form)
    ):
        words = _("The message has been sent, with a copy to %(address)s. Replies will go to this address.")
        messages.success(request, words % {"address": form.author.email})
        return redirect(member)
    if form.asks_code and not form.errors:  # at an address of its own, to which Back leads from the email
        code_page = redirect(request.get_full_path())
        if unsent.keep(request, write, code_page):
            return code_page
    if typed_before and not person and form.is_valid() and cache.get(code_key(form)):
        form.ask_code()
    context = {
        "form": form,
        "member": member,
        "why": why,
        "unsent": typed_before is not None and not form.asks_code,
        "has_people": bool(recipients(member)),
    }
    status = 410 if why else 422 if request.method == "POST" and form.errors else 200
    return render(request, "members/write.html", context, status=status)


def is_confirmed(request: HttpRequest, form: MessageForm) -> bool:
    """Whether the address of the valid form is its author's: known by the log-in, else by the code that is sent to it
    first.
    """
    if form.person:
        return True
    address, key = form.author.email, code_key(form)
    code = cache.get(key)
    is_asked_again = "resend" in form.data
    if code is None or is_asked_again:
        if not count_and_allow("codes", address, BY_PERSON, DAY) or not count_and_allow(
            "codes of client", client(request), BY_NEWCOMERS_OF_CLIENT, DAY
        ):
            form.add_error(None, TOO_MANY)
            return False
        code = code or get_adapter().generate_login_code()  # whichever email comes first has the right one
        cache.set(key, code, CODE_SECONDS)
        with transaction.atomic():
            emails.message_code(address, code)
    form.ask_code()
    if is_asked_again or "code" not in form.data:
        return False
    entered = form.data["code"].strip()
    if not entered:
        form.add_error("code", _("Enter the code."))
    elif not count_and_allow("tries of a code", key, TRIES, CODE_SECONDS):
        form.add_error("code", _("Too many wrong codes. Your text is kept here: try again in an hour."))
    elif not compare_user_code(actual=entered, expected=code):
        form.add_error("code", _("This is not the code that we sent. Enter the code from the latest email."))
    return not form.errors


def code_key(form: MessageForm) -> str:
    """Under which the code for the valid form is kept."""
    return hashed("code of a message", f"{form.author.email}\n{form.cleaned_data['occasion']}")


def subject_about(member: Member, asked: QueryDict) -> str:
    """What the link to this page is about: a search that found nobody, or a match, by the member's tags `offers` or
    `seeks`.
    """
    if words := searched(asked.get("q", ""))[0]:
        return _("We are looking for: %(words)s") % {"words": words}
    for side, words in (
        ("offers", _("We look for what you offer: %(tags)s")),
        ("seeks", _("We offer what you look for: %(tags)s")),
    ):
        tags = [tag for tag in getattr(member, side) if tag in asked.getlist(side)][:TAGS_NAMED]
        if tags:
            return words % {"tags": ", ".join(tag.name for tag in shown_tags(tags))}
    return ""


def recipients(member: Member) -> list[Recipient]:
    """The member's main representatives and editors; where it has none, its contact address, and then whoever acts for
    it. Nobody: the coordinator passes the message on. Addresses that take no email are left out.
    """
    bad = BadAddress.objects.values("address")
    reachable = User.objects.filter(is_active=True).exclude(email__in=bad).order_by("email")
    keepers = member.representatives.filter(role__in=[Representative.Role.OWNER, Representative.Role.EDITOR])
    address = listed_address(member)
    if bad.filter(address=address.lower()).exists():
        address = ""
    return (
        emails.to_people(reachable.filter(pk__in=keepers.values("user")))
        or deliverable_recipients("", [Recipient(address, settings.LANGUAGE_CODE)] if address else [])
        or emails.to_people(reachable.filter(pk__in=member.representatives.values("user")))
    )


def obstacle(member: Member) -> str:
    """Why nobody can write to the member now, or an empty string."""
    if member.status != Member.Status.ACTIVE:
        return _("This organisation has left the cluster, or its membership is suspended.")
    if not member.takes_messages:
        return _("This organisation takes no messages through the portal. Its page has its other contacts.")
    return ""


TOO_MANY = gettext_lazy(
    "No more messages can be sent from here today. Your text is kept here: copy it and try again tomorrow."
)


def send(request: HttpRequest, member: Member, form: MessageForm) -> bool:
    """Send the valid form once, however often it comes; false where there are too many messages, which the
    form says.
    """
    author, typed, acts = form.author, form.cleaned_data, bool(form.writers)
    key = uuid5(typed["occasion"] or uuid4(), f"{author.email}\n{typed['subject']}\n{typed['text']}")
    if ReceivedMessage.objects.filter(pk=key).exists():
        return True
    is_new = not acts and (author.pk is None or author.date_joined > timezone.now() - NEW)
    # The author's own limit comes first, so that nobody uses up the member's by what is refused.
    if not count_and_allow("messages", author.email, BY_PERSON, DAY) or (
        is_new and not count_and_allow("messages of newcomers", client(request), BY_NEWCOMERS_OF_CLIENT, DAY)
    ):
        form.add_error(None, TOO_MANY)
    elif not count_and_allow("messages to a member", f"{member.pk} {acts}", TO_MEMBER, DAY):
        words = _(
            "This organisation has received many messages today. Your text is kept here: copy it and try again"
            " tomorrow."
        )
        form.add_error(None, words)
    else:
        with transaction.atomic():
            _row, is_first = ReceivedMessage.objects.get_or_create(pk=key, defaults={"member": member})
            if is_first:
                sender = typed.get("sender") or form.only_writer
                emails.message(member, recipients(member), author, sender, typed["subject"], typed["text"], str(key))
        return True
    return False
