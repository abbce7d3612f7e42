"""The link with which the first person of a trial sets the cluster up and becomes its administrator.

Each start of the trial prints a new link. It lasts 24 hours, and works only while the portal has neither a cluster nor
an administrator. A server needs none, because its installer knows the coordinator (see `one_time_link.py`).
"""

import secrets

import pghistory
from django import forms
from django.conf import settings
from django.contrib import messages
from django.core.cache import cache
from django.db import transaction
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.crypto import constant_time_compare, salted_hmac
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.database import lock_table
from cluster_portal.base.requests.emailed_links import moves_url_token_to_cookie
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.base.text.cleaning import clean_email_address, clean_line
from cluster_portal.identity.models import Identity, LaidOut
from cluster_portal.identity.set_up import PORTAL_IS_OPEN, SetUpForm, render_set_up_page
from members.accounts.desk_access import grant_desk_access
from members.accounts.one_time_link import LINK_LIFETIME_SECONDS, log_in_by_link
from members.models import User

# The cache key of the hash of the latest link's token. The cache is in PostgreSQL.
LATEST = "set-up-link"


class TrialSetUpForm(SetUpForm):
    """The set-up form, preceded by the details of the first administrator."""

    first_name = forms.CharField(
        label=_("Your first name"), max_length=150, widget=forms.TextInput(attrs={"autocomplete": "given-name"})
    )
    last_name = forms.CharField(
        label=_("Your last name"), max_length=150, widget=forms.TextInput(attrs={"autocomplete": "family-name"})
    )
    email = forms.EmailField(
        label=_("Your email address"),
        max_length=254,
        help_text=_("You will log in with it, as the portal’s administrator."),
        widget=forms.EmailInput(attrs={"autocomplete": "email"}),
    )
    field_order = ["first_name", "last_name", "email"]

    @transaction.atomic
    def create_administrator_and_cluster(self) -> User | None:
        """Create both and return the administrator. On any fault, show it, save nothing and return None."""
        if not self.is_valid():
            return None
        # The account comes first, so that the history names her as the author of the cluster's first records.
        person = self._create_administrator()
        with pghistory.context(user=person.pk):
            if self.create_cluster():
                return person
        transaction.set_rollback(True)
        return None

    def _create_administrator(self) -> User:
        address = clean_email_address(self.cleaned_data["email"]).lower()
        person = grant_desk_access(address, as_administrator=True)
        person.first_name = clean_line(self.cleaned_data["first_name"])
        person.last_name = clean_line(self.cleaned_data["last_name"])
        person.language = current_language()
        person.save(update_fields=["first_name", "last_name", "language"])
        return person


def is_unclaimed() -> bool:
    return not User.objects.filter(is_superuser=True).exists() and not Identity.objects.exists()


def issue_set_up_url() -> str:
    """Return a new URL of the set-up page. The previous one stops working."""
    token = secrets.token_urlsafe(24)
    cache.set(LATEST, _hash_token(token), LINK_LIFETIME_SECONDS)
    return settings.SITE_URL + reverse("set-up-link", args=[token])


def _hash_token(token: str) -> str:
    """Return what the database stores in place of the token."""
    return salted_hmac(LATEST, token, algorithm="sha256").hexdigest()


@moves_url_token_to_cookie
@transaction.atomic
def set_up_link_view(request: HttpRequest, token: str) -> HttpResponse:
    """Show the set-up page. On POST, create the cluster and its administrator together, and log her in."""
    if not settings.TRIAL:
        raise Http404
    form = TrialSetUpForm()
    if request.method == "POST":
        # Of two forms that are sent at once, the second waits here and then finds the portal claimed.
        lock_table(LaidOut)
        form = TrialSetUpForm(request.POST)
    if not is_unclaimed():
        return render(request, "members/set_up_link.html", {"is_claimed": True}, status=410)
    if not constant_time_compare(_hash_token(token), cache.get(LATEST, "")):
        if not form.is_bound:
            return render(request, "members/set_up_link.html", status=404)
        message = gettext(
            "This page’s link has expired. Start the portal again, open the link that it prints in another tab, and"
            " copy your answers there."
        )
        form.add_error(None, message)
    person = form.create_administrator_and_cluster()
    if person is None:
        return render_set_up_page(request, form)
    response = log_in_by_link(request, person)
    cache.delete(LATEST)
    messages.success(request, PORTAL_IS_OPEN)
    return response
