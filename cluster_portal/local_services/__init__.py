"""Run PostgreSQL, Valkey and the portal locally, for `make run`, `cluster-portal run` and `make test`.

A server is started only if its URL is not configured.

The Makefile calls the commands `check` and `reset` before any dependencies are installed, so only the modules `prepare`
and `ways_in` may require more than the standard library. The Django settings do not depend on this package.
"""
