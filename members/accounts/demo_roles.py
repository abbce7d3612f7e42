"""The demo's page “Try it as”, on which one press changes to another of the demo's accounts."""

from django.conf import settings
from django.contrib.auth import logout
from django.contrib.auth.decorators import login_not_required
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, render
from django.urls import reverse
from django.views.decorators.cache import never_cache

from cluster_portal.base.saving import save_fields
from cluster_portal.base.text.bilingual import current_language
from members.accounts.forms import LoginForm
from members.models import Representative, User

PASSWORD = "klasteris-2020"
APPLICANT = "applicant@example.org"


def adopt_page_language(user: User) -> None:
    """Give a demo account the language of the page, for its desk and its emails. A real person chooses their own."""
    if user.is_demo:
        save_fields(user, language=current_language())


@login_not_required
@never_cache
def try_as_view(request: HttpRequest) -> HttpResponse:
    """List the demo's accounts by role. On POST, log in to the chosen one. Outside a demo, answer 404.

    The ordinary log-in form checks the published password, so an account whose password has changed stays closed.
    """
    if not settings.DEMO:
        raise Http404
    accounts = User.objects.filter(is_demo=True, is_active=True)
    form = None
    if request.method == "POST":
        account = get_object_or_404(accounts, email=request.POST.get("login", ""))
        form = LoginForm({"login": account.email, "password": PASSWORD}, request=request)
        if form.is_valid():
            logout(request)
            adopt_page_language(form.user)
            # An admitted applicant would otherwise start at the members' page, far from another application.
            if account.email == APPLICANT:
                return form.login(request, reverse(settings.LOGIN_REDIRECT_URL))
            return form.login(request)
    voters = Representative.objects.filter(user__in=accounts, role=Representative.Role.VOTER)
    context = {
        "form": form,
        "voters": voters.select_related("member", "user").order_by("member__sort_key"),
    }
    return render(request, "members/try_as.html", context)
