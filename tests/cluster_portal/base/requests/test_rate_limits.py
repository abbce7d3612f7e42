"""Tests of the rate limits that are counted in the database."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.db import connection
from django.db.models import F

from cluster_portal.base.models import Limit
from cluster_portal.base.requests.rate_limits import client_ip, count_and_check_limit, count_email_and_check_limits
from cluster_portal.base.tasks import forget_expired


@pytest.mark.django_db
def test_so_many_in_a_window_and_no_more():
    assert [count_and_check_limit("ask", "one@example.org", 2, 60) for _ in range(4)] == [True, True, False, False]
    assert count_and_check_limit("ask", "other@example.org", 2, 60)  # Each key and each name is counted separately.
    assert count_and_check_limit("write", "one@example.org", 2, 60)
    assert not Limit.objects.filter(key__contains="example").exists()

    Limit.objects.update(ends=F("ends") - timedelta(seconds=61))
    assert [count_and_check_limit("ask", "one@example.org", 2, 60) for _ in range(3)] == [True, True, False]

    forget_expired()
    assert Limit.objects.count() == 1


@pytest.mark.django_db(transaction=True)
def test_those_who_come_at_once_are_all_counted():
    def ask(_number: int) -> bool:
        try:
            return count_and_check_limit("ask", "one@example.org", 5, 60)
        finally:
            connection.close()

    with ThreadPoolExecutor(12) as pool:
        assert sum(pool.map(ask, range(36))) == 5


@pytest.mark.parametrize(
    ("address", "counted_as"), [("192.0.2.7", "192.0.2.7"), ("2001:db8:1:2:3:4:5:6", "2001:db8:1:2::")]
)
def test_a_client_is_an_address_or_a_network(rf, address, counted_as):
    assert client_ip(rf.get("/", REMOTE_ADDR=address)) == counted_as


@pytest.mark.django_db
def test_one_client_may_have_ten_emails_a_day_sent_to_a_mailbox(rf):
    request = rf.post("/", REMOTE_ADDR="192.0.2.7")

    def ask_five_times() -> list[bool]:
        return [count_email_and_check_limits("ona@example.org", request) for _ in range(5)]

    def let_hours_pass(hours: int) -> None:
        Limit.objects.update(ends=F("ends") - timedelta(hours=hours))

    assert ask_five_times() == [True] * 5
    let_hours_pass(1)
    assert ask_five_times() == [True] * 5

    # The hourly limit has started again, so only the daily one can refuse.
    let_hours_pass(1)
    assert not count_email_and_check_limits("ona@example.org", request)
    assert not count_email_and_check_limits("O.na+tag@example.org", request)
    assert count_email_and_check_limits("jonas@example.org", request)
    assert count_email_and_check_limits("ona@example.org", rf.post("/", REMOTE_ADDR="192.0.2.8"))

    let_hours_pass(21)
    assert not count_email_and_check_limits("ona@example.org", request)
    let_hours_pass(1)
    assert count_email_and_check_limits("ona@example.org", request)
