"""Add the new entries to `surface.txt`. Run `python -m tests.released` at each release."""

import os

import django

NOWHERE = "127.0.0.1:1/0"  # The settings need URLs, but no connection is made.
os.environ.update(
    DJANGO_SETTINGS_MODULE="cluster_portal.settings",
    SECRET_KEY="of-nothing",
    DEBUG="1",
    DEMO="1",
    DATABASE_URL=f"postgres://nobody@{NOWHERE}",
    REDIS_URL=f"redis://{NOWHERE}",
)
django.setup()

from tests.released import surface  # noqa: E402

surface.FILE.write_text("".join(f"{line}\n" for line in sorted({*surface.released(), *surface.surface()})))
