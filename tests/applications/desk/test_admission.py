"""Tests of the desk's admission page and its email previews."""

from copy import deepcopy
from datetime import timedelta

import pytest
from django.core.files.base import ContentFile
from django.utils import timezone

from applications.models import Application, Attachment, Status
from applications.workflow import admission, voting
from cluster_portal.base.required import require_not_none
from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import OutgoingMail, Subscription
from members.models import Area, Member
from members.organisation.logo import resize_to_png
from news.models import Post
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.fees.factories import fee_settings
from tests.support.forms import filled_in
from tests.support.markup import markup
from tests.support.photographs import logo

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("approved")]


@pytest.fixture(scope="module")
def approved(cast, module_rows):
    """Create two approved applications that are waiting for admission."""
    with module_rows():
        return [
            factories.approved(cast.applicant, cast.coordinator, cast.founders, name="Alfa"),
            factories.approved(factories.person(), cast.coordinator, cast.founders, name="Beta"),
        ]


@pytest.fixture
def application(db, approved):
    return deepcopy(approved[0])


def test_the_admission_page_names_number_address_titles_and_people(desk, application, applicant, founders):
    page = desk.get(url(application, "admit")).content.decode()
    number = max(founder.number for founder in founders) + 1
    assert f" {number}" in page
    assert "/nariai/alfa/" in page
    assert applicant.email in page
    desk.post(url(application, "admit"))
    assert Member.objects.get(slug="alfa").number == number
    assert Post.objects.get(member__slug="alfa").title_lt in page


def test_the_welcome_names_the_next_event_with_a_place_and_whom_to_call(desk, application):
    Identity.objects.update(contact_person="Rasa Vaitkė", contact_phone="+37060000100")
    soon = timezone.now() + timedelta(days=3)
    factories.event("juodrastis", starts_at=soon, status="draft")
    factories.event("uzdarytas", starts_at=soon, last_day=timezone.localdate() - timedelta(days=1))
    factories.event("grupei", starts_at=soon, invited_area=Area.objects.first())
    full = factories.event("pilnas", starts_at=soon, places=1)
    full.registrations.create(name="Ona", email="ona@example.org", status="coming")
    factories.event("nariams", title_lt="Vizitas", members_only=True)
    desk.post(url(application, "admit"))
    text = OutgoingMail.objects.get(kind="member_welcome").text
    assert "artimiausią renginį „Vizitas“" in text
    assert "?next=/naujienos/nariams/" in text
    assert "Rasa Vaitkė: +370 600 00100." in text


def test_the_welcome_leaves_out_an_event_and_a_contact_that_do_not_exist(desk, application):
    desk.post(url(application, "admit"))
    text = OutgoingMail.objects.get(kind="member_welcome").text
    assert "Papildyti puslapį" in text
    assert "renginį" not in text
    assert "klausimų" not in text
    assert "pranešimą" not in text


@pytest.mark.parametrize(("amount", "is_told"), [("600", True), ("0", False)])
def test_the_welcome_and_its_preview_announce_the_notice_if_there_is_a_fee(desk, application, amount, is_told):
    fee_settings(amount)
    sentence = "pranešimą dėl nario mokesčio atsiųsime atskirai"
    assert (sentence in desk.get(url(application, "admit")).text) == is_told
    desk.post(url(application, "admit"))
    assert (sentence in OutgoingMail.objects.get(kind="member_welcome").text) == is_told


ANNOUNCEMENT = {
    "subject_lt": "Ura: {organisation}",
    "text_lt": "Sveikiname!\n\n[Skaityti]({post})",
    "subject_en": "",
    "text_en": "",
}


def test_the_words_of_an_announcement_hold_for_this_admission_only(desk, application, approved, founders):
    english = factories.person("english@example.org", language="en")
    founders[0].representatives.create(user=english, role="editor")
    desk.post(url(application, "admit"), ANNOUNCEMENT)
    announcements = OutgoingMail.objects.exclude(announcement="")
    assert set(announcements.filter(language="lt").values_list("subject", flat=True)) == {"Ura: Alfa"}
    assert "Sveikiname!" in announcements.filter(language="lt")[0].text
    assert [mail.subject for mail in announcements.filter(language="en")] == ["Alfa has joined the cluster"]
    desk.post(url(approved[1], "admit"))
    announcements = announcements.exclude(pk__in=announcements.filter(topic=application.topic))
    assert {mail.subject for mail in announcements.filter(language="lt")} == {"Naujas klasterio narys: Beta"}


def test_a_link_puts_no_words_into_the_announcement(desk, application):
    assert "Sveikiname!" not in desk.get(url(application, "admit"), ANNOUNCEMENT).context["step"]["text_lt"].value()


def test_an_application_without_a_vote_is_not_admitted_by_a_stale_page(desk, applicant):
    application = factories.submitted(applicant)
    assert "pateiktas" in desk.get(url(application, "admit")).content.decode()
    assert "pateiktas" in desk.post(url(application, "admit"), ANNOUNCEMENT).content.decode()
    application.refresh_from_db()
    assert application.status == Status.SUBMITTED


@pytest.mark.slow
def test_after_all_recused_the_decision_taken_elsewhere_is_asked_for(desk, approved, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator, name="Gama")
    for founder in founders:
        voting.recuse(application, founder.voter, "competitor")
    page = desk.get(url(application, "admit"))
    assert 'name="outside_decision"' in page.content.decode()
    assert (
        len(page.context["preview"].addressed) == len(founders) + 1
    )  # The emails can be previewed before the decision is entered.
    assert "Kreipkitės dėl sprendimo kitur" in desk.get(url(application)).content.decode()
    # This request has two errors, and both are reported.
    page = desk.post(url(application, "admit"), ANNOUNCEMENT | {"text_lt": "{vardas}"})
    assert list(page.context["step"].errors) == ["outside_decision", "text_lt"]
    refused = page.content.decode()
    assert ("Nurodykite sprendimą" in refused, "Ura: {organisation}" in refused) == (True, True)
    decision = "2026 m. lapkričio 20 d. visuotinio susirinkimo protokolas Nr. 4"
    desk.post(url(application, "admit"), {"outside_decision": decision.replace(" d. ", " d.\r\n")})
    page = desk.get(url(application)).content.decode()
    assert decision in page
    assert "Sprendimą reikia priimti ne portale" not in page
    assert decision in desk.get("/nariai/gama/").content.decode()
    assert 'name="outside_decision"' not in desk.get(url(approved[1], "admit")).content.decode()


def test_words_with_an_unknown_placeholder_admit_nobody_and_stay(desk, application):
    page = desk.post(url(application, "admit"), ANNOUNCEMENT | {"text_lt": "Sveiki, {vardas}! [Skaityti]({post})"})
    assert "{vardas}" in page.context["step"].errors["text_lt"][0]
    assert "Sveiki, {vardas}!" in page.content.decode()
    application.refresh_from_db()
    assert application.status == Status.APPROVED


@pytest.mark.slow
def test_each_email_of_an_admission_can_be_looked_at_before_it(desk, application, applicant, coordinator, founders):
    page = desk.get(url(application, "admit"))
    letters = page.context["preview"].letters
    voters = sorted(founder.voter.email for founder in founders)
    assert [[person.email for person in letter.recipients] for letter in letters] == [[applicant.email], voters]
    assert f'<summary lang="lt"><span>{letters[0].subject}</span>' in markup(page)
    typed = desk.post(url(application, "admit"), ANNOUNCEMENT | {"_preview": ""})
    assert "Sveikiname!" in markup(typed).split('id="letters"')[1]
    faulty = markup(desk.post(url(application, "admit"), {"text_lt": "{vardas}", "_preview": ""}))
    assert "{vardas}" not in faulty.split('id="letters"')[1]  # The preview shows the default text instead.
    application.refresh_from_db()
    assert (application.status, Post.objects.count()) == (Status.APPROVED, 0)
    admission.admit(application, coordinator)
    assert Member.objects.filter(is_founder=False).count() == 1


@pytest.mark.slow
def test_the_emails_shown_before_an_admission_are_those_that_it_sends(desk, application, founders):
    english = factories.person("english@example.org", language="en")
    founders[0].representatives.create(user=english, role="editor")
    for reader, language in (("skaitytoja@example.org", "lt"), (english.email, "en"), ("reader@example.org", "en")):
        Subscription.objects.choose(reader, "news", True, language)
    before = OutgoingMail.objects.count(), Member.objects.count(), Post.objects.count()
    page = desk.get(url(application, "admit"))
    assert (OutgoingMail.objects.count(), Member.objects.count(), Post.objects.count()) == before
    letters = page.context["preview"].letters
    shown = {(to.email, letter.subject, letter.text, letter.html) for letter in letters for to in letter.recipients}
    assert len(shown) == len(page.context["preview"].addressed) == len(founders) + 4
    desk.post(url(application, "admit"))
    mail_new_posts()
    sent = OutgoingMail.objects.filter(key__startswith="post:")
    assert {
        (mail.to, mail.subject, require_not_none(mail.content).text, require_not_none(mail.content).html)
        for mail in sent
    } == shown


def test_a_second_admission_is_refused_with_the_present_status(desk, application, coordinator):
    admission.admit(application, coordinator)
    page = markup(desk.post(url(application, "admit")))
    application.refresh_from_db()
    assert application.get_status_display() in page
    assert 'type="submit" class="button default"' not in page
    assert Member.objects.filter(is_founder=False).count() == 1


def preview(desk, application, page, **changes):
    return desk.post(url(application, "admit"), filled_in(page, "title_lt") | changes | {"_preview": ""})


def admit(desk, application, page, **changes):
    assert desk.post(url(application, "admit"), filled_in(page, "title_lt") | changes).status_code == 302
    return Post.objects.get()


def test_a_corrected_name_reaches_the_post_and_the_emails_but_not_what_was_voted_on(desk, application):
    Application.objects.update(address="Liepų al. 7-12")
    page = preview(desk, application, desk.get(url(application, "admit")), name="Alfa ir Ko")
    post = admit(desk, application, page, name="Omega", address="", summary_en="Precise parts.")
    assert (post.member.slug, post.member.address) == ("omega", "")
    assert post.summary_en == "Omega introduces itself: “Precise parts.”"
    assert post.title_lt.startswith("„Omega“ tapo")
    welcome = OutgoingMail.objects.get(kind="member_welcome")
    assert "Omega" in welcome.subject
    assert "/naujienos/omega-tapo-nare/" in welcome.text
    application.refresh_from_db()
    assert (application.name, application.address) == ("Alfa", "Liepų al. 7-12")
    assert {minutes.content["applicant"]["name"] for minutes in application.minutes.all()} == {"Alfa"}


def test_a_sole_traders_corrected_title_leaves_no_wrong_gender(desk, application):
    Application.objects.filter(pk=application.pk).update(name="Jonas Jonaitis", legal_name="", company_code="")
    title = "Jonas Jonaitis tapo klasterio nariu"
    post = admit(desk, application, preview(desk, application, desk.get(url(application, "admit")), title_lt=title))
    assert (post.title_lt, post.slug) == (title, "jonas-jonaitis-tapo-klasterio-nariu")
    assert post.body_lt.startswith("Prie klasterio prisijungė [Jonas Jonaitis]")


@pytest.mark.parametrize(("posted", "is_quoted"), [({}, True), ({"quotation_lt": ""}, False)])
def test_the_quotation_is_published_unless_it_is_dropped(desk, application, posted, is_quoted):
    Application.objects.update(quotation="Augsime.", quotation_speaker="Ona Smilgytė")
    desk.post(url(application, "admit"), posted)
    post = Post.objects.get()
    assert ["Smilgytė" in body for body in (post.body_lt, post.body_en)] == [is_quoted, is_quoted]


@pytest.mark.slow
@pytest.mark.parametrize(("name", "is_proposed"), [("Logotipas.png", True), ("katalogo viršelis.png", False)])
def test_only_a_picture_that_is_called_a_logo_is_proposed(desk, application, name, is_proposed):
    Attachment(application=application).keep(name, "image/png", ContentFile(logo().read()))
    page = desk.get(url(application, "admit"))
    assert ("pasirinkite jį toliau" in page.text) != is_proposed
    post = admit(desk, application, page)
    assert bool(post.member.logo) == is_proposed


@pytest.mark.slow
def test_a_mistake_admits_nobody_and_keeps_the_uploaded_logo(desk, application, approved):
    Attachment(application=application).keep("a.png", "image/png", ContentFile(logo().read()))
    strangers = Attachment(application=approved[1])
    strangers.keep("b.png", "image/png", ContentFile(logo().read()))
    typed = {"name": "", "quotation_lt": "Augsime.", "attached_logo": strangers.pk, "logo": logo()}
    page = desk.post(url(application, "admit"), filled_in(desk.get(url(application, "admit")), "title_lt") | typed)
    assert set(page.context["step"].post_form.errors) == {"name", "speaker_lt", "attached_logo"}
    post = admit(desk, application, page, name="Alfa", speaker_lt="Ona")
    assert post.member.logo.width <= 480
    assert "Augsime." in post.body_lt


def test_an_uploaded_logo_wins_over_the_attached_picture(desk, application):
    attached = Attachment(application=application)
    attached.keep("logo.png", "image/png", ContentFile(logo(1).read()))
    desk.post(url(application, "admit"), {"attached_logo": attached.pk, "logo": logo(2)})
    with Post.objects.get().member.logo.open() as published:
        assert published.read() == resize_to_png(logo(2)).read()


def test_the_post_does_not_count_former_members(desk, application):
    factories.member("Buvęs", status=Member.Status.FORMER)
    desk.post(url(application, "admit"))
    assert "now has 6 members" in Post.objects.get().body_en
