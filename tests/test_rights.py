"""Tests that a request changes nothing if its permission is revoked while it waits for a lock."""

from collections.abc import Callable
from typing import Any

import pytest
from django.db import models, transaction
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from applications.models import Application, ApplicationAccessRequest, Colleague, ColleagueRole, Vote
from applications.vote_links import VoteLink
from cluster_portal.base.database import lock_table
from members.models import Member, MemberInvitation, Representative, Tag, User
from members.people.invitations import make_invitation_token
from news.models import Proposal
from tests.support import factories
from tests.support.applications import questions
from tests.support.clients import browser_of
from tests.support.forms import filled_in
from tests.support.members.access import previewed_step
from tests.support.news.proposals.factories import proposal
from tests.support.processes import after

pytestmark = pytest.mark.django_db(transaction=True)


def locked(record: models.Model) -> Callable[[], Any]:
    return lambda: list(type(record)._base_manager.select_for_update().filter(pk=record.pk))


def close(person: User) -> Callable[[], Any]:
    return lambda: User.objects.filter(pk=person.pk).update(is_active=False)


def let_go(person: User) -> Callable[[], Any]:
    """Return a function that takes away the user's staff status."""
    return lambda: User.objects.filter(pk=person.pk).update(is_staff=False)


def form_of(client: Client, address: str) -> dict[str, Any]:
    """Return the initial values of the page's form."""
    page = client.get(address).context
    form = page["adminform"].form if "adminform" in page else page["form"]
    return {name: value for name in form.fields if name != "logo" and (value := form[name].value())}


class Story:
    """A scenario in which a POST to `address` waits for `lock` while `revoke` takes the permission away."""

    lock: Callable[[], Any]
    revoke: Callable[[], Any]
    address: str
    data: dict[str, Any]
    client: Client

    def __init__(self) -> None:
        self.founders = factories.founders()
        self.coordinator = factories.person("coordinator@example.org", is_staff=True)
        self.member = factories.member("Alfa", summary_lt="Sena santrauka.")


class Editing(Story):
    def __init__(self) -> None:
        super().__init__()
        owner = factories.person()
        role = Representative.objects.create(member=self.member, user=owner, role=Representative.Role.OWNER)
        self.client = browser_of(owner)
        self.address = reverse("edit-organisation", args=[self.member.slug])
        self.data = {**form_of(self.client, self.address), "summary_lt": "Nauja santrauka."}
        self.lock = lambda: lock_table(Member)
        self.revoke = role.delete


class EditingByAClosedAccount(Editing):
    def __init__(self) -> None:
        super().__init__()
        self.revoke = close(User.objects.get(representations__member=self.member))


class Inviting(Story):
    """An owner sends an invitation while their role is taken away."""

    def __init__(self) -> None:
        super().__init__()
        owner = factories.person()
        role = Representative.objects.create(member=self.member, user=owner, role=Representative.Role.OWNER)
        self.client = browser_of(owner)
        self.address = reverse("organisation-people", args=[self.member.slug])
        self.data = {"email": "nauja@example.org", "role": "editor"}
        self.lock = lambda: lock_table(Representative)
        self.revoke = role.delete


class Accepting(Inviting):
    """An invitation is accepted while the owner who sent it loses their role."""

    def __init__(self) -> None:
        super().__init__()
        self.client.post(self.address, self.data)
        self.client = browser_of(factories.person("nauja@example.org", first_name="Nauja", last_name="Atstovė"))
        self.address = reverse("invitation", args=[make_invitation_token(MemberInvitation.objects.get())])
        self.data = {}


class Removing(Inviting):
    """Two main representatives remove each other at the same time."""

    def __init__(self) -> None:
        super().__init__()
        other = factories.person("nauja@example.org")
        Representative.objects.create(member=self.member, user=other, role=Representative.Role.OWNER)
        self.address = reverse("organisation-person-remove", args=[self.member.slug, other.pk])


class Voting(Story):
    def __init__(self) -> None:
        super().__init__()
        self.application = factories.voting(factories.person(), self.coordinator)
        self.voter = self.founders[0].voter
        self.client = browser_of(self.voter)
        self.address = reverse("ballots:detail", args=[self.application.pk])
        self.data = {"choice": "for", "person": self.voter.pk}
        self.lock = locked(self.application)
        self.revoke = close(self.voter)


class VotingAfterRemoval(Voting):
    def __init__(self) -> None:
        super().__init__()
        self.revoke = self.founders[0].representatives.get().delete


class VotingForASuspendedFounder(Voting):
    def __init__(self) -> None:
        super().__init__()
        self.revoke = lambda: Member.objects.filter(pk=self.founders[0].pk).update(status=Member.Status.SUSPENDED)


class VotingByLink(Voting):
    def __init__(self) -> None:
        super().__init__()
        self.client = Client()
        self.address = VoteLink.make(self.application.ballot, self.founders[0], self.voter).path


class VotingOnAQuestion(Story):
    """A main representative votes while their role is taken away."""

    def __init__(self) -> None:
        super().__init__()
        self.owner = factories.person()
        role = Representative.objects.create(member=self.member, user=self.owner, role=Representative.Role.OWNER)
        self.question = questions.opened(self.coordinator)
        self.client = browser_of(self.owner)
        self.address = reverse("ballots:question-vote", args=[self.question.pk, self.member.pk])
        self.data = {"choice": "for"}
        self.lock = locked(self.question)
        self.revoke = role.delete


class VotingOnAQuestionByLink(VotingOnAQuestion):
    def __init__(self) -> None:
        super().__init__()
        self.client = Client()
        self.address = VoteLink.make(self.question.ballot, self.member, self.owner).path
        self.revoke = close(self.owner)


class FillingIn(Story):
    def __init__(self) -> None:
        super().__init__()
        applicant = factories.person()
        draft = factories.application(applicant)
        self.client = browser_of(applicant)
        self.address = reverse("applications:section", args=[draft.pk, "organisation"])
        self.data = {**form_of(self.client, self.address), "name": "Kitas vardas"}
        self.lock = locked(draft)
        self.revoke = close(applicant)


class HandingIn(FillingIn):
    def __init__(self) -> None:
        super().__init__()
        draft = Application.objects.get()
        self.address = reverse("applications:review", args=[draft.pk])
        self.data = {"consent": "on"}


class FillingInTogether(FillingIn):
    """A colleague edits the draft while the applicant removes them."""

    def __init__(self) -> None:
        super().__init__()
        draft = Application.objects.get()
        colleague = factories.person()
        ApplicationAccessRequest(
            organisation=draft, person=colleague, answered_by=draft.applicant, role=ColleagueRole.EDITOR
        ).take_in(colleague)
        self.client = browser_of(colleague)
        self.revoke = lambda: Colleague.objects.update(revoked_at=timezone.now())


class AtTheDesk(Story):
    """The coordinator takes a step at the desk while losing the permission for it."""

    def __init__(self) -> None:
        super().__init__()
        application = factories.submitted(factories.person())
        self.client = browser_of(self.coordinator)
        self.address = f"/admin/applications/application/{application.pk}/open_voting/"
        self.data = {}
        self.lock = locked(application)
        self.revoke = let_go(self.coordinator)


class AfterLosingTheArea(AtTheDesk):
    """The user stays on the desk's staff but loses the area that the step belongs to."""

    def __init__(self) -> None:
        super().__init__()
        self.revoke = lambda: User.objects.filter(pk=self.coordinator.pk).update(desk_areas=["news"])


class LettingAColleagueIn(AtTheDesk):
    """A user adds a colleague to the desk while being given a last day, which ends their right to do so."""

    def __init__(self) -> None:
        super().__init__()
        self.address = "/admin/colleagues/"
        self.lock = lambda: lock_table(Representative)
        self.data = {"email": "asmuo@example.org", "areas": ["news"]}
        self.revoke = lambda: User.objects.filter(pk=self.coordinator.pk).update(desk_until=timezone.localdate())


class Correcting(AtTheDesk):
    def __init__(self) -> None:
        super().__init__()
        self.address = reverse("admin:members_member_change", args=[self.member.pk])
        self.data = {**form_of(self.client, self.address), "summary_lt": "Nauja santrauka."}
        self.lock = lambda: lock_table(Member)


class Suspending(AtTheDesk):
    def __init__(self) -> None:
        super().__init__()
        self.address = f"/admin/members/member/{self.member.pk}/step/suspend/"
        self.data = {"reason": "Paprašė."}
        self.lock = lambda: lock_table(Member)


class MakingAFounder(Suspending):
    def __init__(self) -> None:
        super().__init__()
        self.address = f"/admin/members/member/{self.member.pk}/step/found/"


class MakingAVoter(AtTheDesk):
    def __init__(self) -> None:
        super().__init__()
        self.address, self.data = previewed_step(
            self.client, self.founders[0], "add_person", email="nauja@example.org", roles=["voter"]
        )
        self.lock = lambda: lock_table(Representative)


class Erasing(AtTheDesk):
    def __init__(self) -> None:
        super().__init__()
        person = factories.person("asmuo@example.org")
        self.address = f"/admin/members/user/{person.pk}/anonymise/"
        self.lock = locked(person)


class Merging(AtTheDesk):
    def __init__(self) -> None:
        super().__init__()
        tags = [Tag.objects.create(name_lt=name).pk for name in ("lazeriai", "lazerinis pjovimas")]
        self.address = "/admin/members/tag/"
        self.lock = lambda: lock_table(Member)
        self.data = {"action": "merge", "_selected_action": tags, "kept": tags[0], "asked": "1"}


class Proposing(Story):
    """A person proposes a post while their role is taken away."""

    def __init__(self) -> None:
        super().__init__()
        self.author = factories.person(first_name="Ona", last_name="Onaitė")
        role = Representative.objects.create(member=self.member, user=self.author, role=Representative.Role.EDITOR)
        self.client = browser_of(self.author)
        self.address = reverse("proposals:new")
        self.data = {"kind": "news", "title": "Naujos staklės", "body": "Pjauname plieną."}
        self.lock = lambda: lock_table(Member)
        self.revoke = role.delete


class JoiningTheContacts(Proposing):
    """A person agrees to be listed in the contacts while their account is closed."""

    def __init__(self) -> None:
        super().__init__()
        self.address = reverse("contacts-question")
        self.data = {"answer": "yes"}
        self.lock = locked(self.author)
        self.revoke = close(self.author)


class PublishingAProposal(Proposing):
    """The coordinator decides on a proposal while losing the area of news."""

    page = "/admin/news/post/proposal/{}/"
    typed: dict[str, str] = {}

    def __init__(self) -> None:
        super().__init__()
        self.client = browser_of(self.coordinator)
        self.address = self.page.format(proposal(self.member, self.author).pk)
        self.data = {**filled_in(self.client.get(self.address), "seen"), **self.typed}
        self.revoke = lambda: User.objects.filter(pk=self.coordinator.pk).update(desk_areas=["members"])


class ReturningAProposal(PublishingAProposal):
    page = "/admin/news/post/proposal/{}/return/"
    typed = {"note": "Trūksta kainos."}


class EditingAProposalFirst(PublishingAProposal):
    page = "/admin/news/post/add/?kind=news&proposal={}"


def state() -> list[Any]:
    """Return a snapshot of all data that the scenarios' requests would change."""
    return [
        list(Member.objects.order_by("pk").values_list("summary_lt", "is_founder")),
        list(Member.objects.filter(is_founder=False).values_list("status")),
        list(Application.objects.order_by("pk").values_list("name", "status")),
        Vote.objects.count(),
        Tag.objects.count(),
        Representative.objects.filter(role="voter", votes_from__year__gt=2000).count(),
        User.objects.filter(email="asmuo@example.org").count(),
        MemberInvitation.objects.count(),
        list(Representative.objects.filter(user__email="nauja@example.org").values_list("role")),
        list(Proposal.objects.values_list("note")),
        User.objects.filter(in_contacts=True).count(),
    ]


STORIES = [
    Inviting,
    Accepting,
    Removing,
    FillingInTogether,
    Editing,
    EditingByAClosedAccount,
    Voting,
    VotingAfterRemoval,
    VotingForASuspendedFounder,
    VotingByLink,
    VotingOnAQuestion,
    VotingOnAQuestionByLink,
    FillingIn,
    HandingIn,
    AtTheDesk,
    AfterLosingTheArea,
    LettingAColleagueIn,
    Correcting,
    Suspending,
    MakingAFounder,
    MakingAVoter,
    Erasing,
    Merging,
    Proposing,
    JoiningTheContacts,
    PublishingAProposal,
    ReturningAProposal,
    EditingAProposalFirst,
]


@pytest.mark.parametrize("story", STORIES)
def test_what_waited_while_the_right_was_taken_away_changes_nothing(story):
    one = story()
    before = state()
    answer = after(one.lock, lambda: one.client.post(one.address, one.data), one.revoke)
    assert answer.status_code in (403, 404, 410, 422)
    assert state() == before


@pytest.mark.parametrize("story", STORIES)
def test_the_same_request_is_done_where_the_right_stays(story):
    """This is the control: the test above would prove nothing if the requests failed anyway."""
    one = story()
    before = state()
    assert one.client.post(one.address, one.data).status_code == 302
    assert state() != before


@pytest.mark.parametrize("how", ["the account is closed", "the role is taken away", "the founder is suspended"])
def test_a_right_is_taken_away_only_after_what_was_done_by_it(how):
    """A permission cannot be revoked between its last check and the commit of the action."""
    one = Voting()
    founder = one.founders[0]
    done = []
    desk = browser_of(factories.person(is_staff=True, is_superuser=True))
    address, data = {
        "the account is closed": (f"/admin/members/user/{one.voter.pk}/close/", {}),
        "the role is taken away": previewed_step(desk, founder, "person_left", one.voter),
        "the founder is suspended": (f"/admin/members/member/{founder.pk}/step/suspend/", {"reason": "Paprašė."}),
    }[how]

    def take_away() -> None:
        assert desk.post(address, data).status_code == 302
        done.append("taken away")

    def vote() -> None:
        with transaction.atomic():
            assert one.client.post(one.address, one.data).status_code == 302

    after(vote, take_away, lambda: done.append("voted"))
    assert done == ["voted", "taken away"]
    assert Vote.objects.count() == 1
