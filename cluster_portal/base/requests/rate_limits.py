"""Rate limits. They are counted in PostgreSQL, so they apply across all processes and work without Redis."""

from allauth.core.internal.ratelimit import get_ip
from django.db import connection
from django.db.models.functions import Now
from django.http import HttpRequest
from django.utils.crypto import salted_hmac

from cluster_portal.base.models import Limit
from cluster_portal.base.text.cleaning import canonical_email_address

HOUR = 3600
DAY = 24 * HOUR


def count_and_check_limit(name: str, key: str, amount: int, seconds: int) -> bool:
    """Count one event against the rate limit `name` for `key`, and return whether it is within the limit.

    The limit is `amount` events in a window of `seconds`, which starts at the first event. `key` identifies who is
    limited (an IP address, an email address or a user) and is stored only as a hash.

    Call this outside a transaction. Inside one, other requests for the same key wait until it ends, and a rollback
    undoes the count.
    """
    with connection.cursor() as cursor:
        cursor.execute(
            """
            INSERT INTO base_limit AS counted (key, count, ends)
            VALUES (%s, 1, statement_timestamp() + %s * interval '1 second')
            ON CONFLICT (key) DO UPDATE SET
                count = CASE WHEN counted.ends > statement_timestamp() THEN counted.count + 1 ELSE 1 END,
                ends = CASE WHEN counted.ends > statement_timestamp() THEN counted.ends ELSE excluded.ends END
            RETURNING count
            """,
            [hash_limit_key(name, key), seconds],
        )
        return cursor.fetchone()[0] <= amount


def is_limit_reached(name: str, key: str, amount: int) -> bool:
    """Return whether `amount` events are counted in the present window, without counting another."""
    return Limit.objects.filter(key=hash_limit_key(name, key), count__gte=amount, ends__gt=Now()).exists()


def reset_rate_limit(name: str, key: str) -> None:
    """Reset the count of events for `key`, such as an IP address or a user, under the rate limit `name`."""
    Limit.objects.filter(key=hash_limit_key(name, key)).delete()


def hash_limit_key(name: str, key: str) -> str:
    """Return the keyed hash under which `key` is stored for the rate limit `name`."""
    return salted_hmac(name, key, algorithm="sha256").hexdigest()


def client_ip(request: HttpRequest) -> str:
    """Return the client's IP address, allowing for trusted proxies. An IPv6 address is reduced to its network."""
    return get_ip(request)


def count_email_and_check_limits(address: str, request: HttpRequest) -> bool:
    """Count one email to `address` against the rate limits, and return whether this client may have it sent.

    One client may request five emails an hour and ten a day for a mailbox. Once all clients together have requested
    twenty in an hour, each client still gets one, so that an attacker cannot lock the mailbox's owner out.
    """
    recipient = canonical_email_address(address)
    recipient_and_client = f"{recipient} {client_ip(request)}"
    if not count_and_check_limit("strangers", recipient_and_client, amount=5, seconds=HOUR):
        return False
    if not count_and_check_limit("strangers, a day", recipient_and_client, amount=10, seconds=DAY):
        return False
    if count_and_check_limit("strangers, all", recipient, amount=20, seconds=HOUR):
        return True
    return count_and_check_limit("strangers, one", recipient_and_client, amount=1, seconds=HOUR)
