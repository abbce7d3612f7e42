"""The checks of the member register that `portal doctor` runs."""

from django.conf import settings

from cluster_portal.operations.checks.finding import Finding, fault_finding, ok_finding, warning_finding
from members.models import Member, User


def founders_voters() -> Finding:
    names = Member.objects.founders().lacking("voter").values_list("name", flat=True)
    if names:
        problem = f"nobody can vote on behalf of {', '.join(names)}"
        return warning_finding(problem, "the desk’s start page names them: add their voters there")
    return ok_finding("every founder has a voter")


def demo_accounts() -> Finding:
    """Return a health check result that fails if a portal which is not a demo contains demo accounts.

    Their example members and applications would be mistaken for real ones.
    """
    if settings.DEMO:
        return ok_finding("this is a demo")
    count = User.objects.filter(is_demo=True).count()
    if count:
        problem = f"{count} demo accounts, and their examples, are in a portal that is no demo"
        remedy = "begin with an empty database, and load the cluster with “portal load-cluster FILE.toml”"
        return fault_finding(problem, remedy)
    return ok_finding("there are none")
