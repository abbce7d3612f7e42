"""Records a trial's representatives as notes on their members, because moving to a server creates no accounts."""

from django.conf import settings
from django.db.models import F, QuerySet
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import override

from cluster_portal.desk.models import Note, NoteQuerySet
from members.models import Representative


def roles_added_by_hand() -> QuerySet[Representative]:
    """Return the representatives who are not their member's contact person. Contact persons move with their member."""
    roles = Representative.objects.filter(user__is_active=True).exclude(user__email__iexact=F("member__contact_email"))
    return roles.select_related("member", "user").order_by("member__sort_key", "user", "role")


def describe_role_in_trial(role: Representative) -> str:
    details = [role.user.get_full_name(), role.user.job_title, role.user.email, str(role.user.phone)]
    return f"{_line_start(role.role)} {', '.join(filter(None, details))}"


def notes_naming(*roles: str) -> NoteQuerySet:
    """Return the members' notes that say who had one of these roles in a trial. Either language may have been used."""
    notes = Note.objects.none()
    for language, _name in settings.LANGUAGES:
        with override(language):
            for role in roles:
                notes |= Note.objects.about_members().filter(text__contains=_line_start(role))
    return notes


def _line_start(role: str) -> str:
    # Stored notes are found by these words, so a new wording would no longer find them.
    return capfirst(_("%(role)s in the trial:") % {"role": Representative.Role(role).label})
