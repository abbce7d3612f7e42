"""Limits on how often something may happen, counted in PostgreSQL: they hold for all processes, and without Redis."""

from allauth.core.internal.ratelimit import get_ip
from django.db import connection
from django.http import HttpRequest
from django.utils.crypto import salted_hmac

from cluster_portal.base.models import Limit
from cluster_portal.base.text.cleaning import mailbox


def count_and_allow(name: str, key: str, amount: int, seconds: int) -> bool:
    """Count one more `name` of `key`; false once there are more than `amount` in the `seconds` since the first.

    Ask outside of a transaction: whoever asks for the same key waits until it ends, and one that fails has counted
    nothing. `key` (a client, an address, a person) is kept as a hash.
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
            [hashed(name, key), seconds],
        )
        return cursor.fetchone()[0] <= amount


def forget(name: str, key: str) -> None:
    """Count from nought again: it was no misuse."""
    Limit.objects.filter(key=hashed(name, key)).delete()


def hashed(name: str, key: str) -> str:
    """What stands for a key of this kind, and does not tell it."""
    return salted_hmac(name, key, algorithm="sha256").hexdigest()


def client(request: HttpRequest) -> str:
    """The address that the request came from, behind our proxies; of an IPv6 address the network, which is one
    client's.
    """
    return get_ip(request)


def may_write_to(address: str, request: HttpRequest) -> bool:
    """Whether a stranger's mailbox may be sent another email now.

    One client may ask for five an hour and ten a day. Once all clients together have asked for twenty in an hour, each
    still has one, so that nobody can keep the mailbox's owner out.
    """
    box = mailbox(address)
    pair = f"{box} {client(request)}"
    if not (count_and_allow("strangers", pair, 5, 3600) and count_and_allow("strangers, a day", pair, 10, 24 * 3600)):
        return False
    return count_and_allow("strangers, all", box, 20, 3600) or count_and_allow("strangers, one", pair, 1, 3600)
