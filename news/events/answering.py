"""The pages on which people register and cancel: logged in, by their link, or asking for that link."""

from datetime import timedelta
from typing import Any

from django import forms
from django.contrib import messages
from django.contrib.auth.decorators import login_not_required
from django.core.exceptions import ValidationError
from django.http import HttpRequest, HttpResponseBase
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.text import format_lazy
from django.utils.translation import get_language, gettext
from django.utils.translation import gettext_lazy as _
from django.views.decorators.csrf import csrf_exempt, csrf_protect

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.requests.rate_limits import client, count_and_allow
from cluster_portal.base.text.cleaning import clean_line, mailbox
from cluster_portal.desk.admin import parse_pk
from members.people.represented import represented_by
from news.confirmations import DAY, allow_confirmation_request, confirmation_mails
from news.events import emails, registering
from news.events.namesakes import is_same_name
from news.events.outsiders import addresses_of_outsiders
from news.events.registering import RegistrationRefused
from news.models import Post, Registration
from news.models.registration import NAME_LENGTH
from news.permissions import readable_posts
from news.respondents import Respondent, logged_in
from news.slugs import find_post

PAGE = "news/events/registration.html"
HOURLY = 30  # registrations of one address: each is an email
# Anybody can ask for a link to be emailed to any address, so these limits protect third parties.
LINKS_TO_MAILBOX = 5  # in a day
LINKS_BY_CLIENT = 100  # in a day; a whole office may share one IP address
BUSY = 300  # emails to strangers in an hour, from which on the stricter limits of `allow_confirmation_request` apply


class AskForLinkForm(Prompts, forms.Form):
    prompts = {
        "name": _("Enter your first and last name."),
        "email": _("Enter your email address, for example, vardas@example.org."),
    }

    name = forms.CharField(
        label=_("First and last name"), max_length=NAME_LENGTH, widget=forms.TextInput(attrs={"autocomplete": "name"})
    )
    email = forms.EmailField(
        label=_("Your email address"), max_length=254, widget=forms.EmailInput(attrs={"autocomplete": "email"})
    )


class RegistrationForm(Prompts, forms.Form):
    prompts = {"names": _("Enter the first and last name of everybody who will come.")}

    names = forms.CharField(
        label=_("Who is coming?"),
        help_text=format_lazy(
            _("One full name on each line. You can add colleagues, up to {count} people in all."),
            count=registering.NAMES_MAX,
        ),
        widget=forms.Textarea(attrs={"rows": 3}),
    )
    organisation = forms.CharField(
        label=_("Organisation (optional)"),
        max_length=200,
        required=False,
        widget=forms.TextInput(attrs={"autocomplete": "organization"}),
    )

    def clean_names(self) -> list[str]:
        """After a comma comes a second person or a job title, and only the writer knows which."""
        names = [name for name in map(clean_line, self.cleaned_data["names"].splitlines()) if name]
        if not names or any(len(name) > NAME_LENGTH or {*name} & {*",;"} for name in names):
            raise ValidationError(gettext("Write one name on each line, without commas or job titles."))
        return names

    def clean_organisation(self) -> str:
        return clean_line(self.cleaned_data["organisation"])


def panel(post: Post, person: Respondent | None, data: Any = None) -> dict[str, Any]:
    """What `news/events/panel.html` shows this person, or a stranger: their registrations, and the form or why there is
    none.
    """
    free = post.free_places() if post.is_ahead else None
    if person is None:
        return {"free": free, "obstacle": registering.why_closed(post), "form": AskForLinkForm(data)}
    mine = list(post.registrations.listed().filter(email=person.email))
    if mine and person.email in addresses_of_outsiders(post):
        mine = []
    of_organisation = post.registrations.listed().filter(member__in=represented_by(person.email))
    colleagues = list(of_organisation.exclude(email=person.email).exclude(name=""))
    cancelled = post.registrations.filter(email=person.email, status=Registration.State.CANCELLED).last()
    name = person.name  # A guest's second link brings a second name.
    if not (name or mine):
        name = person.known_name() or (cancelled.name if cancelled else "")
    is_new = not any(is_same_name(name, row.name) for row in mine)
    form = RegistrationForm(
        data, initial={"names": name if is_new else "", "organisation": mine[-1].comes_from if mine else ""}
    )
    if person.member():
        del form.fields["organisation"]
    return {
        "free": free,
        "obstacle": registering.obstacle(post, person),
        "form": form,
        "person": person,
        "mine": mine,
        "colleagues": colleagues,
        "is_listed_by_other": any(is_same_name(person.known_name(), row.name) for row in colleagues),
        "has_cancelled": bool(cancelled) and not mine,
        "may_join": not post.cancelled_at and any(row.has_place for row in mine),
    }


@login_not_required
@csrf_exempt  # the post's page sets no cookie, and a stranger's form only sends an email
def registration(request: HttpRequest, slug: str) -> HttpResponseBase:
    """Where the form of the post's page is sent."""
    post = find_post(readable_posts(request.user).filter(is_event=True), slug)
    if person := logged_in(request.user):
        return csrf_protect(answer)(request, post, person, redirect(post))
    typed = request.POST.get("names", "")  # where the log-in has ended while the page was open
    context = {"post": post, "typed": typed, **panel(post, None, None if typed else request.POST or None)}
    form = context["form"]
    if request.method == "POST" and not context["obstacle"] and form.is_valid():
        # The same for every address, so that none can be probed; the link's page tells its owner who may come.
        person = Respondent(form.cleaned_data["email"].lower(), clean_line(form.cleaned_data["name"]))
        if refusal := _why_no_link(person.email, client(request)):
            form.add_error(None, refusal)
        else:
            emails.ask_to_confirm(post, person, get_language())
            return render(request, PAGE, {"post": post, "sent_to": person.email})
    return render(request, PAGE, context, status=422 if form.errors or typed else 200)


def _why_no_link(address: str, ip_address: str) -> str:
    """Count this request against the rate limits. Returns why it is refused, or an empty string."""
    last_hour = confirmation_mails().filter(created_at__gte=timezone.now() - timedelta(hours=1))
    if last_hour.count() >= BUSY and not allow_confirmation_request(ip_address):
        return gettext("Too many emails have been asked for. Please try again in an hour.")
    if not count_and_allow("links asked for", ip_address, LINKS_BY_CLIENT, DAY):
        return gettext("Too many emails have been asked for today. Try again tomorrow, or write to the coordinator.")
    if not count_and_allow("links to a mailbox", mailbox(address), LINKS_TO_MAILBOX, DAY):
        return gettext(
            "We have already sent several emails to this address today. Use the link in one of them, or try again "
            "tomorrow."
        )
    return ""


def answer(request: HttpRequest, post: Post, person: Respondent, afterwards: HttpResponseBase) -> HttpResponseBase:
    """GET shows the person's registrations; POST adds some, or cancels one."""
    is_sent = request.method == "POST"
    context = {"post": post, **panel(post, person, request.POST if is_sent and "cancel" not in request.POST else None)}
    try:
        if "cancel" in request.POST:
            take_cancellation(request, post, person)
            return afterwards
        if is_sent and context["form"].is_valid():
            take_registration(request, post, person, **context["form"].cleaned_data)
            return afterwards
    except RegistrationRefused as refusal:
        context["refusal"] = str(refusal)
    return render(request, PAGE, context, status=422 if is_sent else 200)


def take_cancellation(request: HttpRequest, post: Post, person: Respondent) -> None:
    theirs = post.registrations.filter(email=person.email)
    if row := theirs.filter(pk=parse_pk(Registration, request.POST["cancel"])).first():
        registering.cancel(post, row.pk)
        messages.success(request, gettext("Registration cancelled: %(name)s.") % {"name": row})


def take_registration(
    request: HttpRequest, post: Post, person: Respondent, names: list[str], organisation: str = ""
) -> None:
    if not count_and_allow("registrations", person.email, HOURLY, 3600):
        raise RegistrationRefused(gettext("Too many emails have been asked for. Please try again in an hour."))
    theirs = post.registrations.active().filter(email=person.email)
    earlier = list(theirs.values_list("pk", flat=True))
    registering.register(post, person, names, get_language(), organisation)
    rows = list(theirs.exclude(pk__in=earlier))  # The new ones, and those that have moved to this address.
    if known := [name for name in names if not any(is_same_name(name, row.name) for row in rows)]:
        words = gettext("Already on the list: %(names)s. To register a namesake, add a middle name or an initial.")
        messages.info(request, words % {"names": ", ".join(known)})
    if names := [row.name for row in rows if row.status == Registration.State.COMING]:
        words = gettext("Registration confirmed: %(names)s. We have emailed the details to %(address)s.")
        messages.success(request, words % {"names": ", ".join(names), "address": person.email})
    if names := [row.name for row in rows if row.status == Registration.State.WAITING]:
        words = gettext("The event is full. On the waiting list: %(names)s. We will email you if a place becomes free.")
        messages.warning(request, words % {"names": ", ".join(names)})
