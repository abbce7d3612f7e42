"""Tests that each offer or need has one name in each language, however people type it."""

import re

import pytest
from django.urls import reverse

from cluster_portal.base.required import require_not_none
from members.directory.views import SMALL_DIRECTORY_MAX
from members.models import Member, MemberEvent, Tag, TagName
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db


def tags(name: str) -> tuple[list[str], list[str]]:
    member = Member.objects.get(name=name)
    return member.offers, member.seeks


def test_words_typed_another_way_become_the_tags_name():
    factories.member("A", offers=["Šviestuvai", "LED"])
    factories.member("B", offers=[" sviestuvai ", "ŠVIESTUVAI", "led"], seeks=["Šviestuvai  LED"])
    assert tags("B") == (["Šviestuvai", "LED"], ["Šviestuvai LED"])
    assert sorted(Tag.objects.values_list("name_lt", flat=True)) == ["LED", "Šviestuvai", "Šviestuvai LED"]


def test_they_stand_in_the_order_of_the_alphabet_of_the_language(client):
    for _many in range(SMALL_DIRECTORY_MAX):
        factories.member()
    for name in ("A", "B"):
        factories.member(name, offers=["žarnos", "šviestuvai", "CNC frezavimas", "įrankiai", "zondai", "aliejus"])
    Tag.objects.filter(name_lt="žarnos").update(name_en="Hoses")
    in_order = ["aliejus", "CNC frezavimas", "įrankiai", "šviestuvai", "zondai", "žarnos"]
    assert [tag.name_lt for tag in Tag.objects.all()] == in_order
    for path, names in (
        ("/nariai/", in_order),
        ("/en/members/", ["aliejus", "CNC frezavimas", "žarnos", "įrankiai", "šviestuvai", "zondai"]),
    ):
        offers = next(choices for choices in client.get(path).context["filters"] if choices.name == "offers")
        assert [choice.value for choice in offers.choices] == names
        table = client.get(f"{path}?view=matches").context["page_obj"]
        assert [match.tag.value for match in table] == names


def test_marks_make_a_difference():
    factories.member("A", offers=["C++ programavimas", "C# programavimas"])
    assert Tag.objects.count() == 2


def test_renaming_reaches_every_member_and_the_old_name_still_means_it():
    factories.member("A", offers=["lempos"], seeks=["plienas"])
    factories.member("B", seeks=["lempos"])
    Tag.objects.get(name_lt="lempos").rename("šviestuvai", "luminaires")
    assert (tags("A"), tags("B")) == ((["šviestuvai"], ["plienas"]), ([], ["šviestuvai"]))
    factories.member("C", offers=["Lempos", "LUMINAIRES", "sviestuvai"])
    assert tags("C") == (["šviestuvai"], [])
    assert [member.name for member in Member.objects.search("luminaire")] == ["A", "C", "B"]


def test_merging_leaves_one_tag_without_doubles_and_a_history():
    factories.member("A", offers=["lempos", "šviestuvai"])
    factories.member("B", seeks=["lempos"])
    Tag.objects.get(name_lt="šviestuvai").absorb(Tag.objects.all())
    assert (tags("A"), tags("B")) == ((["šviestuvai"], []), ([], ["šviestuvai"]))
    assert (Tag.objects.count(), TagName.objects.count()) == (1, 2)
    assert MemberEvent.objects.filter(pgh_obj__name="B", pgh_label="update").count() == 1
    factories.member("C", offers=["Lempos"])
    assert tags("C") == (["šviestuvai"], [])


def test_laying_out_the_search_leaves_no_history():
    member = factories.member("A")
    from members.models import Area

    member.areas.set(Area.objects.all()[:2])
    member.areas.clear()
    assert MemberEvent.objects.filter(pgh_label="update").count() == 0


def test_an_areas_words_find_its_members_while_they_are_in_it():
    from members.models import Area

    area = require_not_none(Area.objects.first())
    member = factories.member("A")
    member.areas.add(area)
    assert list(Member.objects.search("komunikacija")) == [member]
    Area.objects.filter(pk=area.pk).update(name_lt="Ryšiai", name_en="Links", slug="rysiai")
    assert (list(Member.objects.search("komunikacija")), list(Member.objects.search("rysys"))) == ([], [member])
    member.areas.clear()
    assert list(Member.objects.search("rysiai")) == []


@pytest.fixture
def desk(desk):
    factories.member("A", offers=["lempos"])
    factories.member("B", offers=["šviestuvai"])
    return desk


def test_the_coordinator_renames(desk):
    tag = Tag.objects.get(name_lt="lempos")
    address = reverse("admin:members_tag_change", args=[tag.pk])
    assert desk.post(address, {"name_lt": "žibintai", "name_en": "lanterns"}).status_code == 302
    assert tags("A") == (["žibintai"], [])
    refused = desk.post(address, {"name_lt": "Šviestuvai", "name_en": ""})
    assert "Taip jau vadinasi kita žyma" in refused.content.decode()
    assert tags("A") == (["žibintai"], [])


def test_an_organisation_of_two_merged_records_is_counted_once(desk):
    kept = factories.member("C", offers=["kranai"])
    other = factories.member("D", offers=["kranai"])
    Member.objects.filter(pk=other.pk).update(status="merged", merged_into=kept)
    shown = desk.get(reverse("admin:members_tag_changelist")).context["cl"].result_list
    assert {tag.name_lt: tag.number for tag in shown} == {"kranai": 1, "lempos": 1, "šviestuvai": 1}


def test_english_names_are_filled_in_on_the_list_of_those_without(desk):
    Tag.objects.get(name_lt="lempos").rename("lempos", "lamps")
    factories.member("C", offers=["optika", "plienas"])
    address = reverse("admin:members_tag_changelist") + "?name_en__isempty=1"
    page = desk.get(address).content.decode()
    assert ('aria-label="Pavadinimas (angliškai): optika"' in page, "lempos" in page) == (True, False)
    keys = list(Tag.objects.filter(name_en="").values_list("pk", flat=True))
    rows = {f"form-{row}-id": key for row, key in enumerate(keys)}
    form = {"_save": "", "form-TOTAL_FORMS": 3, "form-INITIAL_FORMS": 3, **rows}

    def save(*names: str) -> str:
        named = {f"form-{row}-name_en": name for row, name in enumerate(names)}
        return desk.post(address, {**form, **named}, follow=True).content.decode()

    assert "Išsaugota (žymos): 2 įrašai." in save("optics", "steel", "")
    assert [member.name for member in Member.objects.search("optics")] == ["C"]
    factories.member("D", seeks=["Steel"])
    assert tags("D") == ([], ["plienas"])
    assert desk.get("/en/members/?q=steel").content.decode().count("steel") > 1


def test_two_wordings_may_share_an_english_name_which_keeps_meaning_the_first(desk):
    Tag.objects.get(name_lt="lempos").rename("lempos", "lamps")
    address = reverse("admin:members_tag_change", args=[Tag.objects.get(name_lt="šviestuvai").pk])
    assert desk.post(address, {"name_lt": "šviestuvai", "name_en": "lamps"}).status_code == 302
    assert [member.name for member in Member.objects.search("lamps")] == ["A", "B"]
    assert Tag.meant_by(["lamps"])["lamps"].name_lt == "lempos"


def test_the_coordinator_merges_after_seeing_what_happens(desk):
    address = reverse("admin:members_tag_changelist")
    chosen = {"action": "merge", "_selected_action": list(Tag.objects.values_list("pk", flat=True))}
    asked = desk.post(address, chosen)
    assert (asked.status_code, Tag.objects.count()) == (200, 2)
    assert "Pasirinkite, kurį pavadinimą palikti." in markup(asked)
    mistake = "Pasirinkite, kuris pavadinimas lieka."
    assert mistake not in markup(asked)
    sent = dict(re.findall('type="hidden" name="(asked|action)" value="([^"]*)"', markup(asked)))
    refused = desk.post(address, {**chosen, **sent})
    assert (refused.status_code, Tag.objects.count()) == (200, 2)
    assert f'<ul class="errorlist" id="kept-error"><li>{mistake}</li></ul>' in markup(refused)
    kept = Tag.objects.get(name_lt="šviestuvai")
    done = desk.post(address, {**chosen, "kept": kept.pk}, follow=True)
    assert "Pasirinktos žymos dabar vadinasi „šviestuvai“." in markup(done)
    assert (tags("A"), Tag.objects.count()) == ((["šviestuvai"], []), 1)


def test_one_tag_cannot_be_merged(desk):
    chosen = {"action": "merge", "_selected_action": [require_not_none(Tag.objects.first()).pk]}
    done = desk.post(reverse("admin:members_tag_changelist"), chosen, follow=True)
    assert "Pasirinkite bent dvi žymas" in done.content.decode()
    assert Tag.objects.count() == 2
