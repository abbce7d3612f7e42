"""Who may see the reports, and which years they can tell about."""

from datetime import date

from django.apps import apps
from django.db.models import Min
from django.http import HttpRequest
from django.utils import timezone

from cluster_portal.desk.permissions import DeskArea, works_on
from cluster_portal.identity.current import identity

# Reports are available for this many years, including the current one.
YEARS = 10


def may_see(request: HttpRequest) -> bool:
    """Return whether the user may see the reports, which count and link to both applications and members."""
    return works_on(request.user, DeskArea.APPLICATIONS, DeskArea.MEMBERS)


def has_report(year: int) -> bool:
    """Return whether the year's report can be opened."""
    current_year = timezone.localdate().year
    return current_year - YEARS < year <= current_year


def cluster_existed_in(year: int) -> bool:
    """Return whether the cluster was formed in this year or earlier. If the date is not known, assume that it was."""
    formed_on = identity().formed_on
    return formed_on is None or formed_on.year <= year


def portal_setup_date() -> date:
    """Return the day on which the portal was set up. Of earlier times it knows only what was entered afterwards."""
    history = apps.get_model("identity.IdentityEvent")
    set_up_at = history.objects.aggregate(first=Min("pgh_created_at"))["first"]
    return timezone.localdate(set_up_at or timezone.now())


def years_until(last_year: int) -> list[int]:
    """Return up to `YEARS` years that end with this one, oldest first, without those before the cluster was formed."""
    return [year for year in range(last_year - YEARS + 1, last_year + 1) if cluster_existed_in(year)]


def selectable_years() -> list[int]:
    """Return the years that the yearly report offers, newest first."""
    return years_until(timezone.localdate().year)[::-1]
