"""Who may see fees. At the desk they are an area of their own, and other staff see no fees anywhere."""

from django.http import HttpRequest

from cluster_portal.base.requests.memo import cache_per_request
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.models import FeeSettings


@cache_per_request
def sees_fees(user: Account) -> bool:
    """Return whether the user works on fees at the desk, and the cluster charges any."""
    return works_on(user, DeskArea.FEES) and FeeSettings.objects.exists()


def may_open_fees(request: HttpRequest) -> bool:
    return sees_fees(request.user)
