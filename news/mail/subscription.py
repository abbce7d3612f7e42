"""The pages on which a visitor subscribes to the news by email and confirms the subscription."""

from django import forms
from django.contrib.auth.decorators import login_not_required
from django.core import signing
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import gettext_lazy as _
from django.views.decorators.csrf import csrf_exempt

from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.requests.emailed_links import OPEN_AGAIN, moves_url_token_to_cookie
from cluster_portal.base.requests.rate_limits import client_ip
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.mail.models import Announcement, Subscription
from news.mail import confirmations


class SubscribeForm(Prompts, forms.Form):
    prompts = {"email": _("Enter your email address, for example, vardas@example.org.")}

    email = forms.EmailField(
        label=_("Your email address"), max_length=254, widget=forms.EmailInput(attrs={"autocomplete": "email"})
    )


# Like the other public pages, this one sets no cookie, so there is no CSRF token.
@login_not_required
@csrf_exempt
def subscribe(request: HttpRequest) -> HttpResponse:
    """Show the subscription form, and email a confirmation link to the submitted email address.

    The response is the same for every email address, so that it does not reveal who has subscribed.
    """
    form = SubscribeForm(request.POST if request.method == "POST" else None)
    if form.is_valid():
        if confirmations.count_and_allow_confirmation(client_ip(request)):
            confirmations.ask_to_confirm_subscription(form.cleaned_data["email"], current_language())
            return redirect(f"{reverse('news:subscribe')}?asked=1")
        form.add_error(None, _("Too many people are subscribing just now. Please try again in an hour."))
    context = {"form": form, "asked": "asked" in request.GET}
    return render(request, "news/subscribe.html", context, status=422 if form.errors else 200)


# The signed token authorises the request.
@csrf_exempt
@moves_url_token_to_cookie
def confirm(request: HttpRequest, token: str) -> HttpResponse:
    """Confirm a subscription by its emailed link. Only a POST subscribes, because email clients prefetch links."""
    try:
        address, language = signing.loads(token, salt=confirmations.SALT, max_age=confirmations.LINK_LIFETIME_SECONDS)
    except signing.BadSignature as error:
        why = OPEN_AGAIN
        if token:
            why = _("This link was not copied in full, or it is more than seven days old.")
        status = 410 if isinstance(error, signing.SignatureExpired) else 404
        return render(request, "news/confirm.html", {"why": why}, status=status)
    if request.method == "POST":
        Subscription.objects.choose(address, Announcement.NEWS, wanted=True, language=language)
        return redirect(request.path)
    subscribed = Subscription.objects.filter(address=address, announcement=Announcement.NEWS, wanted=True).exists()
    return render(request, "news/confirm.html", {"address": address, "subscribed": subscribed})
