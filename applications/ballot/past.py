"""What voters are told of an applicant's earlier memberships and rejections. It has no reasons and no debts."""

from django.utils import timezone
from django.utils.formats import date_format
from django.utils.translation import gettext as _

from applications.models import Application, Status
from applications.models.application import same_code_filter
from members.models import Member, MembershipStep


def describe_past(application: Application) -> list[str]:
    """Match by code alone, because a similar name could blame the wrong organisation."""
    # The page of an application that has ended would otherwise show later events as its past.
    if not application.is_open:
        return []
    lines: list[str] = []
    for member in Member.objects.filter(same_code_filter(application)):
        endings = _endings_in_force(member)
        lines += map(_describe_ending, endings)
        if not endings and member.status == Member.Status.FORMER:
            lines.append(_("This organisation was a member before"))
    rejected = Application.objects.of_same_organisation(application).filter(status=Status.REJECTED)
    for earlier in rejected.exclude(applicant_told_at=None).order_by("decided_at"):
        day = date_format(timezone.localdate(earlier.decided_at))
        lines.append(_("Its earlier application was rejected on %(day)s") % {"day": day})
    return lines


def _endings_in_force(member: Member) -> list[MembershipStep]:
    """Leave out an ending and a readmission of one day, which undo each other."""
    kinds = (MembershipStep.Kind.END, MembershipStep.Kind.READMIT)
    steps: list[MembershipStep] = []
    for step in member.steps.filter(kind__in=kinds).order_by("day", "pk"):
        if steps and steps[-1].day == step.day:
            steps.pop()
        else:
            steps.append(step)
    return [step for step in steps if step.kind == MembershipStep.Kind.END]


def _describe_ending(step: MembershipStep) -> str:
    sentence = _("This organisation was a member until %(day)s")
    if step.ending == MembershipStep.Ending.EXCLUDED:
        sentence = _("This organisation was a member, and was expelled on %(day)s")
    return sentence % {"day": date_format(step.day)}
