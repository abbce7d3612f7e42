"""Prints new links into a trial. It works only in the portal of `make run NEW=1`."""

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError
from django.urls import reverse

from cluster_portal.base.locality import has_mailbox
from members.accounts.one_time_link import issue_log_in_url
from members.accounts.set_up_link import is_unclaimed, issue_set_up_url
from members.models import User


class Command(BaseCommand):
    help = "Prints the link that sets a trial up, or those that log its administrators in. Earlier links stop working."

    def handle(self, *args: object, **options: object) -> None:
        """Issue and print the links. Raise CommandError outside a trial."""
        if not settings.TRIAL:
            raise CommandError("This portal is no trial. “create_coordinator ADDRESS” prints a log-in link.")
        if is_unclaimed():
            self.stdout.write(f"Set up your cluster: {issue_set_up_url()}")
            self.stdout.write("The link lasts 24 hours, and each start prints a new one.")
            return
        for person in User.objects.filter(is_superuser=True, is_active=True).order_by("pk"):
            self.stdout.write(f"Log in as {person.email} (once, within 24 hours): {issue_log_in_url(person)}")
        by_code_url = settings.SITE_URL + reverse("account_request_login_code")
        self.stdout.write(f"Log in with a code from an email: {by_code_url}")
        if has_mailbox():
            self.stdout.write(f"No email leaves this computer. Read them at {settings.SITE_URL}{reverse('demo-mail')}")
