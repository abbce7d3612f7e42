"""Tests of the newsletter: what it offers, who gets which edition, and what stops it."""

import re
from copy import copy
from datetime import timedelta
from io import BytesIO
from urllib.parse import urlsplit

import pytest
from django.test import Client
from django.utils import timezone
from lxml import html
from PIL import Image

from cluster_portal.desk.models import Task
from cluster_portal.mail import outbox
from cluster_portal.mail.mime import message_bytes
from cluster_portal.mail.models import OutgoingMail, Subscription
from cluster_portal.mail.roles import check_unsent_emails
from members.models import Area, Mailing, Member
from news import privacy, publishing, tasks
from news.calls.closing import save_call
from news.events import registering
from news.models import Post
from news.pictures import resize_upload
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.news.posts import form_url, make_post, upload

pytestmark = pytest.mark.django_db
FORM = "/admin/news/post/newsletter/"
TICKED = ("groups", "post_pks")
MARKER = "PASLAPTIS"


@pytest.fixture(autouse=True)
def readers():
    """Ona is at a member, and so is Jonas, who has also subscribed. Ann and Rasa are only subscribers."""
    factories.member("Alfa", contact_email="ona@example.org")
    factories.member("Beta", contact_email="jonas@example.org")
    for name, language in {"jonas": "lt", "ann": "en", "rasa": "lt"}.items():
        Subscription.objects.choose(f"{name}@example.org", "news", wanted=True, language=language)


def filled_form(desk, url: str = FORM) -> dict:
    page = desk.get(url)
    ticked = {name: html.fromstring(page.text).xpath(f"//*[@name='{name}'][@checked]/@value") for name in TICKED}
    return filled_in(page, "text_lt") | ticked | {"subject_lt": "Sausis", "text_lt": "Metai prasidėjo."}


def submit(desk, url: str = FORM, **typed):
    return desk.post(url, filled_form(desk, url) | typed)


def send(desk, preview: str = "", **typed) -> dict[str, OutgoingMail]:
    """Send a draft, or else a new newsletter, and return its emails by the reader's name."""
    preview = preview or submit(desk, **typed).url
    desk.post(preview, {"send": desk.get(preview).context["seen"]})
    return {mail.to.partition("@")[0]: mail for mail in Mailing.objects.first().mails()}


def offered(desk) -> dict[str, tuple[str, bool]]:
    """Return each offered post's label and whether it is ticked, by its slug."""
    boxes = desk.get(FORM).context["form"]["post_pks"]
    return {Post.objects.get(pk=box.data["value"]).slug: (box.choice_label, box.data["selected"]) for box in boxes}


def ticks(desk) -> dict[str, bool]:
    return {slug: is_ticked for slug, (_label, is_ticked) in offered(desk).items()}


def picture_markdown(size=(1600, 800)) -> str:
    picture = resize_upload(upload(size))
    picture.save()
    return f"![Staklės]({picture.file.url})"


def test_current_posts_are_ticked_except_a_working_group_s_meeting(desk):
    make_post("naujiena")
    make_post("sena", days_ago=32)
    make_post("juodrastis", status="draft")
    make_post("suplanuota", days_ago=-1)
    factories.event("renginys", published_at=timezone.now() - timedelta(days=90))
    factories.event("atsauktas", cancelled_at=timezone.now())
    factories.event("grupes", invited_area=Area.objects.first())
    factories.call("paieska")
    factories.call("baigta", is_closed_early=True)
    factories.survey()
    factories.project()
    assert ticks(desk) == {"naujiena": True, "renginys": True, "grupes": False, "paieska": True}


def test_the_next_newsletter_ticks_all_news_that_the_last_one_could_not_offer(desk):
    make_post("buvo")
    preview = submit(desk).url
    make_post("rasant", days_ago=0)
    send(desk, preview)
    assert ticks(desk) == {"rasant": True, "buvo": False}
    assert "Buvo praėjusiame naujienlaiškyje" in offered(desk)["buvo"][0]
    Mailing.objects.update(created_at=timezone.now() - timedelta(days=90))
    make_post("pries-du-menesius", days_ago=60)
    make_post("dar-anksciau", days_ago=91)
    assert ticks(desk) == {"rasant": True, "pries-du-menesius": True, "buvo": False}


def test_posts_that_were_emailed_by_themselves_are_marked(desk):
    make_post("siusta")
    factories.call("siusta-paieska", is_mailed=True, mailed_at=None, published_at=timezone.now())
    make_post("nesiusta", is_mailed=False)
    tasks.mail_new_posts()
    marked = {slug for slug, (label, _is_ticked) in offered(desk).items() if "Jau siųsta" in label}
    assert marked == {"siusta", "siusta-paieska"}


def test_only_members_get_what_is_for_members_and_everybody_gets_one_copy_in_their_language(desk):
    make_post("viesa", title_en="Open <day>", summary_lt="Kviečiame {visus}.")
    private = {"title_lt": MARKER, "summary_lt": MARKER, "members_only": True}
    make_post(f"naujiena-{MARKER.lower()}", body_lt=picture_markdown(), **private)
    factories.event(venue=MARKER, **private)
    factories.call(**private)
    mails = send(desk)
    assert OutgoingMail.objects.count() == 4
    with_marker = {name for name, mail in mails.items() if MARKER in (mail.subject + mail.text + mail.html).upper()}
    assert with_marker == {"ona", "jonas"}
    assert "<img" not in mails["ona"].html
    assert "/paskyra/login/?next=" in mails["ona"].text
    assert "Artimiausi renginiai" not in mails["rasa"].text
    assert ("priklauso klasteriui" in mails["jonas"].text, "priklauso klasteriui" in mails["rasa"].text) == (
        True,
        False,
    )
    english = mails["ann"]
    assert (mails["rasa"].subject, english.subject) == ("Sausis", "Newsletter")
    for part in ("Open &lt;day&gt;", "Kviečiame {visus}.", "Metai prasidėjo.", ">News<"):
        assert part in english.html


@pytest.mark.parametrize(("group", "names"), [("members", {"ona", "jonas"}), ("subscribers", {"jonas", "ann", "rasa"})])
def test_it_goes_only_to_the_chosen_list(desk, group, names):
    assert set(send(desk, groups=[group])) == names


def test_a_cluster_without_subscribers_or_posts_is_asked_about_neither(desk):
    Subscription.objects.all().delete()
    page = desk.get(FORM).text
    assert ("renumerator" in page, "nėra nei naujienų" in page) == (False, True)
    assert set(send(desk)) == {"ona", "jonas"}


def test_subscribers_are_not_sent_only_her_words_about_posts_for_members(desk):
    make_post("slapta", members_only=True)
    assert send(desk) == {}
    assert set(send(desk, groups=["members"])) == {"ona", "jonas"}


def test_the_preview_and_the_test_have_each_edition(desk):
    make_post("viesa")
    make_post("slapta", title_lt=MARKER, members_only=True)
    preview = submit(desk).url
    frames = re.findall(r'<iframe[^>]*src="([^"]+)"[^>]*title="([^:"]+):', desk.get(preview).text)
    shown = [(edition, MARKER in desk.get(url).text) for url, edition in frames]
    assert shown == [("Nariams", True), ("Prenumeratoriams", False), ("Prenumeratoriams", False)]
    desk.post(preview, {"test": ""})
    tests = [(mail.language, MARKER in mail.text) for mail in OutgoingMail.objects.order_by("pk")]
    assert tests == [("lt", True), ("lt", False), ("en", False)]


def test_sending_renders_each_edition_once_in_each_language(desk, monkeypatch):
    preview = submit(desk).url
    seen = desk.get(preview).context["seen"]
    rendered = []
    render_email = outbox.render_email

    def record(kind, language, *args, **kwargs):
        rendered.append(language)
        return render_email(kind, language, *args, **kwargs)

    monkeypatch.setattr(outbox, "render_email", record)
    desk.post(preview, {"send": seen})
    assert (sorted(rendered), OutgoingMail.objects.count()) == (["en", "lt", "lt"], 4)


@pytest.mark.parametrize("groups", [["members", "subscribers"], ["subscribers"]])
def test_the_link_to_unsubscribe_stops_both_lists_of_somebody_who_is_on_both(desk, client, groups):
    mails = send(desk, groups=groups)
    page = client.get(mails["jonas"].leave_url, follow=True).text
    assert page.count("siunčiame adresu") == 2
    for name in ("jonas", "rasa"):
        Client().post(mails[name].leave_url, {"List-Unsubscribe": "One-Click"})
    assert client.get(mails["jonas"].leave_url, follow=True).text.count("nebesiunčiame") == 2
    assert set(send(desk)) == {"ona", "ann"}
    # Rasa may join a member one day, and has refused nothing of that.
    assert Subscription.objects.refused("mailings") == {"jonas@example.org"}
    Client().post(mails["jonas"].leave_url, {"again": "1"})
    assert set(Subscription.objects.filter(wanted=False).values_list("address", flat=True)) == {"rasa@example.org"}


def test_the_members_edition_is_not_sent_to_a_subscriber_who_has_left_the_cluster(desk):
    send(desk)
    Member.objects.filter(name="Beta").update(contact_email="kitas@example.org")
    check_unsent_emails()
    assert [mail.to for mail in OutgoingMail.objects.filter(recalled=True)] == ["jonas@example.org"]


def test_a_post_that_becomes_private_after_the_preview_stops_the_sending(desk):
    make_post("kita")
    post = make_post("viesa")
    preview = submit(desk).url
    seen = desk.get(preview).context["seen"]
    post.members_only = True
    post.save()
    assert "Nieko neišsiųsta" in desk.post(preview, {"send": seen}, follow=True).text
    assert (OutgoingMail.objects.count(), Mailing.objects.get().sent_at) == (0, None)


def test_a_draft_with_an_unpublished_post_must_be_edited(desk):
    make_post("lieka")
    make_post("nuimta")
    opened = filled_form(desk) | {"text_lt": "Mano žodžiai"}
    preview = submit(desk).url
    publishing.take_back(Post.objects.filter(slug="nuimta"))
    refused = desk.post(FORM, opened).text
    assert ("sąraše jo nebėra" in refused, "Mano žodžiai" in refused) == (True, True)
    assert "Nebeskelbiama arba nebeaktualu: Naujiena nuimta." in desk.get(preview).text
    Post.objects.filter(slug="nuimta").delete()
    assert send(desk, preview) == {}
    submit(desk, preview.replace("send/", "change/"))
    assert re.findall(r"Naujiena (\w+)", send(desk, preview)["rasa"].text) == ["lieka"]


def restrict_to_members(desk, post):
    return desk.post(form_url(post), filled_in(desk.get(form_url(post)), "title_lt") | {"members_only": "on"})


def unpublish(desk, post):
    url = f"/admin/news/post/take-back/?post={post.pk}"
    return desk.post(url, filled_in(desk.get(url), "seen"))


def cancel(desk, post):
    registering.call_off(post, "Liga")


@pytest.mark.parametrize("withdraw", [restrict_to_members, unpublish, cancel])
def test_withdrawing_a_post_recalls_the_unsent_copies_and_tells_her(desk, withdraw):
    post = factories.event("viesas", admits_guests=False)
    other = factories.event("kitas")
    mails = send(desk, post_pks=[post.pk])
    OutgoingMail.objects.filter(pk=mails["ona"].pk).update(status="sent", sent_at=timezone.now())
    withdraw(desk, other)
    assert not Task.objects.exists()
    withdraw(desk, post)
    assert sorted(OutgoingMail.objects.values_list("status", flat=True)) == ["discarded"] * 3 + ["sent"]
    assert "Dar neišsiųsti laiškai (3) atšaukti" in desk.get("/admin/").text


@pytest.mark.parametrize(
    ("changes", "recalled"),
    [
        ({"starts_at": timedelta(hours=1)}, 4),
        ({"venue": " rajonas"}, 4),
        ({"online_url": "https://example.org/susitikimas"}, 0),
        ({"body_lt": " Papildyta."}, 0),
    ],
)
def test_a_new_time_or_place_of_an_event_recalls_the_unsent_copies(desk, changes, recalled):
    event = factories.event()
    send(desk)
    before = copy(event)
    for name, addition in changes.items():
        setattr(event, name, getattr(event, name) + addition)
    event.save()
    registering.notify_and_refill_after_edit(event, before)
    assert OutgoingMail.objects.filter(recalled=True).count() == recalled


@pytest.mark.parametrize(("days_later", "is_closed", "recalled"), [(0, True, 4), (-1, False, 4), (0, False, 0)])
def test_closing_a_search_or_moving_its_last_day_recalls_the_unsent_copies(desk, days_later, is_closed, recalled):
    call = factories.call()
    send(desk)
    save_call(call, answer_by=call.answer_by + timedelta(days=days_later), is_closed_early=is_closed)
    assert OutgoingMail.objects.filter(recalled=True).count() == recalled


def test_unpublishing_a_post_for_members_leaves_the_subscribers_edition_alone(desk):
    make_post("slapta", members_only=True)
    make_post("viesa")
    send(desk)
    publishing.take_back(Post.objects.filter(slug="slapta"))
    assert {mail.to for mail in OutgoingMail.objects.filter(recalled=True)} == {"ona@example.org", "jonas@example.org"}


def test_a_newsletter_that_missed_most_readers_is_not_the_last_one(desk):
    make_post("lieka")
    post = make_post("nuimta")
    OutgoingMail.objects.filter(pk=send(desk)["ona"].pk).update(status="sent", sent_at=timezone.now())
    assert "laiško nuoroda nebeveiks" in desk.get(f"/admin/news/post/take-back/?post={post.pk}").text
    unpublish(desk, post)
    assert ticks(desk) == {"lieka": True}


def test_news_for_members_stays_ticked_after_a_newsletter_to_subscribers(desk):
    make_post("viesa")
    make_post("slapta", members_only=True)
    send(desk, groups=["subscribers"])
    assert ticks(desk) == {"slapta": True, "viesa": False}
    assert "slapta" not in desk.get(Mailing.objects.get().get_absolute_url()).text


@pytest.mark.parametrize(("size", "served"), [((1600, 800), (720, 360)), ((200, 400), (200, 400))])
def test_pictures_are_jpegs_that_need_no_log_in_while_their_post_is_public(desk, size, served):
    post = make_post("viesa", body_lt=picture_markdown(size))
    visitor = Client()
    [in_email] = re.findall(r'<img src="([^"]+)"', send(desk)["rasa"].html)
    [shared] = re.findall(r'"og:image" content="([^"]+)"', visitor.get(post.get_absolute_url()).text)
    responses = [visitor.get(urlsplit(url).path) for url in (in_email, shared)]
    pictures = [Image.open(BytesIO(response.getvalue())) for response in responses]
    assert {response["Content-Type"] for response in responses} == {"image/jpeg"}
    assert ([picture.format for picture in pictures], pictures[0].size) == (["JPEG", "JPEG"], served)
    post.members_only = True
    post.save()
    assert [visitor.get(urlsplit(url).path).status_code for url in (in_email, shared)] == [404, 404]


def test_the_longest_newsletter_is_not_cut_off(desk):
    words = "Šešupės staklių gamykla plečia žaliąją gamybą. " * 500
    texts = {"title_lt": words[:200], "summary_lt": words[:300], "body_lt": picture_markdown()}
    posts = [make_post(f"{'ilgas-adresas-' * 8}{number}", **texts).pk for number in range(41)]
    assert "ne daugiau kaip 40" in submit(desk).text
    assert len(send(desk, post_pks=posts[:40], text_lt=words[:20000])["ona"].html.encode()) < 100_000
    assert len(message_bytes(send(desk, post_pks=posts[:20])["ona"])) < 100_000


@pytest.mark.parametrize("area", ["members", "news"])
def test_staff_need_both_the_members_and_the_news(desk, area):
    preview = submit(desk).url
    colleague = Client()
    colleague.force_login(factories.person(is_staff=True, desk_areas=[area]))
    for url in (FORM, preview, preview.replace("send/", "letter/lt/?edition=members")):
        assert colleague.get(url).status_code in (403, 404)
    assert "aujienlaišk" not in colleague.get("/admin/members/mailing/").text


def test_it_is_kept_like_a_letter_to_members(desk):
    make_post("viesa")
    send(desk)
    privacy.erase_old_responses(timedelta())
    assert "Naujiena viesa" in desk.get(Mailing.objects.get().get_absolute_url()).text
