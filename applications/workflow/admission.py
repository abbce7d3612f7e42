"""The verb that makes an approved applicant a member."""

from collections.abc import Mapping

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import AlreadyKnown
from applications.minutes import issue_admission
from applications.models import Application, Colleague, Status
from applications.workflow.transitions import Actor, HistoryLine, required_text, set_status, verb
from cluster_portal.base.database import lock_table
from cluster_portal.base.numbering import number_after_the_last
from cluster_portal.mail.words import Words
from members.models import Member, Representative, User
from news.announcement import announce


@verb(
    Actor.COORDINATOR,
    sources=(Status.APPROVED, Status.LAPSED),
    targets=(Status.ADMITTED,),
    history_line=HistoryLine(gettext_lazy("Admitted to the cluster"), text="outside_decision"),
    # The founders approved, or none was left to vote and a decision outside the portal may stand in for theirs.
    holds=lambda application: application.status == Status.APPROVED or application.ballot.tally().all_recused,
)
def admit(
    application: Application, by: User, words: Mapping[str, Words] | None = None, outside_decision: str = ""
) -> Application:
    """The member, its owner and editors, the announcement and the emails, all or nothing.

    From a lapse, and only then, `outside_decision` names the decision that admits. `words` by language are the
    announcement's.
    """
    lock_table(Member)  # numbers and addresses are each given once
    refuse_duplicate(application)
    if application.status == Status.LAPSED:  # all founders had recused themselves: see `holds`
        outside_decision = required_text(outside_decision, _("Name the decision that admits the organisation."))
    else:
        outside_decision = ""
    member = member_to_be(application)
    member.save()
    member.areas.set(application.areas.all())
    member.representatives.all().delete()  # those of an earlier membership
    Representative.objects.create(member=member, user=application.applicant, role=Representative.Role.OWNER)
    for editor in User.objects.filter(pk__in=Colleague.objects.editors_of(application).values("accepted_by")):
        Representative.objects.create(member=member, user=editor, role=Representative.Role.EDITOR)
    set_status(application, Status.ADMITTED, member=member, outside_decision=outside_decision)
    issue_admission(application)
    emails.member_admitted(application, member, announce(member), words)
    return application


def member_to_be(application: Application) -> Member:
    """The member with the application's data, not saved: the record of an earlier membership, or a new one. Who was a
    founder is none by this: the founders have decided on a member.
    """
    former = Member.objects.filter(status=Member.Status.FORMER).exclude(company_code="")
    member = former.filter(company_code=application.company_code).first()
    if member is None:
        member = Member(slug=Member.free_slug(application.name), number=number_after_the_last(Member))
    for name in Application.COPIED:
        value = getattr(application, name)
        if value or not name.endswith(("_lt", "_en")):  # a text of before stays where the application has none
            setattr(member, name, value)
    member.joined_on = member.confirmed_on = timezone.localdate()
    member.is_example = application.is_example
    member.is_founder = False
    member.status = Member.Status.ACTIVE
    return member


def refuse_duplicate(application: Application) -> None:
    """Raises AlreadyKnown where the organisation is a member, or its applicant has another open application for it."""
    if words := already_member(application):
        raise AlreadyKnown(words)
    if Application.objects.open().of_same_organisation(application).filter(applicant=application.applicant_id).exists():
        raise AlreadyKnown(_("This organisation already has an open application."))


def already_member(application: Application) -> str:
    """That the organisation is a member, by its company or its VAT code; empty where it is none."""
    members = Member.objects.exclude(status=Member.Status.FORMER)
    if application.company_code and members.filter(company_code=application.company_code).exists():
        return _("An organisation with this company code is already a member of the cluster.")
    if application.vat_code and members.filter(vat_code=application.vat_code).exists():
        return _("An organisation with this VAT code is already a member of the cluster.")
    return ""
