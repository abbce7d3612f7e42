"""People who act for an applicant, and also vote for a founder or work on applications at the desk.

Such a voter keeps the founder's vote, because only the statutes can take it away. The other votes and the result are
hidden from them, unless they work on applications, because the desk shows its staff everything.
"""

from django.contrib.auth.models import AnonymousUser
from django.db.models import F, Q, QuerySet
from django.utils.translation import gettext as _

from applications.models import Application, Colleague
from cluster_portal.desk.permissions import DeskArea, staff_with_access, works_on
from members.models import Member, Representative, User


def _colleagues_since_submission() -> QuerySet[Colleague]:
    """Include those who have left since, because a colleague could otherwise leave in order to read the votes."""
    has_stayed = Q(revoked_at=None) | Q(revoked_at__gt=F("organisation__submitted_at"))
    return Colleague.objects.filter(has_stayed, accepted_by__isnull=False)


def _people_of(application: Application) -> QuerySet[User]:
    colleagues = _colleagues_since_submission().filter(organisation=application)
    return User.objects.filter(Q(pk=application.applicant_id) | Q(pk__in=colleagues.values("accepted_by")))


def people_barred_from_result(application: Application) -> QuerySet[User]:
    return _people_of(application).exclude(pk__in=staff_with_access(DeskArea.APPLICATIONS).values("pk"))


def applications_with_hidden_result(user: User | AnonymousUser) -> QuerySet[Application]:
    if not user.is_authenticated or works_on(user, DeskArea.APPLICATIONS):
        return Application.objects.none()
    as_colleague = _colleagues_since_submission().filter(accepted_by=user)
    return Application.objects.filter(Q(applicant=user) | Q(pk__in=as_colleague.values("organisation")))


def is_result_hidden(user: User | AnonymousUser, application: Application) -> bool:
    return applications_with_hidden_result(user).contains(application)


def describe_double_roles(application: Application) -> list[str]:
    """Return the sentences that tell the desk and the voters who has a double role."""
    people = _people_of(application)
    roles = Representative.objects.filter(
        user__in=people, role=Representative.Role.VOTER, member__in=Member.objects.founders()
    )
    sentences = []
    for role in roles.select_related("user", "member").order_by("pk"):
        sentence = _("%(person)s acts for the applicant, and also votes on behalf of the founder “%(founder)s”.")
        sentences.append(sentence % {"person": role.user, "founder": role.member})
    for person in staff_with_access(DeskArea.APPLICATIONS).filter(pk__in=people):
        sentence = _("%(person)s acts for the applicant, and also handles applications, and so sees all votes.")
        sentences.append(sentence % {"person": person})
    return sentences
