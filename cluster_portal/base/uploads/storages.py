"""The STORAGES settings for uploads, on the local disk or in an S3-compatible bucket."""

from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit


def storage_settings(url: str, folder: Path) -> dict[str, Any]:
    """Return the STORAGES entry for one folder of uploads.

    The folder is in the bucket that `url` names (`s3://KEY:SECRET@host/bucket`), or on disk if `url` is empty.
    """
    if not url:
        return {
            "BACKEND": "cluster_portal.base.uploads.disk.Disk",
            # Backups are restored, and files are moved, by another user in the portal's group.
            "OPTIONS": {
                "location": folder,
                "base_url": "/media/",
                "file_permissions_mode": 0o640,
                "directory_permissions_mode": 0o770,
            },
        }
    parts = urlsplit(url)
    query = dict(parse_qsl(parts.query))
    scheme = "http" if query.get("tls") == "0" else "https"
    host = parts.netloc.rpartition("@")[2]
    return {
        "BACKEND": "cluster_portal.base.uploads.bucket.Bucket",
        "OPTIONS": {
            "bucket_name": parts.path.strip("/"),
            "location": folder.name,
            "endpoint_url": f"{scheme}://{host}",
            "region_name": query.get("region"),
            "access_key": unquote(parts.username or ""),
            "secret_key": unquote(parts.password or ""),
            "default_acl": None,
            # As on disk, a second file with the same name is given a different one.
            "file_overwrite": False,
        },
    }
