"""The time between approval and admission: what an applicant was asked for, what has arrived, and whose turn it is.

`README.md` has the table of phases. This module reads the columns of the terms, and the verbs write them.
"""

from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum

from django.db.models import Exists, OuterRef, Q, QuerySet, Subquery
from django.utils.functional import cached_property
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import AdmissionTerms, Application, Stage, Status
from applications.models.terms import settings_with_entry_fee
from cluster_portal.base.money import ZERO, euros
from members.fees.joining import exempt_from_entry_fee
from members.models import FeeSettings, FeeSettingsEvent

# A SEPA transfer has room for this many characters.
PURPOSE_LENGTH_MAX = 140

# These are query conditions, because the to-do list needs them for all applications at once. What an applicant was
# asked for stays needed, whatever the settings say later.
WAS_TOLD = Q(terms_sent_at__isnull=False)
_WAS_ASKED_TO_PAY = Q(terms_fee__isnull=False)
_IS_EXEMPT = Exists(exempt_from_entry_fee(OuterRef("company_code"), OuterRef("vat_code")))
_CLUSTER_ASKS_FEE = Exists(AdmissionTerms.objects.filter(Exists(settings_with_entry_fee()), asks_fee=True))
_NEEDS_FEE = Q(_WAS_ASKED_TO_PAY | _CLUSTER_ASKS_FEE, ~_IS_EXEMPT, Exists(FeeSettings.objects.all()))
_NEEDS_PAPERS = ~Q(papers_stage="") | Q(Exists(AdmissionTerms.objects.filter(asks_papers=True)))
_HAS_UNMET_TERMS = (_NEEDS_FEE & ~Q(fee_stage=Stage.DONE)) | (_NEEDS_PAPERS & ~Q(papers_stage=Stage.DONE))
TO_BE_TOLD = Q(_HAS_UNMET_TERMS, ~WAS_TOLD, status=Status.APPROVED)
TO_BE_ADMITTED = Q(~TO_BE_TOLD, status=Status.APPROVED, answer_by=None)


class Phase(StrEnum):
    TO_TELL = "to_tell"
    AWAITED = "awaited"
    OVERDUE = "overdue"
    TO_ADMIT = "to_admit"
    PAPERS_MISSING = "papers_missing"


@dataclass
class Progress:
    """How far one applicant is with the terms of admission."""

    application: Application

    @cached_property
    def phase(self) -> Phase | None:
        application = self.application
        if application.status == Status.ADMITTED and self.awaits_papers:
            return Phase.PAPERS_MISSING
        if application.status != Status.APPROVED:
            return None
        if application.is_overdue:
            return Phase.OVERDUE
        if application.answer_by:
            return Phase.AWAITED
        if _matches(application, TO_BE_TOLD):
            return Phase.TO_TELL
        return Phase.TO_ADMIT

    @property
    def was_told(self) -> bool:
        """Whether the applicant was told what remains. Only this is forgotten when an approval is cancelled."""
        return self.application.terms_sent_at is not None

    @property
    def asked_amount(self) -> Decimal | None:
        return self.application.terms_fee

    @property
    def awaits_fee(self) -> bool:
        return self.application.fee_stage == Stage.AWAITED

    @property
    def says_paid(self) -> bool:
        return self.application.fee_stage == Stage.DONE

    @property
    def awaits_papers(self) -> bool:
        return self.application.papers_stage == Stage.AWAITED

    @property
    def has_papers(self) -> bool:
        return self.application.papers_stage == Stage.DONE

    @property
    def includes_papers(self) -> bool:
        return self.awaits_papers or self.has_papers


def _matches(application: Application, condition: Q) -> bool:
    return Application.objects.filter(condition).contains(application)


def needs_fee(application: Application) -> bool:
    return _matches(application, _NEEDS_FEE)


def needs_papers(application: Application) -> bool:
    return _matches(application, _NEEDS_PAPERS)


def papers_stage_at_admission(application: Application) -> str:
    """Count the cluster's papers as missing also if the applicant is admitted before it was told of them."""
    progress = Progress(application)
    if not progress.was_told and not progress.has_papers and needs_papers(application):
        return Stage.AWAITED
    return application.papers_stage


def _is_exempt(application: Application) -> bool:
    return exempt_from_entry_fee(application.company_code, application.vat_code).exists()


def amount_to_ask(application: Application) -> Decimal:
    """Return the entry fee that the applicant was asked for before, or else today's. It is zero if none is due."""
    fee_settings = FeeSettings.current()
    if fee_settings is None or _is_exempt(application):
        return ZERO
    return application.terms_fee or fee_settings.entry_fee


def may_have_paid(application: Application) -> bool:
    """Return whether an entry fee may be in the bank. Many applicants pay without saying so."""
    return _matches(application, _WAS_ASKED_TO_PAY | _NEEDS_FEE)


def applications_asked_to_pay() -> QuerySet[Application]:
    return Application.objects.open().filter(_WAS_ASKED_TO_PAY).order_by("submitted_at", "pk")


def applications_awaiting_fee() -> QuerySet[Application]:
    return Application.objects.filter(status=Status.APPROVED, fee_stage=Stage.AWAITED)


def applications_told_old_account() -> QuerySet[Application]:
    """Return those that await the entry fee, and were asked for it while the payee or the IBAN was another."""
    versions = FeeSettingsEvent.objects.filter(pgh_created_at__lte=OuterRef("terms_sent_at")).order_by("-pk")
    same_account = FeeSettings.objects.filter(payee=OuterRef("payee"), iban=OuterRef("iban"))
    was_other = versions.values(is_other=~Exists(same_account))[:1]
    return applications_awaiting_fee().filter(Subquery(was_other))


def transfer_details(application: Application) -> list[tuple[str, str]]:
    """Return the labels and values that the applicant needs to pay, or nothing if it is not asked to."""
    if not Progress(application).awaits_fee:
        return []
    account = FeeSettings.current()
    if account is None or application.terms_fee is None:
        return []
    # The matching of bank statements finds a member by its code or its name.
    purpose = ", ".join(filter(None, [_("Entry fee"), application.company_code, application.name]))
    return [
        (_("Entry fee"), euros(application.terms_fee)),
        (_("Payee"), account.payee),
        (capfirst(_("account (IBAN)")), account.iban_in_groups),
        (capfirst(_("payment reference")), purpose[:PURPOSE_LENGTH_MAX]),
    ]


def describe_stages(application: Application) -> list[str]:
    """Tell the coordinator what the applicant has done, and what it has not."""
    fee: dict[str, str] = {
        Stage.AWAITED: _("The applicant has not said that it has paid."),
        Stage.DONE: _("The applicant says that it has paid the entry fee. Check the bank account."),
    }
    papers: dict[str, str] = {
        Stage.AWAITED: _("The signed papers have not arrived."),
        Stage.DONE: _("The papers have arrived. Check that they are signed."),
    }
    asked = ""
    if application.terms_fee:
        asked = _("The applicant was asked to pay %(amount)s.") % {"amount": euros(application.terms_fee)}
    sentences = list(filter(None, [asked, fee.get(application.fee_stage), papers.get(application.papers_stage)]))
    if application.terms_fee and application.is_open and _is_exempt(application):
        sentences.append(_("It was asked for the entry fee, but as a former member it will not be charged one."))
        if Progress(application).awaits_fee:
            sentences.append(_("It is reminded to pay until you admit it or ask again."))
    return sentences
