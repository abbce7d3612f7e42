"""Storage of uploads in an S3-compatible bucket (STORAGE_URL)."""

from typing import Any

from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from django.conf import settings
from django.utils.encoding import filepath_to_uri
from storages.backends.s3 import S3Storage

from cluster_portal.base.uploads.files import NoStorage


class Bucket(S3Storage):
    """S3 storage with short timeouts, so that an unreachable bucket delays a request by seconds, not minutes."""

    client_config = Config(
        connect_timeout=2,
        read_timeout=10,
        retries={"total_max_attempts": 2},
        # Other vendors' servers reject the checksums that Amazon's client sends and requests by default.
        request_checksum_calculation="when_required",
        response_checksum_validation="when_required",
    )

    def url(self, name: str, *args: object, **kwargs: object) -> str:
        """Return the portal's own URL for the file, as for a file on disk.

        A signed URL of the bucket would expire, and until then it would give the file to people who may not see it.
        """
        return settings.MEDIA_URL + filepath_to_uri(name)

    def _open(self, name: str, mode: str = "rb") -> Any:
        """Open the file and download it at once, so that a failure raises NoStorage here and not on the first read."""
        file = None
        try:
            file = super()._open(name, mode)
            file.seek(0)
        except (BotoCoreError, ClientError) as error:
            if file:
                file.close()
            raise NoStorage from error
        return file
