"""Who may do what with applications. Deny by default: a view names one of these."""

from django.contrib.auth.models import AnonymousUser

from applications.models import Application, Ballot, Colleague, Scan, Status
from applications.workflow import joining
from cluster_portal.desk.permissions import DeskArea, works_on
from members.models import User
from members.permissions import founder_of


def may_edit(user: User | AnonymousUser, application: Application) -> bool:
    """The applicant and the colleagues who fill it in, while the application is a draft or was asked to be
    clarified.
    """
    return application.is_editable and (
        is_applicant(user, application)
        or Colleague.objects.editors_of(application).filter(accepted_by=user.pk).exists()
    )


def is_applicant(user: User | AnonymousUser, application: Application) -> bool:
    """Who declares to represent the organisation, and answers for it: only the applicant submits, answers and
    withdraws.
    """
    return application.applicant_id == user.pk


def may_withdraw(user: User | AnonymousUser, application: Application) -> bool:
    return is_applicant(user, application) and joining.withdraw.is_legal(application)


def may_see_status(user: User | AnonymousUser, application: Application) -> bool:
    """The status page in the applicant's words is the applicant's own, and the colleagues'."""
    return is_applicant(user, application) or Colleague.objects.of(user).filter(organisation=application).exists()


def may_see_attachments(user: User | AnonymousUser, application: Application) -> bool:
    """The applicant and colleagues, the coordinator, and the founders entitled to vote on it unless it was
    withdrawn.
    """
    return (
        may_see_status(user, application)
        or (may_decide(user) and application.submitted_at is not None)
        or (may_see_ballot(user, application) and application.status != Status.WITHDRAWN)
    )


def is_entitled(user: User | AnonymousUser, ballot: Ballot) -> bool:
    """A voter of a founder that is entitled to vote."""
    founder = founder_of(user)
    return founder is not None and ballot.entitled.filter(pk=founder.pk).exists()


def may_see_ballot(user: User | AnonymousUser, application: Application) -> bool:
    """Such a voter, from the opening of the ballot on; of a withdrawn application once there are minutes."""
    return (
        hasattr(application, "ballot")
        and is_entitled(user, application.ballot)
        and (application.status != Status.WITHDRAWN or application.minutes.exists())
    )


def may_see_minutes(user: User | AnonymousUser, application: Application) -> bool:
    """The coordinator, and such voters, whatever became of the application since."""
    return may_decide(user) or is_entitled(user, application.ballot)


def may_see_scan(user: User | AnonymousUser, scan: Scan) -> bool:
    """The coordinator, and the founders that may see one another's votes: those with a vote, and all once the ballot
    has closed.
    """
    ballot = scan.ballot
    return may_decide(user) or (
        is_entitled(user, ballot)
        and (ballot.closed_at is not None or ballot.votes.filter(founder=founder_of(user)).exists())
    )


def may_decide(user: User | AnonymousUser) -> bool:
    """Those of the coordinator's staff who work on applications."""
    return works_on(user, DeskArea.APPLICATIONS)
