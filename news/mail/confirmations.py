"""Emails that ask the holder of an unverified email address to confirm a subscription or a registration.

Any visitor can cause such an email, so they are rate-limited, and they are deleted after a week.
"""

from datetime import timedelta

from django.core import signing
from django.utils import timezone

from cluster_portal.base.requests.rate_limits import DAY, HOUR, count_and_check_limit
from cluster_portal.base.text.cleaning import canonical_email_address
from cluster_portal.mail.labels import Label
from cluster_portal.mail.models import BadAddress, Content, OutgoingMail, OutgoingMailQuerySet, Subscription
from cluster_portal.mail.outbox import Recipient, queue_mails
from cluster_portal.mail.placeholders import lazy_url
from members.models import User

SALT = "news.subscription"
SUBSCRIPTION_TOPIC = "subscription"
REGISTRATION_TOPIC = "registration"

# These durations are in seconds.
LINK_LIFETIME_SECONDS = 7 * DAY

# The portal sends at most HOURLY_EMAILS_MAX confirmation emails in an hour, so that it cannot be used to send spam.
HOURLY_EMAILS_MAX = 500
# One client may request HOURLY_EMAILS_PER_CLIENT of them in an hour. Once STRICT_LIMIT_THRESHOLD have been sent in all,
# that limit drops to STRICT_EMAILS_PER_CLIENT, so that a few abusive clients cannot use up everybody's allowance.
HOURLY_EMAILS_PER_CLIENT = 10
STRICT_LIMIT_THRESHOLD = 100
STRICT_EMAILS_PER_CLIENT = 2


def confirmation_mails() -> OutgoingMailQuerySet:
    return OutgoingMail.objects.filter(topic__in=[SUBSCRIPTION_TOPIC, REGISTRATION_TOPIC])


def registration_confirmations(post_pk: int) -> OutgoingMailQuerySet:
    """Return the emails that ask to confirm a registration for this event."""
    return confirmation_mails().filter(occasion__startswith=Label.prefix(REGISTRATION_TOPIC, post_pk))


def count_and_allow_confirmation(client: str) -> bool:
    """Return whether a visitor may be sent another email that confirms a subscription or registration.

    `client` is the visitor's IP address, against whose hourly limit this call counts. The portal as a whole has an
    hourly limit too.
    """
    hour_ago = timezone.now() - timedelta(hours=1)
    sent = confirmation_mails().filter(created_at__gte=hour_ago).count()
    if sent >= HOURLY_EMAILS_MAX:
        return False
    limit = HOURLY_EMAILS_PER_CLIENT if sent < STRICT_LIMIT_THRESHOLD else STRICT_EMAILS_PER_CLIENT
    return count_and_check_limit(SUBSCRIPTION_TOPIC, client, limit, HOUR)


def ask_to_confirm_subscription(address: str, language: str) -> None:
    """Email the link that confirms a news subscription, at most once a day to each mailbox.

    No subscription is stored until the link is used.
    """
    if not count_and_check_limit(f"{SUBSCRIPTION_TOPIC} mailbox", canonical_email_address(address), 1, DAY):
        return
    token = signing.dumps([address.lower(), language], salt=SALT)
    queue_mails(
        key=f"{SUBSCRIPTION_TOPIC}:{timezone.localdate():%Y-%m-%d}",
        recipients=[Recipient(address, language)],
        template="news/emails/confirm_subscription",
        context={"link": lazy_url("news:confirm", token)},
        topic=SUBSCRIPTION_TOPIC,
        confidential=True,
    )


def delete_expired_confirmations() -> int:
    """Delete the confirmation emails older than `LINK_LIFETIME_SECONDS`, and return how many.

    The subscription page promises that an unconfirmed email address is forgotten. So its `BadAddress` row is deleted
    too, unless the address has an account or a subscription.
    """
    expired = confirmation_mails().filter(created_at__lt=timezone.now() - timedelta(seconds=LINK_LIFETIME_SECONDS))
    strangers = {address.lower() for address in expired.values_list("to", flat=True)}
    strangers -= set(User.objects.filter(email__in=strangers).values_list("email", flat=True))
    strangers -= set(Subscription.objects.filter(address__in=strangers).values_list("address", flat=True))
    BadAddress.objects.filter(address__in=strangers).delete()
    contents = list(expired.exclude(content=None).values_list("content", flat=True))
    deleted, _by_model = expired.delete()
    Content.objects.filter(pk__in=contents, mails=None).delete()
    return deleted
