from collections.abc import Iterator
from typing import Any

import pytest


@pytest.fixture
def sink(settings: Any) -> Iterator[Any]:
    """Run an SMTP server whose replies the test can set."""
    # This imports models, which cannot be imported before the services are running.
    from tests.support.mail.sink import mail_server

    with mail_server(settings) as sink:
        yield sink
