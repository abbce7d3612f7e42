"""File storages in a temporary folder."""

from pathlib import Path

from django.conf import settings


def storages_in(folder: Path) -> dict[str, dict]:
    """Return a STORAGES setting that stores public and private uploads under `folder`."""
    backend = "cluster_portal.base.uploads.disk.Disk"
    return {
        **settings.STORAGES,
        "default": {"BACKEND": backend, "OPTIONS": {"location": folder / "media", "base_url": "/media/"}},
        "private": {"BACKEND": backend, "OPTIONS": {"location": folder / "private", "base_url": None}},
    }
