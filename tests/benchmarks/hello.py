"""A minimal WSGI application, used as the reference for cached pages."""

from collections.abc import Callable


def application(environ: dict, start_response: Callable) -> list[bytes]:
    body = b"Hello, world!"
    start_response("200 OK", [("Content-Type", "text/plain"), ("Content-Length", str(len(body)))])
    return [body]
