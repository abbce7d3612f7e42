"""Browser tests of several representatives: a shared draft, a handover, and one person for two members."""

import pytest
from playwright.sync_api import expect

from members.models import Representative
from tests.journeys.accounts import link_to, plug_in_a_device
from tests.journeys.audit import faults
from tests.support import factories

pytestmark = [pytest.mark.journey, pytest.mark.django_db(transaction=True)]


def test_two_colleagues_finish_one_draft_on_two_devices(person, applicant):
    draft = factories.application(applicant, summary_lt="", address="")
    colleague = factories.person("petras@example.org")
    one = person(applicant.email)
    one.goto(f"/prasymai/{draft.pk}/kolegos/")
    one.fill("[name=email]", colleague.email)
    one.get_by_role("radio", name="gali keisti prašymą").check()
    one.get_by_role("button", name="Siųsti kvietimą").click()
    expect(one.get_by_role("status")).to_contain_text("petras@example.org")

    other = person(colleague.email, width=360)
    other.goto(link_to(colleague.email))
    other.get_by_label("Vardas").fill("Petras")
    other.get_by_label("Pavardė").fill("Petraitis")
    other.get_by_role("button", name="Priimti kvietimą").click()
    other.wait_for_url(f"**/prasymai/{draft.pk}/")

    # Both have the draft open, and each saves a different field.
    one.goto(f"/prasymai/{draft.pk}/organisation/")
    other.goto(f"/prasymai/{draft.pk}/activity/")
    other.fill("[name=summary_lt]", "Gaminame detales drauge.")
    other.locator("main form[method=post] button.btn-primary").click()
    other.wait_for_url(lambda url: "/activity/" not in url)
    one.fill("[name=address]", "Bendra g. 1")
    one.locator("main form[method=post] button.btn-primary").click()
    one.wait_for_url(lambda url: "/organisation/" not in url)
    one.goto(f"/prasymai/{draft.pk}/kolegos/")
    expect(one.locator("section[aria-labelledby=edits]")).to_contain_text("Petras")
    one.goto(f"/prasymai/{draft.pk}/review/")
    expect(one.locator("main")).to_contain_text("Gaminame detales drauge.")
    one.locator("[name=consent]").check()
    one.get_by_role("button", name="Pateikti prašymą").click()
    one.wait_for_url(f"**/prasymai/{draft.pk}/")
    draft.refresh_from_db()
    assert (draft.status, draft.address, draft.summary_lt) == ("submitted", "Bendra g. 1", "Gaminame detales drauge.")


def test_an_organisation_is_handed_to_an_invited_person_who_logs_in_with_a_passkey(person):
    member = factories.member("Alfa")
    owner, successor = factories.person("ona@example.org"), factories.person("raktas@example.org")
    Representative.objects.create(member=member, user=owner, role="owner")
    page = person(owner.email)
    page.goto("/mano-organizacija/alfa/zmones/")
    page.fill("[name=email]", successor.email)
    page.get_by_role("radio", name="pagrindinis atstovas vietoj manęs").check()
    page.get_by_role("button", name="Siųsti kvietimą").click()
    expect(page.get_by_role("status")).to_contain_text(successor.email)

    phone = person(successor.email, width=360)
    plug_in_a_device(phone)
    phone.goto("/paskyra/2fa/")
    phone.get_by_role("link", name="Pridėti prieigos raktą").click()
    phone.fill("[name=name]", "Telefonas")
    phone.get_by_role("button", name="Sukurti prieigos raktą").click()
    expect(phone.get_by_role("heading", name="Atkūrimo kodai")).to_be_visible()
    phone.context.clear_cookies()
    phone.goto(link_to(successor.email))
    # The virtual authenticator accepts the passkey as soon as the browser offers it.
    phone.locator("main a[href*='/paskyra/login/?next=']").first.click()
    phone.get_by_label("Vardas").fill("Rasa")
    phone.get_by_label("Pavardė").fill("Raktė")
    phone.get_by_role("button", name="Priimti kvietimą").click()
    phone.wait_for_url("**/nariams/")
    roles = set(member.representatives.values_list("user__email", "role"))
    assert roles == {("ona@example.org", "editor"), ("raktas@example.org", "owner")}
    page.goto("/mano-organizacija/alfa/zmones/")
    expect(page.get_by_role("heading", name="Pakviesti žmogų")).to_have_count(0)


def test_one_person_acts_for_two_members(person):
    owner = factories.person("ona@example.org")
    long = "Marijampolės laisvosios ekonominės zonos valdymo bendrovė"
    for name in ("Alfa", long):
        Representative.objects.create(member=factories.member(name), user=owner, role="owner")
    for scripts in (True, False):
        page = person(owner.email, java_script_enabled=scripts)
        mine = page.get_by_role("navigation", name="Atstovaujate šioms organizacijoms:")
        for width in (360, 1280):
            page.set_viewport_size({"width": width, "height": 800})
            page.goto("/mano-organizacija/")
            assert not scripts or faults(page) == []
            mine.get_by_text(long).click()
            expect(page.locator("h1")).to_have_text(long)
    page.goto("/mano-organizacija/alfa/zmones/")
    mine.get_by_text(long).click()
    expect(page.locator(".page-head .eyebrow")).to_have_text(long)
    page.goto("/mano-organizacija/alfa/")
    page.get_by_role("navigation", name="Mano organizacija").get_by_text("Atstovai").click()
    expect(page.locator(".page-head .eyebrow")).to_have_text("Alfa")
