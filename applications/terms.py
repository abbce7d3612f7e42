"""Which terms of admission apply to an application, and the details of its bank transfer."""

from django.db.models import Exists, OuterRef, Q
from django.utils.text import capfirst
from django.utils.translation import gettext as _

from applications.models import AdmissionTerms, Application, Stage, Status
from applications.models.terms import settings_with_entry_fee
from cluster_portal.base.money import euros
from members.models import Fee

# A SEPA transfer has room for this many characters.
PURPOSE_LENGTH_MAX = 140

# `FirstFees` charges a returning member no second entry fee. This repeats that rule in SQL, for the to-do list.
_EARLIER_ENTRY_FEES = Fee.objects.filter(
    kind=Fee.Reason.ENTRY, amount__gt=0, member__company_code=OuterRef("company_code"), member__company_code__gt=""
)
_HAS_FEE = Exists(AdmissionTerms.objects.filter(Exists(settings_with_entry_fee()), asks_fee=True))
_NEEDS_FEE = Q(_HAS_FEE, ~Exists(_EARLIER_ENTRY_FEES))
_NEEDS_PAPERS = Q(Exists(AdmissionTerms.objects.filter(asks_papers=True)))
_HAS_UNMET_TERMS = (_NEEDS_FEE & ~Q(fee_stage=Stage.DONE)) | (_NEEDS_PAPERS & ~Q(papers_stage=Stage.DONE))
TO_BE_TOLD = Q(_HAS_UNMET_TERMS, status=Status.APPROVED, terms_sent_at=None)


def needs_fee(application: Application) -> bool:
    return Application.objects.filter(_NEEDS_FEE).contains(application)


def may_have_paid(application: Application) -> bool:
    """Return whether an entry fee may be in the bank. Many applicants pay without saying so."""
    return application.terms_fee is not None or needs_fee(application)


def needs_papers(application: Application) -> bool:
    return bool(application.papers_stage) or AdmissionTerms.current().asks_papers


def is_to_be_told(application: Application) -> bool:
    return application.status == Status.APPROVED and Application.objects.filter(TO_BE_TOLD).contains(application)


def transfer_details(application: Application) -> list[tuple[str, str]]:
    """Return the labels and values that the applicant needs to pay, or nothing if it is not asked to."""
    if application.fee_stage != Stage.AWAITED:
        return []
    account = settings_with_entry_fee().first()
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
    return list(filter(None, [fee.get(application.fee_stage), papers.get(application.papers_stage)]))
