"""The directory's JSON API. It has the same members, parameters and texts as the directory's pages.

The docstrings of the schemas and operations are published in the OpenAPI document.
"""

import json
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from datetime import date
from typing import Any, Literal

from django.conf import settings
from django.core.paginator import Paginator
from django.core.serializers.json import DjangoJSONEncoder
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import get_object_or_404, redirect
from django.utils import translation
from django.utils.cache import patch_vary_headers
from ninja import Field, Query, Router, Schema
from ninja.errors import HttpError

from cluster_portal.base.text.cleaning import clean_line
from members.directory.export import format_phone_compact, with_municipality_and_areas
from members.directory.query import PAGE_SIZE, DirectoryQuery
from members.directory.tags import deduplicate_by_name, translate_tags
from members.models import Member, MemberPhoto

router = Router(tags=["members"])
Language = Literal["lt", "en"]


class MemberOut(Schema):
    """A member as the list shows it."""

    slug: str
    name: str
    legal_name: str
    former_names: list[str] = Field(description="Names that it had, by which `q` finds it too")
    kind: Literal["company", "institution", "other"]
    is_founder: bool = Field(
        description="It has a seat in the body that admits members, which may be a board or council"
    )
    is_coordinator: bool
    company_code: str = Field(description="Nine digits (seven before 2004), or empty")
    vat_code: str
    municipality: str | None = Field(description="Its name in the language of the answer")
    municipality_code: str | None = Field(description="ISO 3166-2:LT")
    areas: list[str] = Field(description="Slugs of its interests in the cluster")
    summary: str
    offers: list[str] = Field(description="Their names in the language of the answer")
    seeks: list[str] = Field(description="Their names in the language of the answer")
    website: str
    joined_on: date | None
    logo: str | None
    url: str = Field(description="The member's page in the language of the answer")
    is_example: bool = Field(description="Demonstration data, not a real organisation")


class PhotoOut(Schema):
    """A photograph on a member's page, as a WebP file."""

    url: str
    width: int
    height: int
    alt: str = Field(description="What it shows, in the language of the answer if that is known; may be empty")


class MemberDetailOut(MemberOut):
    """A member with all that its page tells, except the name of its contact person."""

    description: str
    address: str
    email: str
    phone: str
    founded: int | None
    employees: int | None
    certifications: list[str] = Field(description="Names of its certificates, such as ISO 9001")
    photos: list[PhotoOut] = Field(description="Up to six, in the member's order")


class MembersOut(Schema):
    """One page of members."""

    count: int
    next: str | None
    previous: str | None
    results: list[MemberOut]


class MemberFilters(Schema):
    """The directory's parameters; lists are repeatable, and any of their values will do."""

    q: str = Field("", description="Words in any case and ending, with or without diacritics")
    group: list[str] = Field([], description="Slug of a group of products and services, as in the directory's links")
    area: list[str] = Field([], description="Slug of an interest in the cluster")
    kind: list[Literal["company", "institution", "other"]] = []
    county: list[str] = Field([], description="ISO 3166-2:LT code of a county: LT-MR")
    municipality: list[str] = Field([], description="ISO 3166-2:LT code or Lithuanian name")
    offers: list[str] = Field([], description="What they offer, by any of its names")
    seeks: list[str] = Field([], description="What they look for, by any of its names")
    role: list[Literal["founder", "member"]] = Field([], description="With or without a seat, as `is_founder` says")
    sort: Literal["name", "joined"] | None = None
    page: int = Field(1, ge=1, le=1_000_000)
    lang: Language | None = Field(None, description="Else the language is taken from Accept-Language")


@contextmanager
def use_response_language(request: HttpRequest, response: HttpResponse, lang: str | None) -> Iterator[None]:
    """Activate a language for the `with` block, and set the response's Content-Language and Vary headers.

    The language is `lang` if that is given. Otherwise it is detected from the request, such as from Accept-Language.
    """
    language = lang or translation.get_language_from_request(request)
    patch_vary_headers(response, ["Accept-Language"])
    response["Content-Language"] = language
    with translation.override(language):
        yield


def paginate_results(request: HttpRequest, rows: QuerySet, size: int, number: int, params: QueryDict) -> dict[str, Any]:
    """Return page `number` of `rows` as a dictionary with `count`, `next`, `previous` and `results`.

    A page has `size` rows, and a page past the end is empty. `next` and `previous` are absolute URLs with the query
    parameters `params`, or None.
    """
    paginator = Paginator(rows, size)
    params = params.copy()
    last = paginator.num_pages

    def page_url(number: int) -> str:
        params["page"] = str(number)
        return f"{settings.SITE_URL}{request.path}?{params.urlencode()}"

    page: dict[str, Any] = {"count": paginator.count, "next": None, "previous": None, "results": []}
    if number < last:
        page["next"] = page_url(number + 1)
    if number > 1:
        page["previous"] = page_url(min(number - 1, last))
    if number <= last:
        page["results"] = paginator.page(number)
    return page


def _serialise_members(members: Iterable[Member], schema: type[MemberOut] = MemberOut) -> list[dict[str, Any]]:
    """Serialise the members as dictionaries with the fields of `schema`, in the active language."""
    members = list(members)
    tags = translate_tags({tag for member in members for tag in (*member.offers, *member.seeks)})
    shown = {tag.value: tag for tag in tags}
    results = []
    for member in members:
        computed = {
            "former_names": member.former_names.splitlines(),
            "offers": [tag.name for tag in deduplicate_by_name(shown[name] for name in member.offers)],
            "seeks": [tag.name for tag in deduplicate_by_name(shown[name] for name in member.seeks)],
            "municipality": member.municipality and member.municipality.name,
            "municipality_code": member.municipality_id,
            "areas": member.area_slugs,
            "logo": settings.SITE_URL + member.logo_url if member.logo else None,
            "url": settings.SITE_URL + member.get_absolute_url(),
            "phone": format_phone_compact(member.phone),
        }
        if schema is MemberDetailOut:
            computed["photos"] = [_serialise_photo(photo) for photo in member.photos.all()]
        result = {}
        for name in schema.model_fields:
            if name in computed:
                result[name] = computed[name]
            else:
                result[name] = getattr(member, name)
        results.append(result)
    return results


def _serialise_photo(photo: MemberPhoto) -> PhotoOut:
    """Serialise a member's photograph in the active language."""
    width, height = photo.size
    return PhotoOut(url=settings.SITE_URL + photo.url, width=width, height=height, alt=photo.alt)


def render_members_json(members: QuerySet[Member]) -> bytes:
    """Return the members as a JSON document: `{"count": number, "results": [the fields of MemberOut]}`."""
    results = _serialise_members(with_municipality_and_areas(members))
    return json.dumps({"count": len(results), "results": results}, cls=DjangoJSONEncoder).encode()


@router.get(
    "/members", response=MembersOut, summary="The members, by page", operation_id="members_directory_api_members"
)
def members(request: HttpRequest, response: HttpResponse, filters: Query[MemberFilters]) -> dict:
    """List the members that match the parameters.

    A page past the end is empty. A filter value that the directory does not know is answered with status 422.
    """
    with use_response_language(request, response, filters.lang):
        wanted = DirectoryQuery(**{**filters.dict(exclude={"page", "lang"}), "sort": filters.sort or ""})
        if wanted.errors:
            raise HttpError(422, " ".join(wanted.errors))
        page = paginate_results(
            request, with_municipality_and_areas(wanted.members), PAGE_SIZE, filters.page, request.GET
        )
        return {**page, "results": _serialise_members(page["results"])}


@router.get(
    "/members/{slug}", response=MemberDetailOut, summary="One member", operation_id="members_directory_api_member"
)
def member(
    request: HttpRequest, response: HttpResponse, slug: str, lang: Language | None = None
) -> dict[str, Any] | HttpResponse:
    """Return the member with this slug, or status 404 if the directory has none."""
    public = Member.objects.public()
    found = with_municipality_and_areas(public).filter(slug=clean_line(slug)).first()
    if found is None:
        # A former slug redirects to the current one, as it does for the member's page.
        present = get_object_or_404(public, addresses=clean_line(slug)).slug
        return redirect(request.get_full_path().replace(f"/{slug}", f"/{present}", 1), permanent=True)
    with use_response_language(request, response, lang):
        return _serialise_members([found], MemberDetailOut)[0]
