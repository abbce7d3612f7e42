"""Tests that the compatibility wrappers for names from version 1.0.0 behave as they did in that version."""

from datetime import timedelta

import pytest
from django.db import connection
from django.utils import timezone, translation

from applications.models import Application, DecisionRule
from applications.workflow import joining, voting
from cluster_portal.country.lt.search import text_array_expression
from cluster_portal.identity.current import identity
from cluster_portal.identity.models import Identity
from members.import_export.desk import dry_run_and_store_outcome
from members.models import Area, Departure, Member, RecordChange, Transfer, Upload, User, YearlyConfirmation
from members.tasks import UPLOADS_KEPT, take_up_uploads
from news.models import Post
from tests.support import factories

pytestmark = pytest.mark.django_db


def test_with_founders_gives_the_open_applications_that_have_a_ballot(coordinator, founders):
    factories.submitted(factories.person())
    withdrawn = factories.voting(factories.person(), coordinator)
    joining.withdraw(withdrawn, withdrawn.applicant)
    under_way = factories.voting(factories.person(), coordinator)
    approved = factories.approved(factories.person(), coordinator, founders)
    assert set(Application.objects.with_founders()) == {under_way, approved}


def test_an_application_waits_for_a_founder_until_it_votes_itself_or_recuses_itself(applicant, coordinator, founders):
    application = factories.voting(applicant, coordinator)
    voted, recused, recorded, *silent = founders
    voting.cast_vote(application, voted.voter, "against")
    voting.recuse(application, recused.voter, "competitor")
    factories.scanned_vote(application, coordinator, recorded)

    awaited = [founder for founder in founders if Application.objects.awaiting_vote_of(founder)]
    assert awaited == [recorded, *silent]
    assert not Application.objects.with_vote_of(recorded)
    columns = ("my_choice", "my_manner", "my_recusal", "has_minutes")
    assert Application.objects.with_vote_of(voted).values_list(*columns).get() == ("against", "page", None, False)
    of_recused = Application.objects.with_vote_of(recused).values_list(*columns).get()
    assert of_recused == (None, None, "competitor", False)


def test_with_vote_of_includes_a_vote_that_the_founder_missed(applicant, coordinator, founders):
    application = factories.in_status("admitted", applicant, coordinator, founders)
    missed = Application.objects.with_vote_of(founders[-1]).values_list("pk", "my_choice", "has_minutes")
    assert missed.get() == (application.pk, None, True)
    assert not Application.objects.awaiting_vote_of(founders[-1])


def test_matching_finds_members_with_all_the_words_and_ranks_names_first():
    by_description = factories.member("Alfa", description_lt="Gaminame metalo detales.")
    by_name = factories.member("Metalo detalės")
    factories.member("Metalo laužas")
    assert list(Member.objects.matching(words=text_array_expression(["metalo", "detalės"]))) == [
        by_name,
        by_description,
    ]


def test_matching_finds_posts():
    fair = factories.event("paroda", title_lt="Paroda Hanoveryje")
    factories.event("mokymai")
    assert list(Post.objects.matching(text_array_expression(["parodoje"]))) == [fair]


def test_the_constants_have_their_values():
    assert Application.STATUS.INFORMATION_REQUESTED == "information_requested"
    assert DecisionRule.Threshold.values[:4] == ["simple_majority", "two_thirds", "unanimity", "share_of_entitled"]
    assert YearlyConfirmation.PATIENCE.days == 14


def test_names_in_use_refuses_the_names_of_other_areas_and_locks_the_table():
    area = Area.objects.earliest("pk")
    names = {"name_lt": area.name_lt.upper(), "name_en": "Something new"}
    with translation.override("en"):
        assert Area.names_in_use(names) == {"name_lt": "Another interest has this name."}
    assert Area.names_in_use(names, but=area.pk) == {}
    with connection.cursor() as cursor:
        cursor.execute("SELECT mode FROM pg_locks WHERE pid = pg_backend_pid() AND relation = 'members_area'::regclass")
        assert ("ShareRowExclusiveLock",) in cursor.fetchall()


@pytest.mark.parametrize(
    ("model", "fields"), [(RecordChange, {}), (Departure, {"day": "2027-01-04", "reason": "Išeiname"})]
)
def test_take_back_withdraws_a_request_and_saves_it(model, fields, applicant):
    request = model.objects.create(member=factories.member(), asked_by=applicant, **fields)
    request.take_back(by=applicant)
    assert model.objects.values_list("outcome", "decided_by").get() == ("taken-back", applicant.pk)


def test_announced_by_gives_the_members_waiting_departure(applicant):
    member = factories.member()
    departure = Departure.objects.create(member=member, asked_by=applicant, day="2027-01-04", reason="Išeiname")
    assert Departure.announced_by(member) == departure
    assert Departure.announced_by(factories.member()) is None
    departure.withdraw(applicant)
    assert Departure.announced_by(member) is None


def test_the_row_version_changes_when_the_identity_does():
    before = identity().row_version
    assert identity().row_version == before
    Identity.objects.update(name_en="Another cluster")
    assert identity().row_version not in (before, "")
    assert Identity.unnamed().row_version == ""


def test_an_upload_is_at_work_while_it_waits_for_a_worker():
    assert [state for state in Upload.State.values if Upload(state=state).is_at_work] == ["checking", "importing"]


def _upload(person: User, state: str) -> Upload:
    """Store a file with one new member. One that is to be imported has been checked before."""
    upload = Upload(person=person, name="nariai.csv", titles=["name"], columns=["name"], rows=[[2, ["Alfa"]]])
    if state == Upload.State.IMPORTING:
        with translation.override(person.language):
            dry_run_and_store_outcome(upload)
    upload.state = state
    upload.save()
    return upload


@pytest.mark.parametrize(
    ("state", "taken_up", "new_state", "members"),
    [("matching", 0, "matching", []), ("checking", 1, "checked", []), ("importing", 1, "imported", ["Alfa"])],
)
def test_take_up_uploads_checks_or_imports_what_waits(coordinator, state, taken_up, new_state, members):
    _upload(coordinator, state)
    assert take_up_uploads() == taken_up
    assert Upload.objects.get().state == new_state
    assert [member.name for member in Member.objects.all()] == members


def test_take_up_uploads_imports_nothing_for_somebody_who_has_lost_the_right(coordinator):
    _upload(coordinator, "importing")
    User.objects.update(is_staff=False)
    take_up_uploads()
    assert (Upload.objects.count(), Member.objects.count(), Transfer.objects.count()) == (0, 0, 0)


def test_take_up_uploads_deletes_old_files_unread(coordinator):
    _upload(coordinator, "importing")
    Upload.objects.update(changed_at=timezone.now() - UPLOADS_KEPT - timedelta(minutes=1))
    assert take_up_uploads() == 0
    assert not Upload.objects.exists()
