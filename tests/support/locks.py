"""Notices slow work on a text or an upload while the portal holds a database lock."""

import traceback
from contextlib import contextmanager

from django.core.signals import request_started
from django.db import connection

from cluster_portal.base.forms import editor
from cluster_portal.base.text.converting import SimpleConverter
from cluster_portal.base.uploads import documents, pictures
from news import text
from news.mail import mail_kinds
from news.proposals import forms

LOCKING = ("LOCK TABLE ", " FOR UPDATE", " FOR NO KEY UPDATE")
CACHES = (
    text._render_with_oversize_fallback,
    editor._html_to_markdown,
    mail_kinds._render_full_post_text,
    forms._has_pictures,
    forms._has_hidden_words,
)


def forget_texts(**_signal):
    """Empty the caches, because on a server each request may reach another process."""
    for cache in CACHES:
        cache.cache_clear()


def portal_transaction():
    """Return the savepoint that stands for the portal's transaction within the test's own, or None outside one."""
    blocks = zip(connection.atomic_blocks[1:], connection.savepoint_ids, strict=False)
    return next((savepoint for block, savepoint in blocks if not block._from_testcase), None)


@contextmanager
def watching_locks(monkeypatch, *, uploads=False):
    """Yield a list that gets the call stack of each rendering, conversion or check of `uploads` under a lock."""
    offences = []
    with_locks = set()

    def note_lock(execute, sql, *arguments):
        if portal_transaction() and any(words in str(sql) for words in LOCKING):
            with_locks.add(portal_transaction())
        return execute(sql, *arguments)

    def watched(function):
        def call(*arguments, **options):
            if portal_transaction() in with_locks:
                offences.append("".join(line for line in traceback.format_stack() if "site-packages" not in line))
            return function(*arguments, **options)

        return call

    monkeypatch.setattr(text.MARKDOWN, "render", watched(text.MARKDOWN.render))
    monkeypatch.setattr(SimpleConverter, "markdown", watched(SimpleConverter.markdown))
    if uploads:
        monkeypatch.setattr(documents, "validate_attachment", watched(documents.validate_attachment))
        monkeypatch.setattr(pictures, "run_in_sandbox", watched(pictures.run_in_sandbox))
    forget_texts()
    request_started.connect(forget_texts)
    with connection.execute_wrapper(note_lock):
        yield offences
    request_started.disconnect(forget_texts)
