"""Who may see the reports, and which years they can tell about."""

from datetime import date

from django.apps import apps
from django.db.migrations.recorder import MigrationRecorder
from django.db.models import Min, Subquery
from django.db.models.functions import Greatest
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


def first_recorded_day() -> date:
    """Return the day since which the portal has recorded everything that the report counts.

    That is the day of its set-up, or the day on which its database got the table for events, if that was later.
    """
    history = apps.get_model("identity.IdentityEvent")
    upgrade = MigrationRecorder.Migration._default_manager.filter(app="news", name="0004_events").values("applied")[:1]
    began_at = history.objects.aggregate(first=Min(Greatest("pgh_created_at", Subquery(upgrade))))["first"]
    return timezone.localdate(began_at or timezone.now())


def years_until(last_year: int) -> list[int]:
    """Return up to `YEARS` years that end with this one, oldest first, without those before the cluster was formed."""
    return [year for year in range(last_year - YEARS + 1, last_year + 1) if cluster_existed_in(year)]


def selectable_years() -> list[int]:
    """Return the years that the yearly report offers, newest first."""
    return years_until(timezone.localdate().year)[::-1]
