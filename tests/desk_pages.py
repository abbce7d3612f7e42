"""Find the desk pages that the navigation links to, including those that any app registers."""

from django.contrib.admin import site
from django.test import RequestFactory
from django.urls import reverse

from cluster_portal.desk.navigation import navigation
from members.models import User


def listed_pages(person: User) -> list[str]:
    """Return the URLs of the start page, the help page and every page in the user's navigation."""
    request = RequestFactory().get(reverse("admin:index"))
    request.user = person
    pages = [page.address for entry in navigation(request, site._registry) for page in entry.pages]
    return [reverse("admin:index"), reverse("admin:help"), *pages]
