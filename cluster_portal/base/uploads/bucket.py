"""Uploads in an S3-compatible bucket (STORAGE_URL)."""

from typing import Any

from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError
from django.conf import settings
from django.utils.encoding import filepath_to_uri
from storages.backends.s3 import S3Storage

from cluster_portal.base.uploads.files import NoStorage


class Bucket(S3Storage):
    """One that is away holds up a request for seconds, not for the minutes that the client would try."""

    config = Config(
        connect_timeout=2,
        read_timeout=10,
        retries={"total_max_attempts": 2},
        # The checksums that Amazon's client sends and asks for otherwise are refused by other makers' servers
        request_checksum_calculation="when_required",
        response_checksum_validation="when_required",
    )

    def url(self, name: str, *args: object, **kwargs: object) -> str:
        """The portal's own URL, as for a file on disk.

        A signed URL of the bucket expires, and until then it opens the file to people who may not see it.
        """
        return settings.MEDIA_URL + filepath_to_uri(name)

    def _open(self, name: str, mode: str = "rb") -> Any:
        """With its content, which would be fetched, and could fail, only when it is read."""
        file = None
        try:
            file = super()._open(name, mode)
            file.seek(0)
        except (BotoCoreError, ClientError) as error:
            if file:
                file.close()
            raise NoStorage from error
        return file
