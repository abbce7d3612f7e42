"""Tests of the suggestions for offers, of asking for English names, and of placing a tag at the desk."""

import pytest
from django.urls import reverse

from members.models import Member, Representative, Tag, TagGroup
from members.vocabulary.loading import load_vocabulary
from tests.support import factories
from tests.support.desk_pages import waits
from tests.support.forms import filled_in
from tests.support.members.searching import names_found

pytestmark = pytest.mark.django_db
PAGE = "/mano-organizacija/alfa/"
QUESTION = "Kol neįrašysite angliškų pavadinimų"


@pytest.fixture
def owner(client):
    """Return a client that is logged in as the main representative of Alfa."""
    person = factories.person()
    Representative.objects.create(member=factories.member("Alfa"), user=person, role="owner")
    client.force_login(person)
    return client


def save(client, **changes):
    """Save the organisation's page with these changes, and return the page that follows."""
    return client.post(PAGE, filled_in(client.get(PAGE), "offers") | changes, follow=True)


def field_of(name: str) -> str:
    return f"english_{Tag.objects.get(name_lt=name).pk}"


def test_suggestions_come_from_the_vocabulary_in_the_language_of_the_page(owner, vocabulary):
    factories.member(offers=["frezuoti kaušai"])

    def suggested(typed: str, path: str = "/mano-organizacija/zymos/siulyti/") -> list[str]:
        return owner.get(path, {"q": typed}).json()["names"]

    names = suggested("frez")
    assert names[0] == "frezavimas"
    assert names.index("CNC frezavimas") < names.index("frezuoti kaušai")
    assert suggested("PJOV lazer")[0] == "lazerinis pjovimas"
    assert suggested("milling")[0] == "frezavimas"
    assert suggested("frez", "/en/my-organisation/tags/suggest/")[0] == "milling"
    assert "tekinimas" in suggested("lathe")
    assert len(suggested("p")) == 8
    assert suggested("%") == suggested("qqq") == []


def test_a_member_is_asked_for_the_english_name_of_what_the_vocabulary_lacks(owner, vocabulary):
    page = save(owner, offers="CNC frezavimas, varpų liežuviai")
    assert page.text.count(QUESTION) == 1
    assert list(page.context["form"].english_names) == [field_of("varpų liežuviai")]

    page = save(owner, **{field_of("varpų liežuviai"): " bell  clapers "})
    assert QUESTION not in page.text
    save(owner, **{field_of("varpų liežuviai"): "bell clappers"})
    assert names_found("clappers") == ["Alfa"]
    assert "ell clappers" in owner.get("/en/members/alfa/").text
    assert Member.objects.get(name="Alfa").offers == ["CNC frezavimas", "varpų liežuviai"]


def test_a_member_cannot_rename_what_another_member_has_too(owner):
    factories.member("Beta", seeks=["varpai"])
    save(owner, offers="varpai")
    save(owner, **{field_of("varpai"): "bells"})
    save(owner, **{field_of("varpai"): "kettles"})
    assert Tag.objects.get(name_lt="varpai").name_en == "bells"


def test_an_english_name_keeps_meaning_the_tag_that_had_it_first(owner, coordinator):
    Tag.introduce({"frezavimas": "milling"})
    save(owner, offers="grūdų malimas")
    save(owner, **{field_of("grūdų malimas"): "milling"})
    assert names_found("milling") == ["Alfa"]

    owner.force_login(coordinator)
    rows = reverse("admin:members_tag_changelist")
    assert owner.post(rows, filled_in(owner.get(rows), "form-TOTAL_FORMS")).status_code == 302
    page = reverse("admin:members_tag_change", args=[Tag.objects.get(name_lt="grūdų malimas").pk])
    assert owner.post(page, filled_in(owner.get(page), "name_lt") | {"name_lt": "malimas"}).status_code == 302
    assert Tag.meant_by(["milling"])["milling"].name_lt == "frezavimas"


def test_an_untouched_name_does_not_undo_the_coordinators_correction(owner):
    Tag.introduce({"varpai": "bels"})
    form = filled_in(save(owner, offers="varpai"), "offers")
    Tag.objects.get().rename("varpai", "bells")
    assert owner.post(PAGE, form).status_code == 302
    assert Tag.objects.get().name_en == "bells"


def test_a_preview_and_a_refused_form_save_no_english_name(owner):
    save(owner, offers="varpai")
    save(owner, _preview="", **{field_of("varpai"): "bells"})
    refused = save(owner, email="no address", **{field_of("varpai"): "bells"})
    assert 'value="bells"' in refused.text
    assert Tag.objects.get().name_en == ""


def test_what_stays_untranslated_is_housekeeping(client, coordinator):
    Tag.introduce({"lempos": "lamps"})
    factories.member(offers=["lempos", "varpai"], seeks=["virvės"])
    factories.member(offers=["žvakės"], status="former")
    client.force_login(coordinator)
    assert sorted(waits(client)["tags-without-english"]) == ["varpai", "virvės"]
    rows = client.get(reverse("admin:members_tag_changelist"), {"name_en__isempty": 1, "used": "yes"})
    assert [tag.name_lt for tag in rows.context["cl"].result_list] == ["varpai", "virvės"]


def test_the_coordinator_places_a_tag_under_terms_and_in_a_group(client, coordinator, vocabulary):
    factories.member("Alfa", offers=["varpų tekinimas"])
    client.force_login(coordinator)
    page = reverse("admin:members_tag_change", args=[Tag.objects.get(name_lt="varpų tekinimas").pk])
    form = filled_in(client.get(page), "name_lt")
    assert "Žodyne nėra termino „varpai“" in client.post(page, form | {"broader": "milling, varpai"}).text

    group = TagGroup.objects.last()
    assert client.post(page, form | {"broader": "milling", "group": group.pk}).status_code == 302
    assert names_found("milling") == names_found("turning") == ["Alfa"]
    assert "varpų tekinimas" in TagGroup.objects.with_offers().get(pk=group.pk).offers


@pytest.mark.parametrize("name", ["medus", "ąžuolo gilės", "fanera"])
def test_a_tag_is_only_in_the_group_that_the_coordinator_chose(client, coordinator, vocabulary, name):
    factories.member("Alfa", offers=[name, f"{name} urmu"])
    client.force_login(coordinator)
    page = reverse("admin:members_tag_change", args=[Tag.objects.get(name_lt=name).pk])
    group = TagGroup.objects.last()
    client.post(page, filled_in(client.get(page), "name_lt") | {"group": group.pk})
    load_vocabulary()
    assert list(TagGroup.objects.with_members()) == [group]
