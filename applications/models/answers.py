"""The list of an application's answers. The form asks for them, and every page that shows them follows it."""

from enum import IntEnum
from typing import NamedTuple

from django.db import models
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.lazy_text import LazyText


class Section(models.TextChoices):
    """The sections of an application, in order. The coordinator's question may refer to one of them."""

    CODE = "code", _("Company code")
    ORGANISATION = "organisation", _("Organisation")
    ACTIVITY = "activity", _("Activity")
    MOTIVATION = "motivation", _("Why you want to join")
    QUESTIONS = "questions", _("The cluster’s questions")
    CONTACT = "contact", _("Contact person")
    ATTACHMENTS = "attachments", _("Attachments")


class Readers(IntEnum):
    """Who reads an answer besides the applicant. Each group also reads the answers of those before it."""

    PUBLIC = 1  # The public reads nothing until the admission.
    VOTERS = 2
    DESK = 3


class AnswerField(NamedTuple):
    """A field of `Application` that the applicant fills in."""

    name: str
    label: LazyText
    section: Section
    readers: Readers


ANSWERS = [
    AnswerField("company_code", _("Company code"), Section.CODE, Readers.PUBLIC),
    AnswerField("name", _("Name"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("legal_name", _("Legal name"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("kind", _("Type of organisation"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("municipality", _("Municipality"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("address", _("Address"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("website", _("Website"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("employees", _("Number of employees"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("vat_code", _("VAT code"), Section.ORGANISATION, Readers.PUBLIC),
    AnswerField("summary_lt", _("Summary"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("summary_en", _("Summary"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("areas", _("Interests in the cluster"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("offers", _("Offers"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("seeks", _("Looking for"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("description_lt", _("Description"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("description_en", _("Description"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("quotation", _("Sentence for the announcement"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("quotation_speaker", _("Who says it"), Section.ACTIVITY, Readers.PUBLIC),
    AnswerField("motivation", _("Reason for joining"), Section.MOTIVATION, Readers.VOTERS),
    AnswerField("contact_name", _("Contact person"), Section.CONTACT, Readers.VOTERS),
    AnswerField("contact_email", _("Email"), Section.CONTACT, Readers.DESK),
    AnswerField("contact_phone", _("Phone"), Section.CONTACT, Readers.DESK),
]
SECTION_FIELDS = {section: [answer.name for answer in ANSWERS if answer.section == section] for section in Section}
# These name a person and must be erasable, so no revision or history has them.
QUOTATION_FIELDS = ("quotation", "quotation_speaker")
# These are erased together with the contact person.
PERSONAL_FIELDS = (*SECTION_FIELDS[Section.CONTACT], *QUOTATION_FIELDS)
