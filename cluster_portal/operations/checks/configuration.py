"""What the portal was told, and the disk that it was given."""

import os
import shutil
import tempfile
from urllib.parse import urlsplit

from django.conf import settings
from django.core.checks import run_checks

from cluster_portal.base.environment import UNREAD
from cluster_portal.operations.checks.finding import Finding, fault, fine, warning

GB = 1024**3


def environment() -> Finding:
    """Whether every variable has a value that can be meant; here alone the portal goes on without those
    that have not.
    """
    if settings.ENVIRONMENT_FAULTS:
        remedy = "correct it in the environment (.env.example explains each variable) and restart the portal"
        return fault(f"the portal does not start: {settings.ENVIRONMENT_FAULTS}", remedy)
    for name, remedy in UNREAD.items():
        if os.environ.get(name):
            return warning(f"{name} is set, and nothing reads it", remedy)
    return fine("every variable has a value that can be meant")


def is_private() -> bool:
    """Whether the portal has no address but one of this machine, as a developer's or a demo."""
    return urlsplit(settings.SITE_URL).hostname in ("localhost", "127.0.0.1", "::1")


def purpose() -> Finding:
    """Whether a portal that others can reach runs as a demo or with Django's debug pages."""
    wrong = [name for name in ("DEBUG", "DEMO") if getattr(settings, name)]
    if wrong and not is_private():
        found = (
            f"{' and '.join(wrong)} is on at {settings.SITE_URL}: strangers see its inside, or log in by published"
            " passwords"
        )
        return fault(found, f"set {' and '.join(f'{name}=0' for name in wrong)} and restart")
    return fine("a demo on this machine" if wrong else "neither DEBUG nor DEMO is on")


def deployment() -> Finding:
    """What Django's own checks say; those of a deployment only where there is one."""
    messages = run_checks(include_deployment_checks=not is_private())
    if said := [message for message in messages if not message.is_silenced()]:
        found = "; ".join(f"{message.msg.strip().partition('. ')[0]} ({message.id})" for message in said)
        tell = fault if any(message.is_serious() for message in said) else warning
        return tell(found, "“portal check --deploy” has the hints")
    return fine("Django’s checks find nothing")


def disk() -> Finding:
    """Whether DATA_DIR can be written, and how much is left there."""
    folder = settings.DATA_DIR
    remedy = "make room there: uploads and kept backups grow"
    try:
        with tempfile.TemporaryFile(dir=folder) as file:
            file.write(b"0" * 4096)
            file.flush()
        left = shutil.disk_usage(folder)
    except OSError as error:
        return fault(f"{folder} cannot be written: {error.strerror}", f"{remedy}, or give it to the portal’s user")
    tell = fault if left.free < GB else warning if left.free * 10 < left.total else fine
    return tell(f"{left.free / GB:.1f} GB free ({left.free * 100 // left.total} %) in {folder}", remedy)
