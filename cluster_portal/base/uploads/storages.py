"""Where uploaded files are kept: on this machine, or in an S3-compatible bucket."""

from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit


def file_storage(url: str, folder: Path) -> dict[str, Any]:
    """The entry in STORAGES of one folder: in the bucket that the URL names (`s3://KEY:SECRET@host/bucket`), without
    one on disk.
    """
    if not url:
        return {
            "BACKEND": "cluster_portal.base.uploads.disk.Disk",
            # Whoever restores a backup or moves files is another user of the portal's group.
            "OPTIONS": {
                "location": folder,
                "base_url": "/media/",
                "file_permissions_mode": 0o640,
                "directory_permissions_mode": 0o770,
            },
        }
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query))
    return {
        "BACKEND": "cluster_portal.base.uploads.bucket.Bucket",
        "OPTIONS": {
            "bucket_name": parts.path.strip("/"),
            "location": folder.name,
            "endpoint_url": f"{'http' if query.get('tls') == '0' else 'https'}://{parts.netloc.rpartition('@')[2]}",
            "region_name": query.get("region"),
            "access_key": unquote(parts.username or ""),
            "secret_key": unquote(parts.password or ""),
            "default_acl": None,
            "file_overwrite": False,  # as on a disk: a second file of a name gets a name of its own
        },
    }
