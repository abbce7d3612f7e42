"""The site's search finds the pages about the cluster, and leads on when nothing matches."""

import pytest

from cluster_portal.identity.models import Identity
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def results(client, query, path="/en/search/"):
    return markup(client.get(path, {"q": query})).split("<main")[1].split("</main>")[0]


@pytest.mark.parametrize(
    ("query", "pages"),
    [
        ("membership fee", ["how-to-join"]),
        ("How much does membership cost?", ["how-to-join"]),
        ("how do I become a member", ["how-to-join"]),
        ("kaip tapti nariu", ["how-to-join"]),
        ("nario mokescio dydis 2027", ["how-to-join"]),
        ("kaip prisijungti", ["how-to-join"]),
        ("about us", ["about"]),
        ("apie", ["about"]),
        ("kas yra steigėjai", ["about"]),
        ("welding price", []),
        ("kaip", []),
    ],
)
def test_a_question_about_the_cluster_finds_its_page(client, query, pages):
    html = results(client, query)
    assert [page for page in ("how-to-join", "about") if f'href="/en/{page}/"' in html] == pages
    assert ("Nothing was found" in html) is not bool(pages)


def test_a_page_is_found_by_what_the_cluster_wrote_on_it(client):
    Identity.objects.update(benefits_lt="Nemokama <b> laboratorija")
    html = results(client, "laboratorijos", "/paieska/")
    assert 'href="/kaip-prisijungti/"' in html
    assert "Nemokama &lt;b&gt; <mark>laboratorija</mark>" in html


def test_the_closest_members_are_shown_if_nothing_matches(client):
    member = factories.member("Alfa", offers=["miltelinis dažymas"])
    html = results(client, "dažyti dviračio bagažinę")
    assert "Closest results" in html
    assert member.slug in html
    assert "Nothing was found" not in html


def test_partial_matches_follow_the_full_ones(client, vocabulary):
    factories.member("Alfa", offers=["miltelinis dažymas"])
    factories.member("Beta", offers=["miltelinis dažymas"], summary_en="We coat frames.")
    html = results(client, "powder coating of frames")
    assert html.index("Beta") < html.index("Partial matches") < html.index("Alfa")
