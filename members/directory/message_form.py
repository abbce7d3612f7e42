"""The form for sending a message to a member or to the coordinator. Wherever `member` is None, it is the latter.

They get an email and the author gets a copy. The portal records only that a member received a message.
"""

from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import Any, cast
from uuid import uuid4, uuid5

from allauth.account.adapter import get_adapter
from allauth.core.internal.cryptokit import compare_user_code
from django import forms
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.core.cache import cache
from django.db import transaction
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import preserves_unsent_input
from cluster_portal.base.requests.middleware import LogInMiddleware
from cluster_portal.base.requests.rate_limits import DAY, client_ip, count_and_check_limit, hash_limit_key
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.base.text.typed_lists import listed
from cluster_portal.country.lt.search import clean_query_with_warning
from cluster_portal.mail.models import BadAddress
from cluster_portal.mail.outbox import Recipient, deliverable_recipients
from members.directory.tags import deduplicate_by_name, translate_tags
from members.models import Member, ReceivedMessage, Representative, User
from members.people import emails
from members.people.languages import address_as_recipient
from members.people.mail_kinds import MESSAGE_CODE_SECONDS
from members.people.represented import listed_access_address
from members.permissions import members_user_acts_for

# The daily number of messages from one author. Someone who is looking for a partner writes to several members.
DAILY_MESSAGES_PER_AUTHOR = 10
# The daily number of messages from newcomers at one IP address, which an office or a mobile network may share.
DAILY_NEWCOMER_MESSAGES_PER_CLIENT = 30
# The daily number of messages to one member. Members' representatives and all other authors each have this limit, so
# that strangers cannot use up the members' share.
DAILY_MESSAGES_TO_MEMBER = 30
# An author who represents no member is a newcomer if they have no account, or one that is younger than this.
NEWCOMER_ACCOUNT_AGE = timedelta(days=7)
TAGS_NAMED = 2  # The most tags in a suggested subject.
CODE_ATTEMPTS_MAX = 5  # The number of attempts at entering a code.

TOO_MANY = gettext_lazy(
    "No more messages can be sent from here today. Your text is kept here: copy it and try again tomorrow."
)


class MessageForm(Prompts, forms.Form):
    """A message to a member or to the coordinator.

    `writers` are the members that the logged-in `person` represents. If there are several, the person chooses one. An
    anonymous author enters a name and an email address, and then a code that is sent to that address. The message stays
    in the form until the code is entered.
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
        label=gettext_lazy("Your email address"),
        max_length=254,
        widget=forms.EmailInput(attrs={"autocomplete": "email"}),
    )
    company = forms.CharField(
        label=gettext_lazy("Company (optional)"),
        max_length=200,
        required=False,
        widget=forms.TextInput(attrs={"autocomplete": "organization"}),
    )
    sender = forms.ModelChoiceField(Member.objects.none(), label=gettext_lazy("You write for"))
    subject = forms.CharField(label=gettext_lazy("Subject"), max_length=200)
    text = forms.CharField(label=gettext_lazy("Message"), max_length=5000, widget=forms.Textarea(attrs={"rows": 10}))
    # A random ID of this copy of the form, by which a repeated submission is recognised.
    occasion = forms.UUIDField(widget=forms.HiddenInput, required=False, initial=uuid4)

    def __init__(self, *args: Any, person: User | None, writers: Sequence[Member], **kwargs: Any) -> None:
        """Build the form without the fields that this author does not need.

        `person` is the logged-in user, or None. A logged-in user is not asked for a name or email address. `writers`
        are the members that the user represents. If there are several, the `sender` field asks on whose behalf the user
        writes.
        """
        super().__init__(*args, **kwargs)
        self.person = person
        self.writers = writers
        self.asks_code = False
        if person:
            for name in ("name", "email"):
                del self.fields[name]
        if writers:
            del self.fields["company"]
        if len(writers) > 1:
            sender = cast(forms.ModelChoiceField, self.fields["sender"])
            sender.queryset = Member.objects.filter(pk__in=[member.pk for member in writers])
        else:
            del self.fields["sender"]

    def clean_name(self) -> str:
        """Reduce the name to one clean line, because it is inserted into a sentence of the email."""
        return clean_line(self.cleaned_data["name"])

    def clean_company(self) -> str:
        return clean_line(self.cleaned_data["company"])

    @property
    def sole_represented_member(self) -> Member | None:
        return self.writers[0] if len(self.writers) == 1 else None

    @property
    def author(self) -> User:
        """Return the author of the valid form: the logged-in user, or an unsaved User made from the fields."""
        if self.person:
            return self.person
        data = self.cleaned_data
        return User(email=data["email"].lower(), first_name=data["name"], language=current_language())

    def add_confirmation_code_field(self) -> None:
        self.asks_code = True
        self.fields["code"] = forms.CharField(
            label=_("Code"), widget=forms.TextInput(attrs={"autocomplete": "one-time-code", "autofocus": True})
        )


@login_not_required
@preserves_unsent_input
def write_message_view(request: HttpRequest, slug: str = "") -> HttpResponse:
    """Show the form for writing to a member, or without a slug to the coordinator, and email the message on POST.

    Anyone may write. An anonymous author must first confirm their email address with an emailed code.
    """
    member = None
    if slug:
        member = get_object_or_404(Member.objects, addresses=slug)
    # The hidden field `person` shows that the form was opened by a logged-in user, whose session has since ended.
    if request.POST.get("person") and not request.user.is_authenticated:
        return LogInMiddleware(cast(Callable[..., HttpResponse], write_message_view)).handle_no_permission(
            request, write_message_view
        )

    person = request.user if request.user.is_authenticated else None
    typed_before = unsent.recover_unsent_input(request)
    writers = []
    if person:
        writers = [own for own in members_user_acts_for(person).filter(status=Member.Status.ACTIVE) if own != member]
        # Do not show a logged-in user the draft of an anonymous visitor.
        if typed_before and not typed_before.get("person"):
            typed_before = None
    is_post = request.method == "POST"
    form = MessageForm(
        request.POST if is_post else typed_before,
        initial={"subject": _suggest_subject(member, request.GET)},
        person=person,
        writers=writers,
    )
    if member:
        form.fields["text"].help_text = _(
            "To send drawings or other files, add a link, or attach them when you reply to the answer."
        )
    refusal = _describe_why_unreachable(member)
    is_ready = is_post and not refusal and form.is_valid() and _send_or_check_author_code(request, form)
    if is_ready and _send_message(request, member, form):
        message = _("The message has been sent, with a copy to %(address)s. Replies will go to this address.")
        messages.success(request, message % {"address": form.author.email})
        return redirect(member or "home")
    if form.asks_code and not form.errors:
        # Store the draft and ask for the code on a GET page, so that the Back button returns to it from the email.
        code_page = redirect(request.get_full_path())
        if unsent.store_unsent_input(request, write_message_view, code_page):
            return code_page
    if typed_before and not person and form.is_valid() and cache.get(_confirmation_code_cache_key(form)):
        form.add_confirmation_code_field()

    context = {
        "form": form,
        "member": member,
        "why": refusal,
        "unsent": typed_before is not None and not form.asks_code,
        "has_people": bool(member and recipients(member)),
    }
    if refusal:
        status = 410
    elif is_post and form.errors:
        status = 422
    else:
        status = 200
    return render(request, "members/write.html", context, status=status)


def _send_or_check_author_code(request: HttpRequest, form: MessageForm) -> bool:
    """Return whether the author of the valid form has proved that the email address is theirs.

    This is always true for a logged-in user. For anyone else it emails a code if necessary, adds the code field to the
    form, and checks the code that was entered. A wrong code or a reached rate limit adds an error to the form.
    """
    if form.person:
        return True
    address = form.author.email
    key = _confirmation_code_cache_key(form)
    code = cache.get(key)
    is_asked_again = "resend" in form.data
    if code is None or is_asked_again:
        if not _count_code_against_limits(request, address):
            form.add_error(None, TOO_MANY)
            return False
        # A repeated email has the same code, so it does not matter which one arrives first.
        code = code or get_adapter().generate_login_code()
        cache.set(key, code, MESSAGE_CODE_SECONDS)
        with transaction.atomic():
            emails.email_code_to_message_author(address, code)
    form.add_confirmation_code_field()
    if is_asked_again or "code" not in form.data:
        return False
    entered = form.data["code"].strip()
    if not entered:
        form.add_error("code", _("Enter the code."))
    elif not count_and_check_limit("tries of a code", key, CODE_ATTEMPTS_MAX, MESSAGE_CODE_SECONDS):
        form.add_error("code", _("Too many wrong codes. Your text is kept here: try again in an hour."))
    elif not compare_user_code(actual=entered, expected=code):
        form.add_error("code", _("This is not the code that we sent. Enter the code from the latest email."))
    return not form.errors


def _count_code_against_limits(request: HttpRequest, address: str) -> bool:
    """Count an emailed confirmation code against the rate limits, and return whether it may be sent.

    There is a daily limit for the email `address` and another for the client's IP address.
    """
    if not count_and_check_limit("codes", address, DAILY_MESSAGES_PER_AUTHOR, DAY):
        return False
    return count_and_check_limit("codes of client", client_ip(request), DAILY_NEWCOMER_MESSAGES_PER_CLIENT, DAY)


def _confirmation_code_cache_key(form: MessageForm) -> str:
    return hash_limit_key("code of a message", f"{form.author.email}\n{form.cleaned_data['occasion']}")


def _suggest_subject(member: Member | None, asked: QueryDict) -> str:
    """Return a suggested subject for a message to the member, or an empty string.

    It is built from the URL's query parameters, `asked`. `q` is a directory search that found nobody. `offers` and
    `seeks` name the member's products or needs that the author is interested in.
    """
    words, _too_long = clean_query_with_warning(asked.get("q", ""))
    if words:
        return _("We are looking for: %(words)s") % {"words": words}
    if member is None:
        return ""
    for side, subject in (
        ("offers", _("We look for what you offer: %(tags)s")),
        ("seeks", _("We offer what you look for: %(tags)s")),
    ):
        tags = [tag for tag in getattr(member, side) if tag in asked.getlist(side)][:TAGS_NAMED]
        if tags:
            return subject % {"tags": listed(tag.name for tag in deduplicate_by_name(translate_tags(tags)))}
    return ""


def recipients(member: Member) -> list[Recipient]:
    """Return the recipients of a message to the member, leaving out email addresses that bounce.

    They are the member's main representatives and editors. Failing that, its contact or public email address is used,
    and failing that, its other representatives. If the list is empty, the coordinator's staff get the message and pass
    it on.
    """
    bad = BadAddress.objects.values("address")
    reachable = User.objects.filter(is_active=True).exclude(email__in=bad).order_by("email")
    editing = member.representatives.filter(role__in=[Representative.Role.OWNER, Representative.Role.EDITOR])
    editors = emails.users_as_recipients(reachable.filter(pk__in=editing.values("user")))
    if editors:
        return editors
    address = listed_access_address(member)
    if address and not bad.filter(address=address.lower()).exists():
        listed = deliverable_recipients("", [address_as_recipient(member, address)])
        if listed:
            return listed
    return emails.users_as_recipients(reachable.filter(pk__in=member.representatives.values("user")))


def _describe_why_unreachable(member: Member | None) -> str:
    if member is None:
        return "" if emails.coordinator_recipients() else _("The coordinator cannot be reached through the portal yet.")
    if member.status != Member.Status.ACTIVE:
        return _("This organisation has left the cluster, or its membership is suspended.")
    if not member.takes_messages:
        return _("This organisation takes no messages through the portal. Its page has its other contacts.")
    return ""


def _send_message(request: HttpRequest, member: Member | None, form: MessageForm) -> bool:
    """Email the valid form's message, with a copy to its author, and return True.

    Submitting the same form again sends nothing and still returns True. If a rate limit is reached, add the error to
    the form and return False.
    """
    author = form.author
    data = form.cleaned_data
    is_representative = bool(form.writers)
    key = uuid5(data["occasion"] or uuid4(), f"{author.email}\n{data['subject']}\n{data['text']}")
    if ReceivedMessage.objects.filter(pk=key).exists() or emails.is_message_in_outbox(str(key)):
        return True

    # The author's limits are checked first, so that refused messages do not use up the member's limit.
    if not _count_message_against_limit(request, author, is_representative=is_representative):
        form.add_error(None, TOO_MANY)
        return False
    addressee = member.pk if member else "coordinator"
    if not count_and_check_limit(
        "messages to a member", f"{addressee} {is_representative}", DAILY_MESSAGES_TO_MEMBER, DAY
    ):
        message = _(
            "This organisation has received many messages today. Your text is kept here: copy it and try again"
            " tomorrow."
        )
        form.add_error(None, message)
        return False

    sender = data.get("sender") or form.sole_represented_member or data["company"]
    with transaction.atomic():
        if member is None:
            emails.email_message_to_coordinator(author, sender, data["subject"], data["text"], str(key))
            return True
        _row, created = ReceivedMessage.objects.get_or_create(pk=key, defaults={"member": member})
        if created:
            emails.email_message_to_member(
                member, recipients(member), author, sender, data["subject"], data["text"], str(key)
            )
    return True


def _count_message_against_limit(request: HttpRequest, author: User, *, is_representative: bool) -> bool:
    """Count a message against the author's daily limit, and return whether it is allowed.

    A second limit, for each IP address, applies to authors who represent no member and have either no account or one
    that is less than a week old.
    """
    if not count_and_check_limit("messages", author.email, DAILY_MESSAGES_PER_AUTHOR, DAY):
        return False
    has_old_account = author.pk is not None and author.date_joined <= timezone.now() - NEWCOMER_ACCOUNT_AGE
    if is_representative or has_old_account:
        return True
    return count_and_check_limit("messages of newcomers", client_ip(request), DAILY_NEWCOMER_MESSAGES_PER_CLIENT, DAY)
