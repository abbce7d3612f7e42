"""The tags that are suggested while somebody types offers or needs."""

from django.db.models import Exists, Func, OuterRef, Q, TextField, Value
from django.db.models.functions import Cast, Concat, Length
from django.http import HttpRequest, JsonResponse
from django.views.decorators.http import require_safe

from cluster_portal.base.text.cleaning import unaccented_lower_words
from cluster_portal.country.lt.search import QUERY_WORDS, normalised_text_expression
from members.directory.offers_and_needs import tags_by_frequency
from members.directory.tags import deduplicate_by_name, translate_tags
from members.models import Member, Tag, TagName
from members.models.organisation import TAG_LENGTH
from members.models.tags import normalised_name_expression

SUGGESTIONS_MAX = 8


@require_safe
def suggest_tags(request: HttpRequest) -> JsonResponse:
    """Return tag suggestions in the active language, as the JSON `{"names": [...]}`.

    With the query parameter `q`, these are the tags that fit it. Without it, they are members' most common offers, or
    their most common needs if the parameter `side` is "seeks".
    """
    typed = request.GET.get("q", "").strip()[:TAG_LENGTH]
    if typed:
        # Two tags may have the same English name.
        names = dict.fromkeys(tag.name for tag in _tags_matching_typed_words(typed))
        return JsonResponse({"names": list(names)})
    side = "seeks" if request.GET.get("side") == "seeks" else "offers"
    most_common = tags_by_frequency(Member.objects.public().values_list(side, flat=True))[:SUGGESTIONS_MAX]
    return JsonResponse({"names": [tag.name for tag in deduplicate_by_name(translate_tags(most_common))]})


def _tags_matching_typed_words(typed: str) -> list[Tag]:
    """Return the tags with a name or related wordings in which each typed word begins a word, in either language.

    Names come before related wordings, and the vocabulary's terms before the tags that people have made up.
    """
    words = unaccented_lower_words(typed)[:QUERY_WORDS]
    if not words:
        return []
    has_every_word = Q(*[Q(words__contains=f" {word}") for word in words])
    names = TagName.objects.filter(tag=OuterRef("pk"))
    tags = Tag.objects.alias(
        is_begun=Exists(names.filter(key__startswith=normalised_name_expression(typed))),
        is_named=Exists(names.alias(words=_prepend_space(normalised_text_expression("key"))).filter(has_every_word)),
        is_term=Q(group__isnull=False),
        words=_prepend_space(normalised_text_expression(Cast("related", TextField()))),
    )
    fitting = tags.filter(Q(is_named=True) | has_every_word)
    return list(fitting.order_by("-is_named", "-is_term", "-is_begun", Length("name_lt"), "sort_key")[:SUGGESTIONS_MAX])


def _prepend_space(words: Func) -> Concat:
    """Put a space before the words, so that the first one begins after a space like the others."""
    return Concat(Value(" "), words, output_field=TextField())
