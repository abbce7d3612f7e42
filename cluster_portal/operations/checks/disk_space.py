"""The health check of the disk that holds the portal's data."""

import shutil
import tempfile

from django.conf import settings

from cluster_portal.base import folders
from cluster_portal.operations.checks.finding import Finding, fault_finding, ok_finding, warning_finding

GB = 1024**3


def disk() -> Finding:
    """Check that DATA_DIR is writable and has free space. Under 1 GB is a fault, and under 10 % a warning."""
    folder = settings.DATA_DIR
    if folder == folders.DATA_DIR and not folder.exists():
        # Without `make run`, only the first upload creates the default folder.
        folder = next(parent for parent in folder.parents if parent.exists())
    remedy = "make room there: uploads and kept backups grow"
    try:
        with tempfile.TemporaryFile(dir=folder) as file:
            file.write(b"0" * 4096)
            file.flush()
        usage = shutil.disk_usage(folder)
    except OSError as error:
        return fault_finding(
            f"{folder} cannot be written: {error.strerror}", f"{remedy}, or give it to the portal’s user"
        )
    found = f"{usage.free / GB:.1f} GB free ({usage.free * 100 // usage.total} %) in {folder}"
    if usage.free < GB:
        return fault_finding(found, remedy)
    if usage.free * 10 < usage.total:
        return warning_finding(found, remedy)
    return ok_finding(found, remedy)
