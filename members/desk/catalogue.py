"""The page under Reports that offers the catalogue, and says whose texts its English edition lacks."""

from functools import partial

from django.conf import settings
from django.db.models import Q
from django.http import HttpRequest, HttpResponse
from django.urls import URLPattern, reverse
from django.utils import translation

from cluster_portal.desk.admin import desk_admin_for
from cluster_portal.desk.site import CoordinatorSite
from members.directory.catalogue.content import TITLE
from members.models import Member
from members.vocabulary.english import untranslated_tags


def urls(site: CoordinatorSite) -> list[URLPattern]:
    return [desk_admin_for(Member).route("reports/catalogue/", partial(catalogue_page, site), "report-catalogue")]


def catalogue_page(site: CoordinatorSite, request: HttpRequest) -> HttpResponse:
    downloads = {}
    for language, _name in settings.LANGUAGES:
        with translation.override(language):
            downloads[language] = reverse("members:catalogue")
    members = Member.objects.public()
    untranslated_offer = Q(offers__overlap=list(untranslated_tags().values_list("name_lt", flat=True)))
    translatable = members.lacking("english") | members.filter(untranslated_offer)
    # The catalogue quotes the description of a member without a summary, and the page for translating has none of them.
    only_described = members.filter(summary_lt="", summary_en="", description_en="").exclude(description_lt="")
    return site.show(
        request,
        "admin/members/member/catalogue.html",
        TITLE,
        downloads=downloads,
        count=members.count(),
        without_english=(translatable | only_described).count(),
        can_translate=translatable.exists(),
        only_described=only_described,
    )
