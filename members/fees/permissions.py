"""Who may see fees. At the desk they are an area of their own, and other staff see no fees anywhere."""

from django.http import HttpRequest

from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.models import FeeSettings


def sees_fees(user: Account) -> bool:
    """Return whether the user works on fees at the desk, and the cluster charges any."""
    return works_on(user, DeskArea.FEES) and FeeSettings.objects.exists()


def may_open_fees(request: HttpRequest) -> bool:
    """Return whether the desk's menu offers the fees to the user."""
    return sees_fees(request.user)
