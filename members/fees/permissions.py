"""Who may see fees. At the desk they are an area of their own, and other staff see no fees anywhere."""

from django.http import HttpRequest

from cluster_portal.desk.permissions import Account, DeskArea, works_on
from members.models import FeeSettings


def sees_fees(user: Account) -> bool:
    """Return whether the user works on fees at the desk, and the cluster charges any."""
    return works_on(user, DeskArea.FEES) and FeeSettings.objects.exists()


def may_open_fees(request: HttpRequest) -> bool:
    """Return `sees_fees` for the request's user. One page asks several times, so the request keeps the answer."""
    if "sees_fees" not in vars(request):
        vars(request)["sees_fees"] = sees_fees(request.user)
    return bool(vars(request)["sees_fees"])
