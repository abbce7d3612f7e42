"""Admission: the verb that turns an approved applicant into a member."""

from collections.abc import Mapping
from datetime import date
from decimal import Decimal

from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from applications import emails
from applications.exceptions import AlreadyKnown, Refused
from applications.minutes import reissue_with_admission
from applications.models import Application, Colleague, Status
from applications.prospects.moving import move_notes_and_tasks, records_moved_at_admission
from applications.questions.member_hooks import why_cannot_change_founder_status
from applications.terms import Progress, amount_to_ask, may_have_paid, papers_stage_at_admission
from applications.workflow.transitions import Actor, HistoryLine, require_non_blank_text, set_status, verb
from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import short_date
from cluster_portal.base.money import ZERO, euros
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.words import Words
from members.fees import ledger
from members.fees.joining import FirstFees
from members.fees.permissions import sees_fees
from members.models import FeeClass, Member, MembershipStep, Payment, Representative, User
from members.people.access import access_loss_for_person, stop_future_emails
from members.people.own_access import alerting_on_self_granted_access
from members.staff_tasks import add_task
from news.new_member_post import AnnouncementTexts, publish_new_member_post


@verb(
    Actor.COORDINATOR,
    sources=(Status.APPROVED, Status.LAPSED),
    targets=(Status.ADMITTED,),
    history_line=HistoryLine(gettext_lazy("Admitted to the cluster"), text="outside_decision"),
    # Either it is approved, or all founders recused themselves and a decision outside the portal replaces their vote.
    holds=lambda application: application.status == Status.APPROVED or application.ballot.tally().all_recused,
)
def admit(
    application: Application,
    by: User,
    words: Mapping[str, Words] | None = None,
    outside_decision: str = "",
    *,
    corrections: Mapping[str, object] | None = None,
    texts: AnnouncementTexts | None = None,
    joined_on: date | None = None,
    paid: Decimal | None = None,
    paid_on: date | None = None,
    fee_class: FeeClass | None = None,
) -> Application:
    """Admit the applying organisation as a member of the cluster.

    In one transaction, this creates the member or restores a former one, replaces its representatives with the
    applicant and the editing colleagues, gives it the notes and tasks of the application and its prospects, proposes
    its first fees, issues a second edition of a vote's minutes, publishes a news post and queues the emails.

    `outside_decision` names the decision, taken outside the portal, that admits the organisation. It is required if all
    founders recused themselves, and ignored otherwise. `words` maps language codes to a custom subject and text for the
    announcement email. `corrections` has values for the member's fields, such as its name and logo, and leaves the
    application as it was voted on. `texts` is for the post, which by default has the applicant's quotation.
    `joined_on` is the first day of membership, and `paid` is money that arrived on `paid_on`. Both days default to
    today. If an entry fee may have come and `paid` is None, the staff get a task to check the bank. `fee_class`
    is the class of its first fees.
    """
    lock_table(Member)  # The lock prevents two members from getting the same number or slug.
    refuse_duplicate(application)
    if fee_class and not sees_fees(by):
        raise Refused(_("Only those who work on fees may change them."))
    if application.status == Status.LAPSED:
        # `holds` above allows this status only if all founders recused themselves.
        outside_decision = require_non_blank_text(
            outside_decision, _("Name the decision that admits the organisation.")
        )
    else:
        outside_decision = ""
    joined_on = joined_on or timezone.localdate()
    if message := why_cannot_join_on(application, joined_on):
        raise Refused(message)
    member = build_unsaved_member(application, corrections)
    # A former founder returns without that status, which an open written vote may still count on.
    former_founder = Member.objects.filter(pk=member.pk, is_founder=True).first()
    if former_founder and (message := why_cannot_change_founder_status(former_founder)):
        raise Refused(message)
    member.joined_on = joined_on
    # These must be asked while a returning member is still stored as a former one.
    first_fees = first_fees_of(application, member, fee_class)
    is_money_expected = may_have_paid(application)
    entry_fee = Progress(application).asked_amount or amount_to_ask(application)
    if member.pk:
        _record_readmission(member.pk, joined_on, by)
    with alerting_on_self_granted_access(by):
        member.save()
        _replace_representatives(member, application)
    if application.areas.exists() or not application.received_on:
        member.areas.set(application.areas.all())
    move_notes_and_tasks(records_moved_at_admission(application), member)
    has_fee = will_get_notice(application, first_fees, paid)
    first_fees.charge()
    if paid:
        _record_payment(first_fees, paid, paid_on or timezone.localdate(), by)
    elif paid is None and is_money_expected:
        task = gettext_lazy(
            "Before you send a payment notice, check whether %(name)s has paid the entry fee of %(amount)s."
        )
        add_task(member, task, {"name": member, "amount": euros(entry_fee)}, DeskArea.FEES, DeskArea.MEMBERS)
    emails.cancel_unsent_emails(application, *emails.QUESTIONS)
    set_status(
        application,
        Status.ADMITTED,
        member=member,
        outside_decision=outside_decision,
        answer_by=None,
        papers_stage=papers_stage_at_admission(application),
    )
    if application.meeting_id is None:
        reissue_with_admission(application)
    post = publish_new_member_post(member, texts or proposed_texts(application))
    emails.notify_of_admission(application, member, post, words, has_fee=has_fee)
    return application


def why_cannot_join_on(application: Application, day: date) -> str:
    """Return an error message unless the day is from the decision, and from any earlier leaving, until today."""
    earliest = timezone.localdate(application.decided_at or application.submitted_at)
    member = build_unsaved_member(application)
    if member.pk and (last_step := member.steps.filter(kind__in=MembershipStep.OF_STATUS).first()):
        earliest = max(earliest, last_step.day)
    if earliest <= day <= timezone.localdate():
        return ""
    return _("Choose a day from %(day)s until today.") % {"day": short_date(earliest)}


def first_fees_of(application: Application, member: Member, fee_class: FeeClass | None = None) -> FirstFees:
    """Return the new member's fees, however long ago its membership began. The entry fee is what was asked for."""
    asked = Progress(application).asked_amount
    return FirstFees(
        member, application.employees, entered_on=member.joined_on, asked_entry_fee=asked, fee_class=fee_class
    )


def will_get_notice(application: Application, first_fees: FirstFees, paid: Decimal | None) -> bool:
    """Return whether the welcome should promise a payment notice. Without an amount, the applicant's word counts."""
    if paid is None and Progress(application).says_paid and first_fees.entry_fee:
        paid = first_fees.entry_fee.amount
    return first_fees.is_anything_owed(paid or ZERO)


def _record_payment(first_fees: FirstFees, amount: Decimal, day: date, by: User) -> None:
    if first_fees.first_to_pay is None or not sees_fees(by):
        raise Refused(_("No payment can be recorded here. Enter 0 as the amount."))
    ledger.record_payments([Payment(fee=first_fees.first_to_pay, amount=amount, day=day, recorded_by=by)])


def _record_readmission(member_pk: int, day: date, by: User) -> None:
    """Record a former member's return as the desk's step does, so that it is counted and undone in the same way.

    Call this before saving the member, because the step keeps the earlier joining date.
    """
    former = Member.objects.get(pk=member_pk)
    former.steps.create(kind=MembershipStep.Kind.READMIT, day=day, joined_on=former.joined_on, by=by)


def _replace_representatives(member: Member, application: Application) -> None:
    """Make the applicant and the editing colleagues the member's only representatives."""
    # A returning member may still have representatives from its earlier membership.
    earlier = set(User.objects.filter(representations__member=member))
    member.representatives.all().delete()
    Representative.objects.create(member=member, user=application.applicant, role=Representative.Role.OWNER)
    for editor in User.objects.filter(pk__in=Colleague.objects.editors_of(application).values("accepted_by")):
        Representative.objects.create(member=member, user=editor, role=Representative.Role.EDITOR)
    for person in User.objects.filter(representations__member=member):
        person.ask_again_about_contacts()
    for person in earlier - {application.applicant}:
        stop_future_emails(access_loss_for_person(member, person))


def proposed_texts(application: Application) -> AnnouncementTexts:
    """Return the applicant's quotation, which is taken to be in the language of the summary."""
    if application.summary_en and not application.summary_lt:
        return AnnouncementTexts(quotation_en=application.quotation, speaker_en=application.quotation_speaker)
    return AnnouncementTexts(quotation_lt=application.quotation, speaker_lt=application.quotation_speaker)


def build_unsaved_member(application: Application, corrections: Mapping[str, object] | None = None) -> Member:
    """Return an unsaved `Member` filled with the application's data, and then with the coordinator's `corrections`.

    If a former member has the same company code, its record is reused. A former founder returns as an ordinary member,
    because that is what the founders voted on.
    """
    former = Member.objects.filter(status=Member.Status.FORMER).exclude(company_code="")
    member = former.filter(company_code=application.company_code).first()
    if member is None:
        member = Member(number=peek_next_number(Member))
    for name in Application.COPIED:
        value = getattr(application, name)
        # A returning member keeps its old text in a language that the application leaves empty.
        keeps_old = name.endswith(("_lt", "_en"))
        # It also keeps what a letter lacks, unless that may be private or out of date by now.
        if application.received_on and name not in ("legal_name", "address", "contact_phone"):
            keeps_old = True
        if value or not keeps_old:
            setattr(member, name, value)
    for name, value in (corrections or {}).items():
        setattr(member, name, value)
    if not member.slug:
        member.slug = Member.free_slug(member.name)
    if application.employees is not None:
        member.employees = application.employees
    member.joined_on = member.confirmed_on = timezone.localdate()
    member.language = application.applicant.language
    member.is_example = application.is_example
    member.is_founder = False
    member.status = Member.Status.ACTIVE
    return member


def refuse_duplicate(application: Application) -> None:
    """Raise AlreadyKnown if the organisation is a member or the applicant has another open application for it."""
    if message := already_member_message(application):
        raise AlreadyKnown(message)
    if Application.objects.open().of_same_organisation(application).filter(applicant=application.applicant_id).exists():
        raise AlreadyKnown(_("This organisation already has an open application."))


def already_member_message(application: Application) -> str:
    members = Member.objects.exclude(status=Member.Status.FORMER)
    if application.company_code and members.filter(company_code=application.company_code).exists():
        return _("An organisation with this company code is already a member of the cluster.")
    if application.vat_code and members.filter(vat_code=application.vat_code).exists():
        return _("An organisation with this VAT code is already a member of the cluster.")
    return ""
