"""Tests of serving static files while one release replaces another."""

import re
import threading
from pathlib import Path

import pytest
from django.conf import settings
from django.core.files.base import ContentFile
from django.core.files.storage import FileSystemStorage

from cluster_portal.static_files import ReleaseFilesStorage


@pytest.fixture
def newer_file():
    """Create a static file as if a newer release had collected it after this process started."""
    file = Path(settings.STATIC_ROOT, "css", "newer.0123456789ab.css")
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("a {}")
    yield file
    file.unlink()


def test_files_of_a_newer_release_are_given_too(client, db, request):
    address = "/static/css/newer.0123456789ab.css"
    assert client.get(address).status_code == 404
    request.getfixturevalue("newer_file")
    answer = client.get(address)
    assert (answer.status_code, b"".join(answer.streaming_content), answer["Content-Type"]) == (
        200,
        b"a {}",
        'text/css; charset="utf-8"',
    )


@pytest.mark.parametrize("path", ["css", "css/", "%00", "../state.json", "a" * 5000])
def test_nothing_else_is(path, client, db):
    assert client.get(f"/static/{path}").status_code == 404


def test_a_script_imports_the_scripts_of_its_own_release(tmp_path):
    source = FileSystemStorage(settings.BASE_DIR / "static")
    storage = ReleaseFilesStorage(tmp_path)
    scripts = {f"js/{name}": (source, f"js/{name}") for name in source.listdir("js")[1]}
    list(storage.post_process(scripts))
    collected = [tmp_path / storage.stored_name(name) for name in scripts]
    imported = {name for file in collected for name in re.findall(r'"\./(.+\.js)"', file.read_text())}
    assert set() < imported <= {file.name for file in collected}


def test_files_are_whole_while_they_are_collected_again(tmp_path, settings):
    """Two releases share most files, so the old one serves them while the new one collects them."""
    settings.DEMO = False
    source = FileSystemStorage(tmp_path / "source")
    storage = ReleaseFilesStorage(tmp_path / "collected")
    source.save("a.css", ContentFile("a { color: #abcdef }\n" * 10_000))

    def collect() -> list[Path]:
        return [Path(storage.path(name)) for _path, name, _done in storage.post_process({"a.css": (source, "a.css")})]

    files = collect()
    ended = threading.Event()
    assert {file.suffix for file in files} == {".css", ".gz", ".br"}
    whole = [file.read_bytes() for file in files]

    def collect_again() -> None:
        for _ in range(10):
            collect()
        ended.set()

    collecting = threading.Thread(target=collect_again)
    collecting.start()
    while not ended.is_set():
        assert [file.read_bytes() for file in files] == whole
    collecting.join()
