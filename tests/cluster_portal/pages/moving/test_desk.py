"""Tests of a trial's page, and of what arrives on the server."""

import re
from contextlib import contextmanager
from datetime import timedelta

import pytest
from django.contrib.messages import get_messages
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection
from django.utils import timezone
from PIL import Image

from applications.models import DecisionRule
from applications.workflow.admission import admit
from cluster_portal.base.uploads.photos import resize_photo
from cluster_portal.desk.models import Note, Task
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.identity.logo import logo_svg_from_upload
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail
from cluster_portal.pages.moving import checking
from cluster_portal.pages.moving.file import uploads_of
from cluster_portal.pages.moving.tables import MOVING, moving_fields
from members.models import FeeSettings, Member, MembershipStep, Representative, Tag, Transfer, User
from members.vocabulary.loading import add_new_default_terms
from news.models import Picture, Post
from news.tasks import posts_to_mail
from tests.support import factories
from tests.support.fees import factories as fees
from tests.support.forms import filled_in
from tests.support.markup import visible_words
from tests.support.moving import add_content
from tests.support.savepoints import taken_back
from tests.support.storages import storages_in
from tests.support.uploads import encoded, jpeg

pytestmark = pytest.mark.usefixtures("trial", "tiny_default_vocabulary")
PAGE = "/admin/move/"
VOTERS_PAGE = "/admin/members/member/voters/"
INVITING_PAGE = "/admin/members/member/invite/"


@pytest.fixture
def moving(client, superuser, settings, tmp_path):
    """Return a context manager. Its block fills a trial and the page's ticks, and its end moves the trial."""
    client.force_login(superuser)

    @contextmanager
    def move():
        ticks = {}
        with taken_back():
            factories.founders()
            Representative.objects.all().delete()
            yield ticks
            content = client.post(PAGE, ticks).getvalue()
        connection.check_constraints()
        factories.bare_portal()
        settings.TRIAL = False
        settings.SITE_URL = "https://klasteris.example.org"
        settings.STORAGES = storages_in(tmp_path / "server")
        answer = client.post("/admin/move/in/", {"file": SimpleUploadedFile("a.portal", content)})
        assert str(*get_messages(answer.wsgi_request)).startswith("Portalas veikia")

    return move


def rows() -> dict[str, list[dict]]:
    changed_on_purpose = {"logo", "file", "body_lt", "is_mailed"}
    return {
        model._meta.label: list(model.objects.order_by("pk").values(*moving_fields(model) - changed_on_purpose))
        for model in MOVING
    }


def words_of(response) -> str:
    return " ".join(visible_words(response))


def test_every_moving_table_arrives_with_its_keys_times_and_files(moving, superuser, client):
    with moving():
        add_new_default_terms()
        add_content()
        fees.fee_settings()
        Member.objects.filter(slug="duonos-namai").update(slug="naujas")
        cluster = Identity.objects.get()
        cluster.picture, cluster.small_picture = resize_photo(jpeg("blue", (900, 600)))
        cluster.mark = logo_svg_from_upload(encoded(Image.new("RGB", (60, 20), "navy")))
        cluster.save()
        before = rows()
    assert all(before.values())
    assert rows() == before
    uploads = [upload for model in MOVING for record in model.objects.all() for upload in uploads_of(record)]
    assert len([upload for upload in uploads if upload.size]) == 9 + 7
    text = Post.objects.get(slug="paroda").body_lt
    assert "(https://klasteris.example.org/nariai/)" in text
    assert Picture.objects.get().name in text
    assert client.get(Picture.objects.get().small.url).getvalue().startswith(b"RIFF")
    assert (Note.objects.get().record.name, Note.objects.get().author) == ("Duonos namai", superuser)
    assert User.objects.get() == superuser
    assert Transfer.objects.get(what="import").rows == 9
    assert not OutgoingMail.objects.exists()
    assert not posts_to_mail()
    assert "Duonos namai" in client.get("/nariai/?q=raugo").text


def test_tests_stay_behind_with_their_posts_pictures_notes_and_own_tags(moving, superuser):
    with moving() as ticks:
        add_content()
        factories.member("Tikras", offers=["bendra"])
        test = factories.member("Bandymas", offers=["bendra", "asdf"])
        mistake = factories.member("Klaida", status="mistake", seeks=["qwerty"])
        Post.objects.filter(slug="stendas").update(member=mistake)
        factories.member("Dvynys", status="merged", merged_into=test)
        Note.objects.create(record=test, text="Netikra", author=superuser)
        Post.objects.create(slug="apie-bandyma", title_lt="Bandymas", body_lt="Tekstas", member=test)
        ticks |= {"members": test.pk, "posts": Post.objects.get(slug="paroda").pk}
    assert not Member.with_mistakes.filter(name__in=["Bandymas", "Klaida", "Dvynys"])
    assert {post.slug for post in Post.objects.all()} == {"istatai", "robotai", "stendas"}
    assert list(Tag.meant_by(["bendra", "asdf", "qwerty"])) == ["bendra"]
    assert Note.objects.count() == 1
    assert not Picture.objects.exists()


def test_an_applications_note_does_not_arrive_as_that_of_the_member_with_its_primary_key(moving, superuser):
    with moving():
        member = factories.member("Alfa")
        application = factories.application(factories.person(), pk=member.pk)
        Note.objects.create(record=member, text="Apie narį", author=superuser)
        Note.objects.create(record=application, text="Apie prašymą", author=superuser)
    assert [note.text for note in Note.objects.all()] == ["Apie narį"]


def test_what_members_have_yet_to_hear_of_arrives_as_a_draft(moving, client):
    now = timezone.now()
    with moving():
        factories.event("bus", mailed_at=now, cancelled_at=now)
        factories.event("buvo", title_lt="Praėjęs", starts_at=now - timedelta(days=1), members_only=True)
        factories.call("ieskome")
        Post.objects.create(slug="rytoj", title_lt="Rytoj", status="published", published_at=now + timedelta(days=1))
        assert "paskelbti iš naujo Rytoj; Stendas; Mokymai Jei" in words_of(client.get(PAGE))
    assert {post.slug for post in Post.objects.filter(status="draft", mailed_at=None)} == {"bus", "ieskome", "rytoj"}
    assert Post.objects.get(slug="buvo").status == "members"
    assert Task.objects.count() == 3


def test_an_open_survey_arrives_as_a_draft_with_its_questions_and_without_the_trials_answers(moving, client):
    with moving():
        survey = factories.survey()
        survey.answers.create(member=factories.member(), replies={survey.asked[0].label_lt: "Žuvies"})
        assert "Narių atsakymai: 1" in words_of(client.get(PAGE))
    moved = Post.objects.get()
    assert (moved.status, moved.is_survey, moved.questions) == ("draft", True, survey.questions)
    assert not moved.answers.exists()


def test_a_record_whose_file_is_missing_is_named_instead_of_a_download(client, superuser, founders):
    client.force_login(superuser)
    factories.member("Alfa", logo="logos/lost.png")
    [error] = client.post(PAGE, follow=True).context["messages"]
    assert "Alfa" in str(error)


def test_a_suspension_or_a_departure_that_was_undone_leaves_no_trace(moving, superuser):
    today = timezone.localdate()
    with moving():
        for name, status, joined_on, kinds in (
            ("lifted", "active", None, ["suspend", "return", "found", "end-founding"]),
            ("undone", "active", None, ["end", "readmit"]),
            ("readmitted", "active", today, ["end", "readmit"]),
            ("suspended", "suspended", None, ["suspend"]),
        ):
            member = factories.member(name, status=status, joined_on=joined_on)
            for kind in kinds:
                member.steps.create(kind=kind, day=today, reason="Bandau")
    steps = MembershipStep.objects.order_by("pk").values_list("member__name", "kind")
    assert list(steps) == [("readmitted", "end"), ("readmitted", "readmit"), ("suspended", "suspend")]
    assert not steps.exclude(by=superuser)


def test_the_body_and_the_rule_in_force_move_and_the_server_keeps_its_own_safeguards(moving):
    with moving():
        Identity.objects.update(admitting_body="council")
        Identity.objects.update(sender_address="bandymas@example.org", second_factor="offered", totals_year=2020)
        fees.fee_settings(statement_until=timezone.localdate())
        DecisionRule.objects.create(voting_days=9)
    cluster = Identity.objects.get()
    assert (cluster.admitting_body, cluster.sender_address, cluster.second_factor) == ("council", "", "required")
    assert DecisionRule.objects.get().voting_days == 9
    assert (cluster.totals_year, FeeSettings.objects.get().statement_until) == (None, None)


def test_the_page_ticks_what_an_admission_made_and_shows_what_was_played(desk, coordinator, applicant, founders):
    test = admit(factories.approved(applicant, coordinator, founders), coordinator).member
    factories.event()
    fees.fee_settings()
    fees.payment(fees.fee(factories.member("Sustojęs", status="suspended", contact_email="mano@example.org")))
    page = desk.get(PAGE)
    assert [field.value() for field in page.context["form"]] == [[test.pk], [], [test.posts.get().pk]]
    words = words_of(page)
    assert "Prašymai: 1 Balsavimai: 1 Priskaičiuoti mokesčiai: 1 Mokėjimai: 1 Laiškai" in words
    for part in ("LT12 1000 0111 0100 1000", "Sustojęs (sustabdyta", "Sustojęs mano@example.org"):
        assert part in words


def test_the_page_names_the_added_people_and_the_earlier_debts(desk, coordinator):
    member = factories.member("Alfa", is_founder=True, contact_email="Ona@example.org")
    member.representatives.create(user=factories.person("ona@example.org"), role="owner")
    director = factories.person("jonas@example.org", first_name="Jonas", last_name="Jonaitis")
    for role in ("editor", "voter"):
        member.representatives.create(user=director, role=role)
    fees.fee(member, kind="debt", year=2020, amount=250)
    page = desk.get(PAGE)
    assert [label for _key, label in page.context["form"].fields["people"].choices] == [
        "Jonas Jonaitis · jonas@example.org · Alfa: redaktorius · Alfa: balsuotojas"
    ]
    assert f"dirba: {coordinator} Ankstesnės skolos" in words_of(page)
    assert "Alfa 2020 m. skola: 250" in words_of(page)


@pytest.mark.parametrize("language", ["lt", "en"])
def test_added_people_move_as_a_note_and_the_form_of_voters_shows_it(moving, client, superuser, language):
    with moving() as ticks:
        User.objects.filter(pk=superuser.pk).update(language=language)
        alfa, beta, gama = (
            factories.member(name, is_founder=True, contact_email=f"{name}@example.org") for name in ("a", "b", "c")
        )
        director = factories.person("jonas@example.org", first_name="Jonas", last_name="", job_title="vadovas")
        alfa.representatives.create(user=director, role="voter")
        beta.representatives.create(user=director, role="owner")
        tester = gama.representatives.create(user=factories.person(), role="voter").user
        test = factories.member("Bandymas")
        test.representatives.create(user=director, role="editor")
        ticks |= {"members": test.pk, "people": tester.pk}
    assert {note.record for note in Note.objects.all()} == {alfa, beta}
    assert Task.objects.get().text.endswith(": a, b")
    assert User.objects.get() == superuser
    assert not Representative.objects.exists()
    Identity.objects.update(second_factor="offered")
    page = client.get(VOTERS_PAGE)
    assert words_of(page).count(": Jonas, vadovas, jonas@example.org") == 1
    proposed = [filled_in(page)[f"email_{member.pk}"] for member in (alfa, beta, gama)]
    assert proposed == ["", "b@example.org", "c@example.org"]
    assert re.findall(r": (\w+)\. (?:See their notes|Žr. jų pastabas)", client.get(INVITING_PAGE).text) == ["b"]

    alfa.representatives.create(user=factories.person(), role="voter").delete()
    assert filled_in(client.get(VOTERS_PAGE))[f"email_{alfa.pk}"] == "a@example.org"


def test_the_tasks_name_every_member_with_such_a_note(moving):
    names = [f"Ilgo pavadinimo įmonė {number}" for number in range(10, 25)]
    with moving():
        for name in names:
            factories.member(name).representatives.create(user=factories.person(), role="owner")
    texts = " ".join(task.text for task in Task.objects.all())
    assert [name for name in names if name not in texts] == []


def test_the_page_remembers_the_ticks_and_proposes_no_member_that_was_there_before(desk, coordinator, founders):
    former = factories.member(status="former", company_code=factories.company_code(900_000))
    admit(factories.approved(factories.person(), coordinator, founders), coordinator)
    desk.post(PAGE, {"members": founders[0].pk, "people": founders[1].voter.pk}).getvalue()
    admit(factories.approved(factories.person(), coordinator, founders, company_code=former.company_code), coordinator)
    assert desk.get(PAGE).context["form"].initial == {
        "members": [founders[0].pk],
        "people": [founders[1].voter.pk],
        "posts": [former.posts.get().pk],
    }


def test_the_page_names_the_command_and_the_backup_only_if_they_apply(desk, founders, settings, monkeypatch):
    settings.EMAIL_URL = ""
    assert "errornote" not in desk.get(PAGE).text
    settings.EMAIL_URL = "smtp://mail.example.org"
    monkeypatch.setattr(checking, "REQUEST_SECONDS_MAX", 0)
    words = words_of(desk.get(PAGE))
    assert "portal load-trial" in words
    assert "numeriai pasikartotų" in words


def test_the_coordinating_member_must_move_and_only_a_download_is_logged(desk, coordinator, founders):
    assert "Būtina perkelti" in desk.post(PAGE, {"members": founders[2].pk}).text
    file = desk.post(PAGE, {"members": founders[0].pk})
    assert file.getvalue().startswith(b"PK")
    assert re.fullmatch(r"klasteris-\d{4}-\d\d-\d\d-\d{4}\.portal", file.filename)
    assert Transfer.objects.values_list("person", "what", "rows").get() == (coordinator.pk, "members", 4)


def test_only_a_trial_has_the_page_and_only_for_those_who_see_everything(desk, client, settings):
    client.force_login(factories.person(is_staff=True, desk_areas=[DeskArea.SETTINGS, DeskArea.MEMBERS]))
    assert client.post(PAGE).status_code == 403
    assert PAGE in desk.get("/admin/settings/").text
    settings.TRIAL = False
    settings.DEMO = True
    assert desk.post(PAGE).status_code == 404
    assert PAGE not in desk.get("/admin/settings/").text
