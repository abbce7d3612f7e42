"""Tests of applications at the desk: pending work, the application page, and confirming the allowed steps."""

import re
from datetime import timedelta
from fractions import Fraction

import pgtrigger
import pytest
from django.core.files.base import ContentFile
from django.urls import reverse
from django.utils import timezone
from django.utils.html import strip_tags

from applications.models import Application, DecisionRule, Status
from applications.vote_links import VoteLink
from applications.workflow import balloting, joining, voting
from applications.workflow.transitions import allow_ballot_writes
from cluster_portal.mail.models import OutgoingMail
from members.models import Member, Representative
from news.models import Post
from tests.support import factories
from tests.support.applications.desk import url
from tests.support.desk_pages import shown, waits
from tests.support.forms import filled_in
from tests.support.markup import markup

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]


def test_the_step_that_cannot_be_taken_back_looks_different(desk, applicant, coordinator, founders):
    application = factories.rejected(applicant, coordinator, founders)
    page = markup(desk.get(url(application)))
    assert f'class="button is-final is-next" href="{url(application, "reject")}"' in page
    assert f'class="danger" href="{url(application, "withdraw_for_applicant")}"' in page
    for verb, look in (("reject", "is-final"), ("reopen_voting", "default")):
        assert f'type="submit" class="button {look}"' in markup(desk.get(url(application, verb)))


def test_the_url_in_emails_of_earlier_releases_shows_the_overview(desk, applicant):
    application = factories.submitted(applicant)
    assert url(application, "open_voting") in markup(desk.get(url(application, "change")))
    for page in ("change", "overview"):
        assert desk.post(url(application, page), {"name": "Kitas"}).status_code == 403


@pytest.mark.parametrize(
    ("contact", "expected"),
    [
        (("Ona Onaitė", "ONA@example.org"), [("Ona Onaitė", ["+370 698 76543", "+370 612 34567"])]),
        (("Jonas", "ona@example.org"), [("Jonas", ["+370 612 34567"]), ("Ona Onaitė", ["+370 698 76543"])]),
    ],
)
def test_the_overview_names_each_person_once_with_their_phones(desk, contact, expected):
    ona = factories.person("ona@example.org", first_name="Ona", last_name="Onaitė", phone="+37069876543")
    name, address = contact
    application = factories.submitted(ona, contact_name=name, contact_email=address, contact_phone="+37061234567")
    page = desk.get(url(application))
    assert [(person.name, list(map(str, person.phones))) for person in page.context["contacts"]] == expected
    assert 'href="tel:+37061234567"' in markup(page)


def test_staff_for_applications_alone_get_no_link_that_is_closed_to_them(client, applicant, coordinator, founders):
    application = factories.in_status(Status.ADMITTED, applicant, coordinator, founders)
    factories.member(application.name)
    client.force_login(factories.person(is_staff=True, desk_areas=["applications"]))
    page = markup(client.get(url(application)))
    assert 'id="alike"' in page
    assert re.findall(r'href="/admin/(?:members|mail)/[^"]*', page) == []


def test_a_drafts_files_are_not_the_coordinators_to_see(desk, applicant):
    draft = factories.application(applicant)
    attachment = draft.attachments.create(name="a.pdf", content_type="application/pdf", size=4)
    attachment.file.save("a.pdf", ContentFile(b"%PDF"))
    address = reverse("applications:attachment", args=[draft.pk, attachment.pk])
    assert desk.get(address).status_code == 404
    joining.submit(draft, applicant)
    assert b"".join(desk.get(address).streaming_content) == b"%PDF"


def test_what_was_typed_on_a_stale_page_is_kept(desk, applicant, coordinator):
    application = factories.submitted(applicant)
    joining.withdraw(application, applicant)
    page = desk.post(url(application, "request_information"), {"question": "Ilgas klausimas"})
    assert "Ilgas klausimas" in page.content.decode()


def test_asking_again_says_that_the_question_takes_the_place_of_the_earlier_one(desk, applicant, coordinator):
    application = factories.submitted(applicant)
    first = desk.get(url(application, "request_information")).content.decode()
    joining.request_information(application, coordinator, "Kokį kodą turite?")
    again = desk.get(url(application, "request_information")).content.decode()
    assert ["Būsena taps" in page for page in (first, again)] == [True, False]
    assert "Pareiškėjas gaus šį klausimą vietoj ankstesnio." in again


def test_an_empty_question_changes_nothing(desk, applicant):
    application = factories.submitted(applicant)
    assert desk.post(url(application, "request_information"), {"question": " "}).status_code == 200
    application.refresh_from_db()
    assert application.status == Status.SUBMITTED


def test_only_staff_come_to_the_desk(client, applicant, founders):
    application = factories.submitted(applicant)
    assert client.get(url(application)).url == f"/paskyra/login/?next={url(application)}" or client.get(
        url(application)
    ).url.startswith(reverse("account_login"))
    for person in (applicant, founders[0].voter):
        client.force_login(person)
        for address in (reverse("admin:index"), url(application), url(application, "open_voting")):
            assert client.get(address).status_code == 403
            assert client.post(address).status_code == 403
    assert Application.objects.get().status == Status.SUBMITTED


def test_a_draft_is_not_the_coordinators(desk, applicant):
    draft = factories.application(applicant)
    assert desk.get(url(draft)).status_code == 404
    assert draft.name not in desk.get(reverse("admin:applications_application_changelist")).content.decode()


def test_the_index_shows_what_waits(desk, applicant, coordinator, founders):
    waiting = factories.submitted(applicant)
    under_way = factories.voting(factories.person(), coordinator)
    page = desk.get(reverse("admin:index")).content.decode()
    assert waiting.name in page
    assert under_way.name in page


def test_the_index_counts_the_votes_under_way_as_the_tally_does(desk, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator, name="Alfa")
    voting.cast_vote(application, founders[0].voter, "for")
    voting.recuse(application, founders[0].voter, "competitor")
    voting.record_votes(application, coordinator, {founders[1]: "against"}, timezone.localdate(), "Posėdis Nr. 7")
    voting.object_to_vote(application, founders[1].voter, "Posėdyje nebuvome.")
    voting.cast_vote(application, founders[2].voter, "abstain")
    tally = Application.objects.get().ballot.tally()
    assert (tally.voted, tally.entitled) == (1, 4)
    assert shown(desk.get("/admin/").context["dates"]) == [("Balsavimas baigiasi", "Alfa · balsavo 1 iš 4")]


def test_the_index_tells_a_vote_without_a_quorum_from_one_that_all_founders_left(desk, coordinator, founders):
    lapsed = [factories.voting(factories.person(), coordinator, name=name) for name in ("Alfa", "Beta")]
    for founder in founders:
        voting.recuse(lapsed[0], founder.voter, "competitor")
    voting.recuse(lapsed[1], founders[0].voter, "competitor")
    with allow_ballot_writes():
        Application.objects.filter(pk=lapsed[1].pk).update(status=Status.LAPSED)
    found = waits(desk)
    assert (found["applications-recused"], found["applications-inquorate"]) == (["Alfa"], ["Beta"])


def test_after_a_withdrawal_nobody_has_not_voted_yet(desk, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    assert "dar nebalsavo" in desk.get(url(application)).content.decode()
    joining.withdraw(application, applicant)
    page = desk.get(url(application)).content.decode()
    assert "dar nebalsavo" not in page
    assert "nebalsavo" in page


def test_the_preview_of_a_vote_gives_its_quorum_majority_and_end(desk, applicant, founders):
    preview = desk.get(url(factories.submitted(applicant), "open_voting")).context["preview"]
    _founders, quorum, majority, end, other_way = preview.lines
    assert other_way.endswith("Nustatymai → Narių priėmimo tvarka.")
    assert quorum == "Turi balsuoti bent 3 iš 5 steigėjų."
    assert majority.startswith("Prašymui pritariama")
    assert end.endswith("arba anksčiau, jei rezultatas bus aiškus.")


@pytest.mark.parametrize("verb", ["open_voting", "remind_voters"])
def test_founders_for_which_nobody_can_vote_are_named(verb, desk, applicant, coordinator, founders):
    application = factories.submitted(applicant)
    if verb == "remind_voters":
        balloting.open_voting(application, coordinator)
    assert "neturi balsuotojo" not in desk.get(url(application, verb)).content.decode()
    founders[0].representatives.all().delete()
    founders[1].voter.is_active = False
    founders[1].voter.save()
    page = desk.get(url(application, verb)).content.decode()
    assert "Šie steigėjai neturi balsuotojo: Aedilis, BaltLed. " in page


def test_recording_a_vote_shortly_before_the_end_is_warned_of(desk, clock, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    warning = "Nesutikti lieka mažai laiko"
    assert warning not in desk.get(url(application, "record_votes")).content.decode()
    clock.set_to(application.ballot.closes_at - timedelta(days=1))
    assert warning in desk.get(url(application, "record_votes")).content.decode()


def test_staff_without_further_rights_reach_every_list(desk, founders):
    for name in (
        "members_member_changelist",
        "members_user_changelist",
        "news_post_changelist",
        "news_post_add",
        "applications_application_changelist",
        "applications_decisionrule_changelist",
        "applications_decisionrule_add",
        "mail_outgoingmail_changelist",
    ):
        assert desk.get(reverse(f"admin:{name}")).status_code == 200, name


def test_staff_edit_members_posts_and_people(desk, founders):
    post = Post.objects.create(slug="a", title_lt="A", body_lt="a")
    for kind, thing in (("members_member", founders[0]), ("news_post", post), ("members_user", founders[0].voter)):
        assert desk.get(reverse(f"admin:{kind}_change", args=[thing.pk])).status_code == 200
        # A member's history is shown on its change page, so the history URL redirects there.
        assert desk.get(reverse(f"admin:{kind}_history", args=[thing.pk]), follow=True).status_code == 200


def test_the_tally_is_asked_for_live_while_a_vote_is_open(desk, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    live = reverse("admin:applications_application_tally", args=[application.pk])
    assert f'hx-get="{live}"' in desk.get(url(application)).content.decode()
    voting.cast_vote(application, founders[0].voter, "against", "Nesutinku.")
    voting.recuse(application, founders[1].voter, "competitor", "Tie patys gaminiai.")
    part = desk.get(live).content.decode()
    assert "Nesutinku." in part
    assert "Tie patys gaminiai." in part
    assert "<html" not in part
    assert desk.get(reverse("admin:applications_application_tally", args=[0])).status_code == 404


def test_the_timeline_tells_who_did_what_from_where(desk, applicant, coordinator, founders):
    # The test runs in one transaction, so the rows' timestamps are equal. The order comes from when each step held the
    # lock.
    application = factories.rejected(applicant, coordinator, founders)
    balloting.reopen_voting(application, coordinator, 7, "Paaiškėjo naujų aplinkybių.")
    voting.record_votes(application, coordinator, {founders[0]: "for"}, timezone.localdate(), "Posėdis Nr. 7")
    voting.object_to_vote(application, founders[0].voter, "Posėdyje nebuvome.")
    balloting.extend_voting(application, coordinator, 3, "Laukiame dviejų steigėjų.")
    link = VoteLink.make(application.ballot, founders[1], founders[1].voter)
    voting.cast_vote(application, founders[1].voter, "for", link=link)
    entries = desk.get(url(application), {"entries": 50}).context["timeline"].entries
    events = [(entry.what, entry.who, strip_tags(entry.text).strip()) for entry in reversed(entries)]
    by_coordinator = str(coordinator)
    assert [what for what, _who, _text in events[:2]] == ["Pateikta", "Balsavimas pradėtas"]
    assert events[-5:] == [
        (events[-5][0], by_coordinator, "Paaiškėjo naujų aplinkybių."),
        (f"Aedilis: balsas „už“ (raštu arba posėdyje, {timezone.localdate()}, Posėdis Nr. 7)", by_coordinator, ""),
        ("Aedilis nesutiko su įrašytu balsu", str(founders[0].voter), "Posėdyje nebuvome."),
        (events[-2][0], by_coordinator, "Laukiame dviejų steigėjų."),
        ("BaltLed: balsas „už“ (naudojantis laiške gauta nuoroda)", str(founders[1].voter), ""),
    ]
    assert events[-5][0].startswith("Sprendimas svarstomas iš naujo; steigėjai balsuoja iki ")
    assert events[-2][0].startswith("Balsavimas pratęstas iki ")


def test_who_sets_rules_alone_sees_until_when_votes_run_and_not_whose(desk, applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    address = reverse("admin:applications_decisionrule_add")
    assert application.name in desk.get(address).content.decode()
    desk.force_login(factories.person(is_staff=True, desk_areas=["settings"]))
    page = desk.get(address).content.decode()
    assert application.name not in page
    assert f"iki {timezone.localdate(application.ballot.closes_at)}" in page


def test_a_new_rule_is_read_in_plain_words_before_it_holds(desk, founders):
    address = reverse("admin:applications_decisionrule_add")
    typed = {
        "admitting_body": "founders",
        "way": "email",
        "quorum": "2/3",
        "approves_by": "more_than_half",
        "voting_days": 21,
        "objection_hours": 12,
        "reminder_days": "5, 2",
    }
    page = desk.post(address, typed)
    assert "Turi balsuoti bent 4 iš 5 steigėjų." in page.content.decode()
    assert (
        "kai „už“ balsuoja bent 3 iš 5 balso teisę turinčių steigėjų (daugiau kaip pusė visų)" in page.content.decode()
    )
    assert "nuo paskutinio balso dar turi 12 valandų" in page.content.decode()
    before = DecisionRule.objects.count()
    # The values changed after the user read the summary, so the new summary is shown before saving.
    page = desk.post(address, {**typed, "voting_days": 22, "agreed": " ".join(page.context["words"])})
    assert DecisionRule.objects.count() == before
    desk.post(address, {**typed, "voting_days": 22, "agreed": " ".join(page.context["words"])})
    rule = DecisionRule.current()
    assert (rule.quorum, rule.voting_days, rule.reminder_days, rule.comments_shown) == (
        Fraction(2, 3),
        22,
        [5, 2],
        False,
    )
    letters = OutgoingMail.objects.filter(topic="rule")
    assert set(letters.values_list("to", flat=True)) == {founder.voter.email for founder in founders}
    assert "Turi balsuoti bent 4 iš 5 steigėjų." in letters[0].text
    assert set(desk.post(address, {**typed, "quorum": "0", "approves_by": "4/3"}).context["form"].errors) == {
        "quorum",
        "approves_by",
    }


def test_the_rule_of_an_association_is_adopted_and_told_to_founders_and_visitors(desk, founders):
    factories.founder("Šeštasis")
    address = reverse("admin:applications_decisionrule_add")
    typed = {**filled_in(desk.get(address), "voting_days"), "quorum": ">1/2", "approves_by": "two_thirds_of_cast"}
    desk.post(address, filled_in(desk.post(address, typed), "agreed"))
    for text in (OutgoingMail.objects.filter(topic="rule")[0].text, markup(desk.get("/kaip-prisijungti/"))):
        assert "bent 4 iš 6 steigėjų" in text
        assert "bent du trečdaliai dalyvaujančiųjų" in text
    typed = {**filled_in(desk.get(address), "voting_days"), "quorum": "1/2"}
    desk.post(address, filled_in(desk.post(address, typed), "agreed"))
    assert DecisionRule.current().votes_for_quorum(6) == 3


def test_an_untouched_stale_page_keeps_a_quorum_of_more_than_half(desk):
    address = reverse("admin:applications_decisionrule_add")
    opened = filled_in(desk.get(address), "voting_days")
    newer = DecisionRule.objects.create(quorum_is_exclusive=True)
    assert desk.post(address, opened).context["words"] == newer.in_words(5)


def test_a_rule_of_other_shares_can_be_kept_and_is_told_to_who_has_not_seen_it(desk, founders):
    address = reverse("admin:applications_decisionrule_add")
    opened = filled_in(desk.get(address), "voting_days")
    DecisionRule.objects.create(
        quorum_numerator=3, quorum_denominator=5, threshold="share_of_entitled", share_numerator=3, share_denominator=4
    )
    refused = desk.post(address, {**opened, "voting_days": 21})
    for words in ("už balsuoja bent 3/4 visų balso teisę turinčių steigėjų", "3/5 steigėjų"):
        assert f"– „{words}“" in " ".join(refused.context["form"].non_field_errors())
    kept = {**filled_in(desk.get(address), "voting_days"), "voting_days": 21}
    assert (kept["approves_by"], kept["quorum"]) == ("3/4", "3/5")
    desk.post(address, filled_in(desk.post(address, kept), "agreed"))
    rule = DecisionRule.current()
    assert (rule.quorum, rule.threshold, rule.share, rule.voting_days) == (
        Fraction(3, 5),
        "share_of_entitled",
        Fraction(3, 4),
        21,
    )


@pytest.mark.parametrize(
    ("days", "sentence"),
    [
        ("7, x", "Dienas rašykite skaičiais, atskirtais kableliais: ne daugiau kaip penkias, kiekvieną nuo 1 iki 90."),
        ("0, 91", "Dienas rašykite skaičiais, atskirtais kableliais: ne daugiau kaip penkias, kiekvieną nuo 1 iki 90."),
        (
            "6,5,4,3,2,1",
            "Dienas rašykite skaičiais, atskirtais kableliais: ne daugiau kaip penkias, kiekvieną nuo 1 iki 90.",
        ),
        ("30", "Kiekvienas skaičius turi būti mažesnis už balsavimo dienų skaičių."),
        ("2, 10", "Kiekvienas skaičius turi būti mažesnis už balsavimo dienų skaičių."),
    ],
)
def test_reminder_days_that_cannot_be_are_refused_in_one_sentence(desk, founders, days, sentence):
    address = reverse("admin:applications_decisionrule_add")
    typed = filled_in(desk.get(address), "voting_days") | {"voting_days": 10}
    page = desk.post(address, {**typed, "reminder_days": days})
    assert page.context["form"].errors == {"reminder_days": [sentence]}
    page = desk.post(address, {**typed, "reminder_days": "9, 1"})
    assert page.context["form"].errors == {}


def test_the_list_of_rules_says_which_is_in_force(desk):
    with pgtrigger.ignore("applications.DecisionRule:never_edited"):
        DecisionRule.objects.all().delete()
    address = reverse("admin:applications_decisionrule_changelist")

    def in_force() -> str:
        return markup(desk.get(address)).split('id="rule-in-force"')[1].split("</section>")[0]

    assert "<h2>Galiojanti tvarka</h2><ul><li>Turi balsuoti bent 3 iš 5 steigėjų.</li>" in in_force()
    assert "Tai numatytoji tvarka" in in_force()
    DecisionRule.objects.create(quorum_numerator=2, quorum_denominator=3, threshold="unanimity")
    assert "Turi balsuoti bent 4 iš 5 steigėjų." in in_force()
    assert "Tai numatytoji tvarka" not in in_force()
    row = "Kvorumas: du trečdaliai steigėjų; už balsuoja visi balso teisę turintys steigėjai"
    assert row not in markup(desk.get(address))
    DecisionRule.objects.create()
    assert row in markup(desk.get(address)).partition('<details class="fold">')[2]


def test_a_former_member_takes_up_its_record_again(desk, applicant, coordinator, founders):
    """Its former representatives and its founder's vote are not restored, because nobody decided on those."""
    former = factories.founder("Baltijos zona")
    Member.objects.filter(pk=former.pk).update(company_code=factories.company_code(900), status=Member.Status.FORMER)
    former.refresh_from_db()
    Representative.objects.create(member=former, user=factories.person(), role=Representative.Role.OWNER)
    application = factories.approved(
        applicant, coordinator, founders, name="Baltijos zona", company_code=former.company_code
    )
    page = desk.get(url(application, "admit")).content.decode()
    assert f"nario numeris – {former.number};" in page
    assert former.get_absolute_url() in page
    assert "adresas mokėjimo pranešimams ištrinamas" in page
    desk.post(url(application, "admit"))
    assert list(former.steps.values_list("kind", "joined_on")) == [("readmit", former.joined_on)]
    former.refresh_from_db()
    assert (former.status, former.joined_on, former.is_founder) == ("active", timezone.localdate(), False)
    assert list(former.applications.all()) == [application]
    assert [role.user for role in former.representatives.all()] == [applicant]
    assert Member.objects.filter(company_code=former.company_code).count() == 1


def test_the_desk_says_so_when_nothing_waits(desk, applicant):
    Member.objects.all().delete()  # Founders without a main representative would be listed as pending work.
    words = "Šiuo metu nieko skubaus nėra"
    assert words in desk.get("/admin/").content.decode()
    factories.submitted(applicant, name="Alfa")
    page = desk.get("/admin/").content.decode()
    assert words not in page
    assert "Peržiūrėti prašymą: Alfa" in page


@pytest.mark.parametrize("path", ["mail/outgoingmail/?status__exact=%00", "members/member/?q=%00"])
def test_an_address_with_a_nul_is_read_without_it(desk, path):
    assert desk.get(f"/admin/{path}").status_code == 200
