import os
import re
from collections.abc import Callable, Iterable
from importlib import import_module
from typing import Any

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from psycopg2.extensions import set_wait_callback

from cluster_portal.base.requests.logs import begin_request
from cluster_portal.base.requests.timeouts import Timeouts

os.environ.setdefault("DJANGO_SETTINGS_MODULE", "cluster_portal.settings")

CHARSET = re.compile(r";\s*charset[^;]*", re.I)
django_application = get_wsgi_application()
import_module(settings.ROOT_URLCONF)  # now, once for all of gunicorn's processes, and not while the first visitors wait


def application(environ: dict[str, Any], start_response: Callable[..., Any]) -> Iterable[bytes]:
    """The portal. All that comes in is read as UTF-8, whatever a request says of its letters.

    Otherwise two requests for one address could mean two pages, of which one is kept for everybody.
    """
    if "charset" in (content_type := environ.get("CONTENT_TYPE", "")).lower():
        environ["CONTENT_TYPE"] = CHARSET.sub("", content_type)
    request_id = begin_request(environ.get("HTTP_X_REQUEST_ID"))
    # gunicorn's log names the client by this; behind our proxies it would be the last of them.
    forwarded, proxies = environ.get("HTTP_X_FORWARDED_FOR", "").split(","), settings.ALLAUTH_TRUSTED_PROXY_COUNT
    if 0 < proxies <= len(forwarded):
        environ["REMOTE_ADDR"] = forwarded[-proxies].strip() or environ["REMOTE_ADDR"]

    def start(status: str, headers: list[tuple[str, str]], *failure: Any) -> Any:
        return start_response(status, [*headers, ("X-Request-ID", request_id)], *failure)

    return django_application(environ, start)


# No visitor's question, however odd, keeps the database busy, and no silent database a visitor; migrations, commands
# and workers take the time they need.
set_wait_callback(Timeouts(settings.STATEMENT_TIMEOUT))
