"""Tests of `cache_per_request`."""

from itertools import count

import pytest

from cluster_portal.base.requests.memo import cache_per_request, memo_middleware


@pytest.mark.parametrize(("method", "first", "second"), [("GET", [0, 1, 0], [2, 3, 2]), ("POST", [0, 1, 2], [3, 4, 5])])
def test_only_a_request_that_reads_remembers_and_only_until_its_end(rf, method, first, second):
    calls = count()
    ask = cache_per_request(lambda _argument: next(calls))
    handle = memo_middleware(lambda _request: [ask("a"), ask("b"), ask("a")])
    assert handle(rf.generic(method, "/")) == first
    assert handle(rf.generic(method, "/")) == second
    assert ask("a") == max(second) + 1
