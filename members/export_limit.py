"""The limit on exports, which the directory and the desk share.

It is apart from the directory's views, so that a process that serves no pages need not load them and the API.
"""

from cluster_portal.base.concurrency import ConcurrencyLimit

EXPORTS = ConcurrencyLimit(at_once=1, waiting=1)
