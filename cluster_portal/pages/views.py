"""The pages that belong to no single app: home, about, how to join, personal data."""

from datetime import UTC, datetime, time, timedelta
from urllib.parse import quote

from django.conf import settings
from django.contrib.auth.decorators import login_not_required
from django.db.models import F
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_safe

from applications.counting import votes_needed
from applications.models import DecisionRule
from cluster_portal.base.text.cleaning import ascii_address
from cluster_portal.identity.current import identity
from cluster_portal.operations.retention import RULES, periods
from cluster_portal.page_cache.pages import public_page
from members.directory.exchange import OFFERS_SHOWN, SIDES, commonest
from members.directory.tags import shown_tags
from members.models import Area, Member
from news.models import Post

MEMBERS_SHOWN = 24  # more of them fill the page: the newest stand for all
NEWEST_SHOWN = 12
POSTS_SHOWN = 3


@login_not_required
@public_page()
def home(request: HttpRequest) -> HttpResponse:
    """Who we are, what members offer, who they are (the newest where they are many), what is on, the news and the way
    to join.
    """
    public, posts = Member.objects.public(), Post.objects.visible_to(request.user)
    members = list(public[: MEMBERS_SHOWN + 1])
    has_more = len(members) > MEMBERS_SHOWN
    if has_more:
        members = list(public.order_by(F("joined_on").desc(nulls_last=True), "-number")[:NEWEST_SHOWN])
    context = {
        "members": members,
        "has_more": has_more,
        "offers": shown_tags(commonest(*(public.values_list(side, flat=True) for side in SIDES))[:OFFERS_SHOWN]),
        "posts": posts.in_news()[:POSTS_SHOWN],
        **{post.kind.name: post for post in posts.upcoming()[:1].union(posts.open_calls()[:1], all=True)},
    }
    return render(request, "pages/home.html", context)


@login_not_required
@public_page()
def about(request: HttpRequest) -> HttpResponse:
    """What the cluster is for, who formed it, its areas, how it decides."""
    founders = list(Member.objects.founders())
    coordinator = next((founder for founder in founders if founder.is_coordinator), None)
    return render(
        request,
        "pages/about.html",
        {
            "founders": founders,
            "coordinator": coordinator,
            "areas": Area.objects.all(),
            **decision_rule(len(founders)),
        },
    )


@login_not_required
@public_page()
def how_to_join(request: HttpRequest) -> HttpResponse:
    """Who may join, what to prepare, the four steps, how founders decide."""
    coordinator = Member.objects.public().filter(is_coordinator=True, takes_messages=True).first()
    if address := identity().contact_email:
        ask_url = f"mailto:{address}"
    else:
        ask_url = reverse("members:write", args=[coordinator.slug]) if coordinator else ""
    context = {**decision_rule(Member.objects.founders().count()), "ask_url": ask_url}
    return render(request, "pages/how_to_join.html", context)


def decision_rule(entitled: int) -> dict:
    """The rule in force, and how many of the `entitled` founders must vote, for the pages that explain it."""
    rule = DecisionRule.objects.first() or DecisionRule()
    return {"rule": rule, "entitled": entitled, "needed": votes_needed(entitled, rule.quorum)}


@login_not_required
@public_page()
@require_safe
def personal_data(request: HttpRequest) -> HttpResponse:
    """Which data about people the portal keeps, and the coordinator who answers for them (GDPR, Articles 13 and 14)."""
    kept = periods()
    context = {
        "coordinator": Member.objects.public().filter(is_coordinator=True).first(),
        "keep_days": kept["email-texts"],
        "periods": [(rule, kept[name]) for name, rule in RULES.items()],
        "mail_address": identity().contact_email or identity().sender_email,
        "details_url": reverse("my-details"),
    }
    return render(request, "pages/personal_data.html", context)


@login_not_required
def robots(request: HttpRequest) -> HttpResponse:
    """What crawlers may read: all that is public."""
    lines = ["User-agent: *", "Disallow: /admin/", "Disallow: /paskyra/", "Disallow: /en/account/", ""]
    return HttpResponse("\n".join([*lines, f"Sitemap: {settings.SITE_URL}/sitemap.xml", ""]), content_type="text/plain")


SECURITY_DAYS = 180  # RFC 9116 wants less than a year


@login_not_required
@require_safe
def security(request: HttpRequest) -> HttpResponse:
    """To whom weaknesses of the portal are reported (RFC 9116). It never expires, and is the same all day."""
    coordinator = Member.objects.public().filter(is_coordinator=True).exclude(email="").first()
    address = identity().contact_email or (coordinator and coordinator.email) or identity().sender_email
    expires = datetime.combine(datetime.now(UTC) + timedelta(SECURITY_DAYS), time(), UTC)
    lines = [
        f"Contact: mailto:{quote(ascii_address(address), safe='@+')}",
        f"Expires: {expires:%Y-%m-%dT%H:%M:%SZ}",
        "Preferred-Languages: lt, en",
        f"Canonical: {settings.SITE_URL}{request.path}",
        "",
    ]
    return HttpResponse("\n".join(lines), content_type="text/plain; charset=utf-8")
