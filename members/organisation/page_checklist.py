"""The checklist that shows a member what its public page still lacks."""

from typing import NamedTuple

from django.urls import reverse
from django.utils.translation import gettext as _

from members.models import Member, RecordChange


class ChecklistItem(NamedTuple):
    """One item of the checklist. `advice` says what to add, and `url` leads to the form field."""

    is_present: bool
    advice: str
    url: str


def build_checklist(member: Member, waiting: RecordChange | None) -> list[ChecklistItem]:
    """Return a checklist of what a member's public page should have (summary, logo and so on).

    Each item says whether it is present and how to add it. The most useful item comes first. `waiting` is the member's
    change request that the coordinator has not decided yet, if any. A value in it counts as present.
    """
    requested = waiting.after if waiting else {}
    record_url = reverse("organisation-record", args=[member.slug])
    return [
        ChecklistItem(
            is_present=bool(member.summary_lt),
            advice=_("Describe what you do in a sentence: it is shown at the top of your page."),
            url="#id_summary_lt",
        ),
        ChecklistItem(
            is_present=bool(member.logo or requested.get("logo")),
            advice=_("Add a logo: until then your initials are shown."),
            url=f"{record_url}#id_logo",
        ),
        ChecklistItem(
            is_present=bool(member.offers),
            advice=_("Name what you offer: partners find you by it."),
            url="#id_offers",
        ),
        ChecklistItem(
            is_present=member.photos.exists(),
            advice=_("Add photographs of your work or premises."),
            url=reverse("organisation-photos", args=[member.slug]) + "#id_new_photos",
        ),
        ChecklistItem(
            is_present=bool(member.seeks),
            advice=_("Name what you look for: we show who offers it."),
            url="#id_seeks",
        ),
        ChecklistItem(
            is_present=bool(member.summary_en),
            advice=_("Add an English summary: until then English pages show the Lithuanian one."),
            url="#id_summary_en",
        ),
        ChecklistItem(
            is_present=bool(member.description_lt),
            advice=_("Describe your organisation: what you do, for whom, what you are proud of."),
            url="#id_description_lt",
        ),
        ChecklistItem(
            is_present=bool(member.description_en),
            advice=_("Add an English description."),
            url="#id_description_en",
        ),
        ChecklistItem(
            is_present=bool(member.email or member.phone),
            advice=_("Add an email address or phone number: others write or call you."),
            url="#id_email",
        ),
        ChecklistItem(
            is_present=bool(member.website),
            advice=_("Add your website."),
            url="#id_website",
        ),
        ChecklistItem(
            is_present=bool(member.municipality_id or requested.get("municipality")),
            advice=_("Choose your municipality: the map shows you there."),
            url=f"{record_url}#id_municipality",
        ),
    ]
