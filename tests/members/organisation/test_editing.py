"""Tests of representatives editing their member's page: notifications, concurrent edits and history."""

import io
import json
import re
from datetime import timedelta

import pytest
from django.contrib.admin.models import LogEntry
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.urls import reverse
from django.utils import timezone
from django.utils.html import strip_tags
from lxml import html
from PIL import Image

from cluster_portal.base.required import require_not_none
from cluster_portal.base.uploads.pictures import reencode_in_sandbox
from cluster_portal.mail.models import BadAddress, OutgoingMail
from members.models import Area, Member, RecordChange, Representative, RepresentativeEvent, Tag, User
from members.organisation import logo
from tests.support import factories
from tests.support.markup import markup

pytestmark = pytest.mark.django_db
PAGE = "/mano-organizacija/alfa/"
RECORD = f"{PAGE}duomenys/"


@pytest.fixture
def member(db):
    return factories.member("Alfa", summary_lt="Sena santrauka", website="https://alfa.example.org/")


def opened(client, user, page=PAGE) -> dict:
    """Log in as `user`, open the page, and return the POST data of its unchanged form."""
    client.force_login(user)
    form = client.get(page).context["form"]
    return {
        name: ", ".join(value) if name in ("offers", "seeks", "certifications") else value
        for name in form.fields
        if name != "logo" and (value := form[name].value()) not in (None, "")
    } | {"seen": form["seen"].value()}


def picture(format="PNG") -> SimpleUploadedFile:
    content = io.BytesIO()
    Image.new("RGB", (1000, 600), "green").save(content, format)
    return SimpleUploadedFile("logo.png", content.getvalue())


def test_the_coordinators_staff_are_told_what_was_changed_each_in_their_language(client, member, people, coordinator):
    factories.person("colleague@example.org", is_staff=True, language="en")
    area = require_not_none(Area.objects.first())
    data = opened(client, people[0]) | {"summary_lt": "Nauja santrauka", "areas": [area.pk], "offers": "lazeriai"}
    assert client.post(PAGE, data).url == PAGE
    mails = {mail.to: mail for mail in OutgoingMail.objects.all()}
    assert set(mails) == {"coordinator@example.org", "colleague@example.org"}
    lithuanian = mails["coordinator@example.org"]
    english = mails["colleague@example.org"]
    assert (lithuanian.subject, english.subject) == (
        "Pakeistas nario puslapis: „Alfa“",
        "The page of “Alfa” was changed",
    )
    for mail, was, now, name in (
        (lithuanian, "buvo:", "dabar:", area.name_lt),
        (english, "was:", "is now:", area.name_en),
    ):
        assert f"> {was} Sena santrauka\n> {now} Nauja santrauka" in mail.text
        assert f"> {was} –\n> {now} {name}" in mail.text
        assert "lazeriai" in mail.html
        assert "Ona" in mail.text
        assert re.search(rf"/admin/members/member/{member.pk}/(?!change)", mail.text)
        assert "alfa.example.org" not in mail.text  # The website was not changed.


def test_certificates_are_a_list_without_repeats_that_makes_no_tags_and_has_a_history(client, member, people):
    client.post(PAGE, opened(client, people[0]) | {"certifications": " ISO 9001 ,EN 1090-2\niso 9001;"})
    assert Member.objects.get().certifications == ["ISO 9001", "EN 1090-2"]
    assert not Tag.objects.filter(name_lt__in=["ISO 9001", "EN 1090-2"]).exists()
    assert "Sertifikatai: – → ISO 9001, EN 1090-2" in markup(client.get(f"{PAGE}istorija/"))


def test_a_thirteenth_certificate_is_refused(client, member, people):
    typed = ", ".join(f"ISO {number}" for number in range(13))
    form = client.post(PAGE, opened(client, people[0]) | {"certifications": typed}).context["form"]
    assert (form.has_error("certifications", "too_many"), form["certifications"].value()) == (True, typed)


def test_the_private_contact_person_is_not_proposed_as_the_public_one(client, member, people):
    Member.objects.update(contact_name="Rasa Slaptoji")
    client.post(PAGE, opened(client, people[0]))
    assert Member.objects.get().public_contact == ""
    assert "Slaptoji" not in client.get(PAGE).text


@pytest.mark.parametrize(("besides", "mails"), [({}, 0), ({"summary_lt": "Nauja"}, 1)])
def test_the_public_contact_person_is_in_no_email_and_no_history(client, member, people, coordinator, besides, mails):
    client.post(PAGE, opened(client, people[0]) | {"public_contact": "Rasa Viešoji, vadovė", **besides})
    member.refresh_from_db()
    assert (member.public_contact, OutgoingMail.objects.count()) == ("Rasa Viešoji, vadovė", mails)
    assert member.edited_at is not None
    assert "Viešoji" not in str([*OutgoingMail.objects.values(), *member.events.values()])


def test_the_coordinator_enters_certificates_and_a_contact_person_whom_the_log_does_not_name(
    client, member, coordinator
):
    client.force_login(coordinator)
    page = reverse("admin:members_member_change", args=[member.pk])
    form = client.get(page).context["adminform"].form
    data = {name: value for name in form.fields if name != "logo" and (value := form[name].value())}
    client.post(page, data | {"certifications": "ISO 9001; ISO 14001", "public_contact": "Rasa Viešoji"})
    member.refresh_from_db()
    assert (member.certifications, member.public_contact) == (["ISO 9001", "ISO 14001"], "Rasa Viešoji")
    assert "Viešoji" not in str(list(LogEntry.objects.values()))


def test_saving_without_a_change_emails_nobody(client, member, people, coordinator):
    data = opened(client, people[0])
    client.post(PAGE, data)
    client.post(PAGE, data)
    assert OutgoingMail.objects.count() == 0


def test_saving_the_page_confirms_the_data_for_a_year(client, member, people, coordinator):
    year = timedelta(days=366)
    assert not Member.objects.lacking("confirmation")
    Member.objects.filter(pk=member.pk).update(created_at=timezone.now() - year)
    client.force_login(coordinator)
    assert "Alfa" in client.get("/admin/members/member/?lacks=confirmation").content.decode()
    client.post(PAGE, opened(client, people[0]))
    assert not Member.objects.lacking("confirmation")
    assert "Paskutinį kartą patvirtinta" in client.get(PAGE).content.decode()
    Member.objects.filter(pk=member.pk).update(confirmed_on=timezone.localdate() - year)
    assert Member.objects.lacking("confirmation").get() == member


def test_who_edits_as_staff_is_not_told_of_it(client, member, coordinator):
    Representative.objects.create(member=member, user=coordinator, role="owner")
    client.post(PAGE, opened(client, coordinator) | {"summary_lt": "Kita"})
    assert (Member.objects.get().summary_lt, OutgoingMail.objects.count()) == ("Kita", 0)


def test_a_change_that_the_history_lacks_is_blamed_on_nobody(client, member, people):
    client.post(PAGE, opened(client, people[0]) | {"summary_lt": "Onos santrauka"})
    petrass = opened(client, people[1])
    Member.objects.update(public_contact="Jonas Jonaitis")
    page = markup(client.post(PAGE, petrass | {"summary_lt": "Petro santrauka"}))
    assert "Kol rašėte, šį puslapį pakeitė kitas asmuo" in page


def test_of_two_who_edit_at_once_the_second_is_told_and_loses_nothing(client, member, people):
    onas = opened(client, people[0])
    petrass = opened(client, people[1])
    client.force_login(people[0])
    client.post(PAGE, onas | {"summary_lt": "Onos santrauka"})
    client.force_login(people[1])
    answer = client.post(PAGE, petrass | {"summary_lt": "Petro santrauka"})
    page = markup(answer)
    assert Member.objects.get().summary_lt == "Onos santrauka"
    assert "Kol rašėte, šį puslapį pakeitė Ona" in page
    assert "„Onos santrauka“" in page
    assert "Petro santrauka</textarea>" in page
    again = petrass | {"summary_lt": "Petro santrauka", "seen": answer.context["form"]["seen"].value()}
    assert client.post(PAGE, again).status_code == 302
    assert Member.objects.get().summary_lt == "Petro santrauka"


def test_a_double_click_is_saved_once_without_a_complaint(client, member, people, coordinator):
    data = opened(client, people[0]) | {"summary_lt": "Nauja"}
    assert [client.post(PAGE, data).status_code for _click in range(2)] == [302, 302]
    assert OutgoingMail.objects.count() == 1


@pytest.mark.parametrize("seen", ["", "x", "[]", '{"summary_lt": 1}', "{}"])
def test_a_page_state_that_is_no_state_does_no_harm(client, member, people, seen):
    answer = client.post(PAGE, opened(client, people[0]) | {"summary_lt": "Nauja", "seen": seen})
    assert answer.status_code == (200 if seen.startswith('{"') else 302)


def test_a_suspension_meanwhile_is_not_undone_by_a_members_edit(client, member, people):
    data = opened(client, people[0]) | {"summary_lt": "Nauja"}
    Member.objects.update(status="suspended")
    assert client.post(PAGE, data).status_code == 302
    assert list(Member.objects.values_list("status", "summary_lt")) == [("suspended", "Nauja")]


@pytest.mark.slow
@pytest.mark.parametrize("at_the_desk", [False, True])
def test_nobody_waits_at_a_lock_while_a_logo_is_made_small(client, people, coordinator, at_the_desk, monkeypatch):
    """Resizing takes seconds, and saving a member locks the whole table, so resizing must come before the lock."""
    locks = []

    def scaled(*arguments) -> bytes:
        with connection.cursor() as cursor:
            cursor.execute(
                "SELECT relation::regclass::text FROM pg_locks"
                " WHERE mode = 'ShareRowExclusiveLock' AND pid = pg_backend_pid()"
            )
            locks.append(cursor.fetchall())
        return reencode_in_sandbox(*arguments)

    monkeypatch.setattr(logo, "reencode_in_sandbox", scaled)
    page = RECORD
    data = opened(client, people[0], RECORD)
    if at_the_desk:
        page = reverse("admin:members_member_change", args=[Member.objects.get().pk])
        client.force_login(coordinator)
        form = client.get(page).context["adminform"].form
        data = {name: value for name in form.fields if name != "logo" and (value := form[name].value())}
    assert client.post(page, {**data, "logo": picture()}).status_code == 302
    assert bool(Member.objects.get().logo if at_the_desk else RecordChange.objects.get().logo) is True
    assert locks == [[]]


def test_what_was_typed_while_the_session_had_ended_is_in_the_form_after_the_log_in(client, member, people):
    data = opened(client, people[0]) | {"summary_lt": "Nauja santrauka", "person": people[0].pk}
    for person, shown in ((people[1], False), (people[0], True)):
        client.logout()
        assert client.post(PAGE, data).url.startswith("/paskyra/login/")
        client.post("/paskyra/login/", {"login": person.email, "password": factories.PASSWORD, "next": PAGE})
        page = client.get(PAGE)
        assert (page.context["form"]["summary_lt"].value() == "Nauja santrauka") is shown
        assert ("dar neišsaugota: patikrinkite" in page.content.decode()) is shown
    member.refresh_from_db()
    assert member.summary_lt == "Sena santrauka"
    assert client.post(PAGE, data).status_code == 302
    member.refresh_from_db()
    assert member.summary_lt == "Nauja santrauka"


def timeline(client, member: Member) -> str:
    """Return the text of the timeline on the member's overview at the desk."""
    page = client.get(reverse("admin:members_member_overview", args=[member.pk])).text
    return " ".join(strip_tags(page.split('<ol class="timeline">')[1]).split())


def test_the_members_record_shows_who_changed_what_and_when(client, member, people, coordinator):
    client.post(PAGE, opened(client, people[0]) | {"summary_lt": "Nauja santrauka"})
    client.force_login(coordinator)
    history = timeline(client, member)
    assert "Pakeisti duomenys · Ona Santrauka (lietuviškai): Sena santrauka → Nauja santrauka" in history
    assert "Sukurta" in history
    log = markup(client.get(reverse("admin:members_member_history", args=[member.pk]), follow=True))
    assert "Nauja santrauka" in log


@pytest.mark.django_db(transaction=True)
def test_areas_alone_changed_are_in_the_record_and_told_to_who_edits_next(client, member, people, coordinator):
    first, second = Area.objects.all()[:2]
    member.areas.set([first])
    stale = opened(client, people[1])
    data = opened(client, people[0]) | {"areas": [second.pk]}
    assert client.post(PAGE, data).status_code == 302
    client.force_login(people[1])
    assert "Ona" in markup(client.post(PAGE, stale | {"offers": "lazeriai"}))
    client.force_login(coordinator)
    history = timeline(client, member)
    assert f"Pašalinta interesų sritis: {first.name_lt} · Ona Pridėta interesų sritis: {second.name_lt}" in history
    assert f"Pridėta interesų sritis: {first.name_lt}" in history


def test_every_change_of_rights_is_recorded_by_the_database(member, people):
    role = Representative.objects.get(user=people[1])
    Representative.objects.filter(pk=role.pk).update(role="owner")
    role.delete()
    rows = RepresentativeEvent.objects.filter(user=people[1]).order_by("pgh_id")
    assert list(rows.values_list("pgh_label", "member", "role")) == [
        ("insert", member.pk, "editor"),
        ("update", member.pk, "owner"),
        ("delete", member.pk, "owner"),
    ]
    User.objects.filter(pk=people[0].pk).update(first_name="Onutė", last_login=timezone.now())
    User.objects.filter(pk=people[0].pk).update(is_staff=True)
    rights = list(people[0].events.order_by("pgh_id").values_list("is_active", "is_staff", "is_superuser"))
    assert rights == [(True, False, False), (True, True, False)]


def test_a_person_keeps_their_own_name_and_language(client, applicant):
    page = reverse("my-details")
    assert page == "/paskyra/mano-duomenys/"
    data = opened(client, applicant, page) | {"first_name": "Asta", "last_name": "Naujė", "language": "en"}
    assert client.post(page, data).url == page
    applicant.refresh_from_db()
    assert (str(applicant), applicant.language) == ("Asta Naujė", "en")
    client.logout()
    client.post("/paskyra/password/reset/", {"email": applicant.email})
    assert OutgoingMail.objects.get().language == "en"


@pytest.mark.parametrize("change", [{"first_name": ""}, {"language": "de"}])
def test_details_that_are_no_details_are_refused(client, applicant, change):
    page = reverse("my-details")
    data = {"first_name": "Asta", "last_name": "Naujė", "language": "en", "is_staff": "on", "email": "x@y.lt"}
    assert client.post(page, data).status_code == 302  # An anonymous user is redirected to the log-in page.
    opened(client, applicant, page)
    assert client.post(page, data | change).status_code == 200
    client.post(page, data)
    applicant.refresh_from_db()
    assert (applicant.is_staff, applicant.email) == (False, "applicant@example.org")


def test_the_page_state_names_its_fields(client, member, people):
    assert set(json.loads(opened(client, people[0])["seen"])) >= {"summary_lt", "areas", "offers", "phone"}


def test_who_acts_for_two_members_edits_each_of_them(client, member, people):
    other = factories.member("Beta", summary_lt="Betos santrauka")
    Representative.objects.create(member=other, user=people[0], role="editor")
    left = factories.member("Buvusi", status="former")
    Representative.objects.create(member=left, user=people[0], role="owner")
    client.force_login(people[0])
    assert client.get("/mano-organizacija/").url == PAGE
    page = client.get(PAGE)
    assert [one.slug for one in page.context["organisations"]] == ["alfa", "beta"]
    assert 'href="/mano-organizacija/beta/"' in page.content.decode()
    client.post(
        "/mano-organizacija/beta/", opened(client, people[0], "/mano-organizacija/beta/") | {"summary_lt": "Nauja"}
    )
    assert dict(Member.objects.values_list("slug", "summary_lt")) == {
        "alfa": "Sena santrauka",
        "beta": "Nauja",
        "buvusi": "",
    }
    assert client.get("/mano-organizacija/buvusi/").status_code == 403


def test_who_acts_for_one_member_sees_no_list_of_them(client, member, people):
    client.force_login(people[0])
    assert 'id="organisations"' not in client.get(PAGE).content.decode()
    client.force_login(people[1])
    factories.member("Beta")
    assert client.get("/mano-organizacija/beta/").status_code == 403
    assert client.post("/mano-organizacija/beta/", {"summary_lt": "Svetima"}).status_code == 403


def test_who_loses_the_role_while_the_form_is_open_is_told_and_can_copy_what_was_typed(client, member, people):
    data = opened(client, people[1]) | {"summary_lt": "Petro santrauka"}
    Representative.objects.filter(user=people[1]).delete()
    answer = client.post(PAGE, data)
    assert (answer.status_code, Member.objects.get().summary_lt) == (403, "Sena santrauka")
    assert "paprašykite pagrindinio organizacijos atstovo" in markup(answer)
    assert "<dd>Petro santrauka</dd>" in markup(answer)


@pytest.mark.parametrize("status", ["active", "suspended"])
def test_the_preview_shows_the_public_page_and_saves_nothing(client, member, people, coordinator, status):
    Member.objects.update(status=status)
    page = client.post(PAGE, opened(client, people[0]) | {"summary_lt": "Nauja", "offers": "lazeriai", "_preview": ""})
    assert "Tai peržiūra" in markup(page)
    assert '<p class="lead" lang="lt">Nauja</p>' in markup(page)
    assert "lazeriai" in markup(page)
    found = Member.objects.values_list("status", "summary_lt", "offers", "confirmed_on")
    assert (list(found), OutgoingMail.objects.count()) == ([(status, "Sena santrauka", [], None)], 0)


@pytest.mark.slow
def test_what_is_missing_leads_to_its_field(client, member, people):
    def missing() -> list[str]:
        client.force_login(people[0])
        return [address for _words, address in client.get(PAGE).context["missing"]]

    assert missing() == [
        f"{RECORD}#id_logo",
        "#id_offers",
        f"{PAGE}nuotraukos/#id_new_photos",
        "#id_seeks",
        "#id_summary_en",
        "#id_description_lt",
        "#id_description_en",
        "#id_email",
        f"{RECORD}#id_municipality",
    ]
    fields = [address.rpartition("#") for address in missing()]
    assert [field for of, _mark, field in fields if f'id="{field}"' not in client.get(of or PAGE).text] == []
    client.post(PAGE, opened(client, people[0]) | {"offers": "lazeriai", "phone": "+37061234567"})
    assert {"#id_offers", "#id_email"}.isdisjoint(missing())


def test_what_waits_for_the_coordinator_is_not_called_missing(client, member, people):
    client.force_login(people[0])
    addresses = []
    for after in ({"name": "Alfa Nova"}, {"logo": "logos/nova.png", "municipality": "LT-25"}):
        RecordChange.objects.update_or_create(member=member, asked_by=people[0], defaults={"after": after})
        addresses.append({address for _words, address in client.get(PAGE).context["missing"]})
    assert addresses[0] - addresses[1] == {f"{RECORD}#id_logo", f"{RECORD}#id_municipality"}


def test_the_public_page_leads_its_own_people_to_the_form(client, member, people):
    address = member.get_absolute_url()
    link = f'href="{PAGE}">Redaguoti</a>'
    assert link not in markup(client.get(address))
    for person, is_own in ((people[1], True), (factories.person(), False)):
        client.force_login(person)
        assert (link in markup(client.get(address))) is is_own


def test_the_history_tells_the_members_people_who_changed_what(client, member, people):
    client.post(PAGE, opened(client, people[0]) | {"summary_lt": "Nauja santrauka"})
    page = client.get(f"{PAGE}istorija/").content.decode()
    assert "Santrauka (lietuviškai): Sena santrauka → Nauja santrauka" in page
    assert "Ona" in page


def test_an_address_that_takes_no_email_is_shown(client, member, people):
    client.force_login(people[0])
    BadAddress.objects.create(address="petras@example.org", answer="550 no such user")
    BadAddress.objects.create(address="kitas@example.org", answer="550 no such user")
    page = markup(client.get(PAGE))
    assert "<li>petras@example.org</li>" in page
    assert "kitas@example.org" not in page


def test_the_form_shows_every_field_under_a_heading_and_every_list_one_item_to_a_line(client, member, people):
    Member.objects.update(offers=["ąžuoliniai laiptai"], seeks=["uosiniai turėklai"], certifications=["ISO 9001", "CE"])
    client.force_login(people[0])
    page = client.get(PAGE)
    form = html.fromstring(page.text).get_element_by_id("texts")
    grouped = form.xpath("section[h2]//*[self::textarea or self::input[@type!='hidden']]/@name")
    assert list(dict.fromkeys(grouped)) == [field.name for field in page.context["form"].visible_fields()]
    for name, tag in (("offers", "ąžuoliniai laiptai"), ("seeks", "uosiniai turėklai")):
        assert grouped[grouped.index(name) + 1] == f"english_{Tag.objects.get(name_lt=tag).pk}"
    assert form.inputs["certifications"].value.strip() == "ISO 9001\nCE"
