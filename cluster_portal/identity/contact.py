"""Where pages and emails send somebody who should contact the coordinator."""

from django.urls import reverse


def contact_url() -> str:
    """Return the path of the contact details on the page about the cluster, in the current language."""
    return reverse("about", fragment="contact")
