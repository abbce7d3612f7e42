"""The warnings on an application's overview and before its admission, such as of similar records."""

from dataclasses import dataclass

from django.db.models import Q, Value
from django.utils import timezone
from django.utils.translation import gettext as _

from applications.models import (
    Application,
)
from applications.terms import Phase, Progress, describe_stages
from applications.workflow import closing
from applications.workflow.admission import build_unsaved_member
from cluster_portal.base.dates import short_date
from cluster_portal.base.money import euros
from cluster_portal.country.lt.codes import company_code_is_valid, vat_code_is_valid
from cluster_portal.country.lt.search import normalised_text_expression
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import OutgoingMail
from members.desk.duplicates import find_possible_duplicates
from members.fees.account import load_member_account
from members.fees.statements.questions import open_question_warnings
from members.models import Member


@dataclass(frozen=True)
class PossibleDuplicate:
    """A member or another application that may be the same organisation.

    `words` lists the similarities. `duplicate` is the application of the pair that may be closed as a duplicate, if
    any.
    """

    record: Member | Application
    words: list[str]
    duplicate: Application | None = None

    @property
    def reason(self) -> str:
        """Return why the similar application was rejected or closed, or an empty string."""
        if isinstance(self.record, Member):
            return ""
        return self.record.rejection_reason or self.record.closing_words or self.record.get_closing_reason_display()


def find_similar_records(ours: Application) -> list[PossibleDuplicate]:
    """Return the members and other submitted applications that may be the same organisation as `ours`.

    Other applications of the same applicant are always included and come first. Each `PossibleDuplicate` has the record
    and a list of its similarities.
    """
    members = Member.objects.exclude(applications=ours.pk)
    had_this_name = Member.objects.alias(former=normalised_text_expression("former_names")).filter(
        former__contains=normalised_text_expression(Value(ours.name))
    )
    found = []
    for member, similarities in find_possible_duplicates(members, ours, besides=Q(pk__in=had_this_name.values("pk"))):
        found.append(PossibleDuplicate(member, similarities or [_("it had a similar name before")]))

    applications = Application.objects.filter(submitted_at__isnull=False).exclude(pk=ours.pk)
    applications = applications.select_related("applicant", "ballot")
    of_same_applicant = []
    for other, similarities in find_possible_duplicates(applications, ours, besides=Q(applicant=ours.applicant_id)):
        duplicate = _closable_duplicate(ours, other)
        if other.applicant_id == ours.applicant_id:
            of_same_applicant.append(PossibleDuplicate(other, [*similarities, _("the same applicant")], duplicate))
        else:
            found.append(PossibleDuplicate(other, list(similarities), duplicate))
    return of_same_applicant + found


def _closable_duplicate(ours: Application, other: Application) -> Application | None:
    """Return which of two duplicate applications the coordinator can close, preferring `other`.

    They are duplicates if both are open and share a company code or VAT code. The founders decide on only one. Return
    None if they are not duplicates or neither can be closed.
    """
    same_company_code = other.company_code and other.company_code == ours.company_code
    same_vat_code = other.vat_code and other.vat_code == ours.vat_code
    if not (same_company_code or same_vat_code):
        return None
    if not (other.is_open and ours.is_open):
        return None
    for candidate in (other, ours):
        if closing.close.refusal(candidate) is None:
            return candidate
    return None


def describe_check_digits(application: Application) -> dict[str, str]:
    """Return {field name: warning} for a company code or VAT code whose check digit is wrong."""
    found = {}
    for name, is_valid in (("company_code", company_code_is_valid), ("vat_code", vat_code_is_valid)):
        code = getattr(application, name)
        if not code or is_valid(code):
            continue
        if getattr(application, f"{name}_confirmed"):
            found[name] = _("The check digit is wrong; the applicant confirmed the code anyway.")
        else:
            found[name] = _("The check digit is wrong.")
    return found


def describe_answers(application: Application) -> list[str]:
    """Say what an approved applicant has done, and when it last wrote to the coordinator."""
    sentences = describe_stages(application)
    mails = OutgoingMail.objects.filter(topic=application.topic)
    if question := mails.filter(series__startswith=Label.prefix("questions", application.pk)).order_by("pk").last():
        message = _("The applicant wrote to you on %(day)s. The message is in your mailbox.")
        sentences.append(message % {"day": short_date(timezone.localdate(question.created_at))})
    return sentences


def cautions_before_admission(application: Application, member: Member) -> list[str]:
    """Return what the coordinator should know before she admits the applicant as this unsaved member."""
    sentences = describe_answers(application)
    if Progress(application).phase == Phase.TO_TELL:
        sentences.append(_("The applicant has not been told what remains."))
    message = _("A former member is similar: %(name)s. If it is the same organisation, merge the two later.")
    return sentences + [
        message % {"name": former} for former in similar_former_members(application) if former != member
    ]


def similar_former_members(application: Application) -> list[Member | Application]:
    records = [similar.record for similar in find_similar_records(application)]
    return [record for record in records if record.status == Member.Status.FORMER]


def describe_recorded_payments(application: Application) -> str:
    """Say which money to enter. A bank statement may have booked that of a returning member already."""
    member = build_unsaved_member(application)
    if not member.pk:
        return _("Enter what has arrived, even if it was in a bank statement: the portal has not recorded it.")
    sentences = [_("Enter only money that has arrived and is not yet recorded in the portal.")]
    for payment in load_member_account(member).movements[:3]:
        facts = {"amount": euros(payment.amount), "when": short_date(payment.day)}
        sentences.append(_("Already recorded: %(amount)s, received on %(when)s.") % facts)
    return " ".join([*sentences, *open_question_warnings(member.pk)])
