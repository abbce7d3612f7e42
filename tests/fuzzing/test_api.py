"""Fuzz each API operation with schemathesis, and check the responses against the OpenAPI schema."""

import schemathesis
from hypothesis import given
from hypothesis import strategies as st
from schemathesis import GenerationMode
from schemathesis.core.result import Ok
from schemathesis.specs.openapi.checks import negative_data_rejection, positive_data_acceptance

from cluster_portal.base.required import require_not_none
from members.models import Area
from news.models import Post
from tests.support import factories
from tests.support.hostile_values import tries

HEADERS = [
    "Accept",
    "Accept-Language",
    "Accept-Encoding",
    "Cookie",
    "If-None-Match",
    "If-Modified-Since",
    "Range",
    "Referer",
]
# These are the header values that a client is able to send.
HEADER = st.text(st.characters(min_codepoint=32, max_codepoint=255, exclude_characters="\x7f"), max_size=40).map(
    str.strip
)


def test_every_answer_is_as_described(live_server, settings):
    settings.SITE_URL = live_server.url
    member = factories.member("Alfa", municipality_id="LT-25", offers=["optika"], joined_on="2021-03-05")
    member.areas.add(require_not_none(Area.objects.first()))
    Post.objects.create(slug="alfa", title_lt="Alfa", body_lt="Tekstas", status="published", member=member)
    schema = schemathesis.openapi.from_url(f"{live_server.url}/api/v1/openapi.json")
    operations = list(schema.get_all_operations())
    assert len(operations) >= 3
    for operation in operations:
        assert isinstance(operation, Ok), operation
        for mode in GenerationMode:
            headers = st.dictionaries(st.sampled_from(HEADERS), HEADER, max_size=3)

            @given(case=operation.ok().as_strategy(generation_mode=mode), headers=headers)
            @tries(12)
            def keeps_its_word(case, headers):
                # The schema does not list the valid places and areas, so the API may refuse well-formed input. It also
                # ignores unknown parameters, as the pages do.
                excluded = [positive_data_acceptance, negative_data_rejection]
                case.call_and_validate(headers=headers, excluded_checks=excluded)

            keeps_its_word()
