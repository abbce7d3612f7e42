"""Links prospects to their applications, and moves their notes and tasks to the member that they become."""

from django.contrib.contenttypes.models import ContentType
from django.db.models import FloatField, Func, Q, QuerySet, Value
from django.db.models.functions import Lower
from django.db.models.lookups import GreaterThanOrEqual, In
from django.utils import timezone
from django.utils.translation import gettext as _

from applications.models import Application, Prospect
from cluster_portal.country.lt.search import domain_expression, key_name_expression
from members.desk.duplicates import SIMILAR_NAME_THRESHOLD, website_and_email_domains
from members.models import Member


def _same_address_filter(application: Application) -> Q:
    return Q(In(Lower("email"), [address.lower() for address in application.addresses]))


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
    # A card often has only a part of the name, so it is compared with each run of the application's words.
    names = key_name_expression("name"), Value(application.key_name)
    likeness = Func(*names, function="strict_word_similarity", output_field=FloatField())
    similar_name = Q(GreaterThanOrEqual(likeness, SIMILAR_NAME_THRESHOLD))
    same_domain = Q(In(domain_expression("email"), sorted(website_and_email_domains(application))))
    return Prospect.objects.linkable().filter(similar_name | same_domain | _same_address_filter(application))


def describe_move_to_member(application: Application) -> list[str]:
    message = _(
        "The notes and tasks about the prospect “%(name)s” move to the member, where staff with the area “Members” read"
        " them."
    )
    noted = application.prospects.filter(Q(notes__isnull=False) | Q(tasks__isnull=False)).distinct()
    sentences = [message % {"name": prospect} for prospect in noted]
    message = _("The prospect “%(name)s” is not linked. If it is this organisation, go back and link it first.")
    return sentences + [message % {"name": prospect} for prospect in propose_prospects(application)]


def move_notes_and_tasks(application: Application, member: Member) -> None:
    for prospect in application.prospects.all():
        for rows in (prospect.notes, prospect.tasks):
            rows.update(content_type=ContentType.objects.get_for_model(Member), object_id=member.pk)
