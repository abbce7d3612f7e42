"""The warnings on an application's overview: records that may be the same organisation, and doubtful codes."""

from dataclasses import dataclass

from django.db.models import Q, Value
from django.utils.translation import gettext as _

from applications.models import (
    Application,
)
from applications.workflow import closing
from cluster_portal.country.lt.codes import company_code_is_valid, vat_code_is_valid
from cluster_portal.country.lt.search import normalised_text_expression
from members.desk.duplicates import find_possible_duplicates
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
