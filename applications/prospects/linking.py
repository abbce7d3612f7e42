"""Links prospects to their applications."""

from django.db.models import FloatField, Func, Q, QuerySet, Value
from django.db.models.expressions import Combinable
from django.db.models.functions import Lower
from django.db.models.lookups import GreaterThanOrEqual, In
from django.utils import timezone
from django.utils.translation import gettext as _

from applications.models import Application, Prospect
from cluster_portal.country.lt.search import domain_expression, key_name_expression
from members.desk.duplicates import SIMILAR_NAME_THRESHOLD, website_and_email_domains


def _same_address_filter(application: Application) -> Q:
    return Q(In(Lower("email"), [address.lower() for address in application.addresses]))


def similar_name_filter(name: Combinable, full_name: Combinable, threshold: float = SIMILAR_NAME_THRESHOLD) -> Q:
    """A card often has only a part of the name, so `name` is compared with each run of the full name's words."""
    likeness = Func(name, full_name, function="strict_word_similarity", output_field=FloatField())
    return Q(GreaterThanOrEqual(likeness, threshold))


def link_prospects_by_address(application: Application) -> None:
    """Link the prospects that have the email address of the submitted application's applicant or contact person."""
    prospects = Prospect.objects.linkable().filter(_same_address_filter(application))
    prospects.update(application=application, updated_at=timezone.now())


def link_new_prospect(prospect: Prospect) -> None:
    """Give an unsaved prospect the open application with its address. A firm may apply before its card is entered."""
    if prospect.email:
        has_address = Q(applicant__email__iexact=prospect.email) | Q(contact_email__iexact=prospect.email)
        prospect.application = Application.objects.open().filter(has_address).order_by("submitted_at").first()


def propose_prospects(application: Application) -> QuerySet[Prospect]:
    """Return the prospects that may be the organisation of an open application. Only the coordinator can tell."""
    if not application.is_open:
        return Prospect.objects.none()
    similar_name = similar_name_filter(key_name_expression("name"), Value(application.key_name))
    same_domain = Q(In(domain_expression("email"), sorted(website_and_email_domains(application))))
    return Prospect.objects.linkable().filter(similar_name | same_domain | _same_address_filter(application))


def describe_unlinked_prospects(application: Application) -> list[str]:
    message = _("The prospect “%(name)s” is not linked. If it is this organisation, go back and link it first.")
    return [message % {"name": prospect} for prospect in propose_prospects(application)]
