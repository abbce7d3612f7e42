"""Tests of the coordinator's mailings to members: recipients, language, confirmation and sending only once."""

import pytest
from django.urls import reverse

from cluster_portal.mail.models import OutgoingMail, Subscription
from members.desk.steps import take_step
from members.models import Mailing, Member, Representative, User
from tests import factories

pytestmark = pytest.mark.django_db
TYPED = {
    "subject_lt": "Logotipai",
    "text_lt": "Įkelkite logotipą.\n\n[Įkelti](https://example.org/a)",
}


@pytest.fixture
def desk(client, coordinator):
    client.force_login(coordinator)
    return client


def owner(address: str, *members: Member, **fields) -> User:
    person = factories.person(address, **fields)
    for member in members:
        Representative.objects.create(member=member, user=person, role="owner")
    return person


def write(desk, members: list[Member], **typed) -> str:
    """Select the members in the admin list, save a mailing to them, and return the URL of its send page."""
    chosen = {"action": "write", "_selected_action": [member.pk for member in members]}
    page = desk.post(reverse("admin:members_member_changelist"), chosen).url
    return desk.post(page, {**TYPED, **typed}).url


def send(desk, page: str):
    """Open the send page and submit it."""
    return desk.post(page, {"send": desk.get(page).context["seen"]}, follow=True)


def sent() -> dict[str, str]:
    """Map each recipient of a mailing to the subject of their email."""
    return dict(OutgoingMail.objects.filter(topic__startswith="mailing:").values_list("to", "subject"))


def left_out(page) -> list[list[str]]:
    return [[member.name for member in members] for members in page.context["left_out"].values()]


def test_it_reaches_the_chosen_once_each_and_says_which_members_it_does_not(desk):
    alfa, beta, gama, delta = (factories.member(name) for name in ("Alfa", "Beta", "Gama", "Delta"))
    owner("du@example.org", alfa, beta)
    owner("ne@example.org", gama)
    owner("kitas@example.org", delta)
    Subscription.objects.choose("ne@example.org", "mailings", False, "lt")
    page = write(desk, [alfa, beta, gama, factories.member("Vieniša")])
    shown = desk.get(page)
    assert [[to.email for to in letter.recipients] for letter in shown.context["letters"]] == [["du@example.org"]]
    assert left_out(shown) == [["Gama"], ["Vieniša"]]
    assert "Laiškas pasieks 2 iš 4 narių" in shown.content.decode()
    assert not sent()
    send(desk, page)
    assert sent() == {"du@example.org": "Logotipai"}
    mail = OutgoingMail.objects.get(topic__startswith="mailing:")
    assert 'href="https://example.org/a"' in mail.html
    assert mail.leave_url in mail.text
    again = desk.post(page, {"send": ""}, follow=True).content.decode()
    assert "šis laiškas jau buvo išsiųstas" in again
    assert "status__exact=queued" in again
    assert len(sent()) == 1


def test_what_nobody_can_refuse_says_why_and_reaches_those_who_refuse_the_rest(desk):
    alfa = factories.member()
    owner("ne@example.org", alfa)
    Subscription.objects.choose("ne@example.org", "mailings", False, "lt")
    send(desk, write(desk, [alfa], duty="to reikalauja įstatai"))
    assert "to reikalauja įstatai" in OutgoingMail.objects.get(to="ne@example.org", topic__startswith="mailing:").text


def test_one_person_of_each_member_gets_it_the_main_representative_first(desk):
    alfa, beta, gama, delta = (factories.member(name) for name in ("Alfa", "Beta", "Gama", "Delta"))
    for address, member, role in (
        ("redaktore@example.org", alfa, "editor"),
        ("alfa@example.org", alfa, "owner"),
        ("beta@example.org", beta, "editor"),
        ("ne@example.org", gama, "owner"),
        ("gama@example.org", gama, "editor"),
    ):
        Representative.objects.create(member=member, user=factories.person(address), role=role)
    Subscription.objects.choose("ne@example.org", "mailings", False, "lt")
    Member.objects.filter(pk=delta.pk).update(contact_email="delta@example.org")
    send(desk, desk.post(reverse("admin:members_mailing_add"), TYPED).url)
    assert set(sent()) == {f"{name}@example.org" for name in ("alfa", "beta", "gama", "delta")}
    OutgoingMail.objects.all().delete()
    send(desk, write(desk, [alfa, delta], roles=["editor", "owner"]))
    assert set(sent()) == {"alfa@example.org", "redaktore@example.org"}


def test_whoever_reads_the_other_language_gets_the_text_that_there_is_unless_it_is_said(desk):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta")
    owner("lt@example.org", alfa)
    owner("en@example.org", beta, language="en")
    page = write(desk, [alfa, beta], untranslated="nothing")
    assert left_out(desk.get(page)) == [["Beta"]]
    send(desk, write(desk, [alfa, beta]))
    assert sent() == {"lt@example.org": "Logotipai", "en@example.org": "Logotipai"}
    send(desk, write(desk, [beta], subject_en="Logos", text_en="Please upload yours."))
    assert "Logos" in OutgoingMail.objects.filter(to="en@example.org").values_list("subject", flat=True)


def test_a_test_reaches_only_its_writer(desk, coordinator):
    alfa = factories.member()
    owner("a@example.org", alfa)
    page = write(desk, [alfa])
    desk.post(page, {"test": ""})
    desk.post(page, {"test": ""})
    assert [*OutgoingMail.objects.filter(topic__startswith="mailing:").values_list("to", flat=True)] == [
        coordinator.email
    ] * 2
    assert Mailing.objects.get().sent_at is None


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        ({"subject_lt": "", "text_lt": ""}, "Parašykite tekstą bent viena kalba."),
        ({"subject_lt": ""}, "Laiškui reikia ir temos, ir teksto."),
        ({"text_lt": "Sveiki, {vardas}!"}, "{vardas}"),
        ({"text_lt": "[Čia](javascript:alert)"}, "neveda"),
    ],
)
def test_what_cannot_be_sent_is_refused_and_kept(desk, typed, words):
    page = desk.post(reverse("admin:members_mailing_add"), {**TYPED, **typed}).content.decode()
    assert words in page
    assert typed.get("text_lt", "Įkelkite logotipą.") in page
    assert not Mailing.objects.exists()


def test_a_new_one_goes_to_all_members_and_to_no_former_one(desk):
    owner("a@example.org", factories.member())
    owner("b@example.org", factories.member(status="former"))
    send(desk, desk.post(reverse("admin:members_mailing_add"), TYPED).url)
    assert set(sent()) == {"a@example.org"}


def test_it_is_begun_from_a_filtered_list_and_reaches_those_in_it(desk):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta", summary_en="Beta")
    _gone = factories.member("Gama")
    for member in (alfa, beta):
        Member.objects.filter(pk=member.pk).update(summary_lt="Narys")
    Member.objects.filter(name="Gama").update(summary_lt="Narys", status="former")
    add = reverse("admin:members_mailing_add")
    link = f'href="{add}?lacks=english"'
    assert link in desk.get(reverse("admin:members_member_changelist") + "?lacks=english").content.decode()
    reached = {
        "?lacks=english": ["Alfa"],
        "": ["Alfa", "Beta"],
        "?lacks=english&status__exact=former": ["Gama"],
        "?x=1": [],
    }
    for question, names in reached.items():
        assert [member.name for member in desk.get(add + question).context["members"]] == names
        desk.post(add + question, TYPED)
        assert [member.name for member in Mailing.objects.first().members.all()] == names


def test_what_one_writes_while_another_sends_is_kept_as_a_draft(desk):
    owner("a@example.org", factories.member("Alfa"))
    sending = desk.post(reverse("admin:members_mailing_add"), TYPED).url
    send(desk, sending)
    answer = desk.post(sending.replace("send", "change"), {**TYPED, "text_lt": "Geresnis tekstas"}, follow=True)
    assert "įrašytas kaip naujas juodraštis" in answer.content.decode()
    draft, sent_one = Mailing.objects.all()
    assert (draft.text_lt, draft.sent_at, draft.members.get().name) == ("Geresnis tekstas", None, "Alfa")
    assert sent_one.text_lt == TYPED["text_lt"]


def test_a_draft_that_was_removed_meanwhile_is_not_sent(desk):
    page = desk.post(reverse("admin:members_mailing_add"), TYPED).url
    Mailing.objects.all().delete()
    assert desk.post(page, {"send": ""}).status_code == 404


def test_what_another_changes_after_the_preview_is_not_sent_unseen(desk):
    alfa = factories.member("Alfa")
    owner("a@example.org", alfa)
    page = write(desk, [alfa])
    seen = desk.get(page).context["seen"]
    Mailing.objects.update(text_lt="Pusė minties")
    assert "Nieko neišsiųsta" in desk.post(page, {"send": seen}, follow=True).content.decode()
    assert not sent()
    seen = desk.get(page).context["seen"]
    Representative.objects.update(user=factories.person("b@example.org"))
    desk.post(page, {"send": seen})
    assert not sent()
    send(desk, page)
    assert set(sent()) == {"b@example.org"}


@pytest.mark.parametrize("kind", ["end", "suspend"])
def test_who_leaves_after_being_chosen_gets_nothing_and_is_named(desk, kind):
    alfa = factories.member("Alfa")
    beta = factories.member("Beta")
    old = factories.member("Sena", status="former")
    for member in (alfa, beta, old):
        owner(f"{member.name.lower()}@example.org", member)
    page = write(desk, [alfa, beta, old])
    take_step(beta, kind, reason="Paprašė.")
    assert left_out(desk.get(page)) == [["Beta"]]
    send(desk, page)
    assert set(sent()) == {"alfa@example.org", "sena@example.org"}
