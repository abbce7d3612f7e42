"""What would make a member's page better: what is missing, in plain words, with the field that fills it."""

from django.urls import reverse
from django.utils.translation import gettext as _

from members.models import Member, RecordChange


def parts(member: Member, waiting: RecordChange | None) -> list[tuple[bool, str, str]]:
    """What a good page has, the most useful first: whether it is there, what to do where it is not, and the address of
    its field. What waits for the coordinator counts as there.
    """
    asked = waiting.after if waiting else {}
    record = reverse("organisation-record", args=[member.slug])
    return [
        (
            bool(member.summary_lt),
            _("Describe what you do in a sentence: it is shown in the directory."),
            "#id_summary_lt",
        ),
        (
            bool(member.logo or asked.get("logo")),
            _("Add a logo: until then your initials are shown."),
            f"{record}#id_logo",
        ),
        (bool(member.offers), _("Name what you offer: partners find you by it."), "#id_offers"),
        (bool(member.seeks), _("Name what you look for: we show who offers it."), "#id_seeks"),
        (
            bool(member.summary_en),
            _("Add an English summary: until then English pages show the Lithuanian one."),
            "#id_summary_en",
        ),
        (
            bool(member.description_lt),
            _("Describe your organisation: what you make, for whom, what you are proud of."),
            "#id_description_lt",
        ),
        (bool(member.description_en), _("Add an English description."), "#id_description_en"),
        (member.areas.exists(), _("Choose your areas of activity."), "#id_areas_0"),
        (
            bool(member.email or member.phone),
            _("Add an email address or phone number: others write or call you."),
            "#id_email",
        ),
        (bool(member.website), _("Add your website."), "#id_website"),
        (
            bool(member.municipality_id or asked.get("municipality")),
            _("Choose your municipality: the map shows you there."),
            f"{record}#id_municipality",
        ),
    ]
