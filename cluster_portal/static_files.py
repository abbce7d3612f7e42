"""Static files: which are collected, and how two releases share one folder of them while one replaces the other."""

import os
from collections.abc import Callable
from pathlib import Path
from typing import Any
from uuid import uuid4

from django.conf import settings
from django.contrib.staticfiles.apps import StaticFilesConfig
from django.core.files import File
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from whitenoise.compress import Compressor
from whitenoise.middleware import WhiteNoiseMiddleware
from whitenoise.storage import CompressedManifestStaticFilesStorage


class UsedFilesConfig(StaticFilesConfig):
    """Leaves out of a collection Bootstrap's some forty builds that no page names: compressing them takes longer than
    all the rest.
    """

    ignore_patterns = [
        *StaticFilesConfig.ignore_patterns,
        "bootstrap-*",
        "*.rtl.*",
        "bootstrap.css*",
        "bootstrap.js*",
        "bootstrap.bundle.js*",
        "bootstrap.esm.*",
    ]


class NewFilesCompressor(Compressor):
    """Leaves what is compressed already, by this release or another."""

    def compress(self, path: str) -> list[str]:
        last = Path(f"{path}.gz")  # it is as old as what it was made of
        if last.exists() and int(last.stat().st_mtime) == int(os.stat(path).st_mtime):
            return []
        return super().compress(path)


class ReleaseFilesStorage(CompressedManifestStaticFilesStorage):
    """Keeps for each release, by the name of its folder, which hashed files its pages name.

    Releases have most files in common, and one serves them while another collects its own. So none is deleted first and
    then written, as Django does: it is written beside and takes its place in one step.
    """

    manifest_name = f"{settings.BASE_DIR.name}.json"

    def delete(self, name: str) -> None:
        """Nothing."""

    def get_available_name(self, name: str, max_length: int | None = None) -> str:
        return name

    def _save(self, name: str, content: File) -> str:
        if self.exists(name):
            content.seek(0)
            with self.open(name) as present:
                if present.read() == content.read():
                    return name
        aside = super()._save(f"{name}.{uuid4().hex}", content)
        os.replace(self.path(aside), self.path(name))
        return name

    def create_compressor(self, **options: Any) -> Compressor:
        # Brotli would take the longest of a demo's first start
        return NewFilesCompressor(use_brotli=not settings.DEMO, **options)


class StaticFilesMiddleware(WhiteNoiseMiddleware):
    """Gives the files too that a newer release has collected since this process started: a page of that one may ask for
    them here.
    """

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        super().__init__(get_response)
        self.directories.append((f"{self.static_root}/", self.static_prefix))

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        url = request.path_info
        if url.startswith(self.static_prefix) and url not in self.files and (newer := self.find_file(url)):
            self.files[url] = newer
        return super().__call__(request)
