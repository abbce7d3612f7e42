"""Tests of renaming a member whose name was mistyped."""

from tests.support import factories


def test_a_mistaken_name_is_no_former_name_but_its_url_still_redirects(desk):
    member = factories.member("Laiptta", legal_name="UAB „Medis“")
    old_url = member.get_absolute_url()
    page = f"/admin/members/member/{member.pk}/rename/"
    desk.post(page, {"name": "Laipta", "legal_name": "UAB „Medis“", "follows": "on", "was_mistake": "on"})
    assert desk.get(old_url).url == "/nariai/laipta/"
    assert "Laiptta" not in desk.get("/nariai/laipta/").text
    desk.post(page, {"name": "Pakopa", "legal_name": "UAB „Pakopa“"})
    member.refresh_from_db()
    assert member.former_names.splitlines() == ["Laipta", "UAB „Medis“"]
