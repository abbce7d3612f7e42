"""Tests of collecting static files, and of serving them while one release replaces another."""

import re
import threading
from pathlib import Path

import pytest
from django.conf import settings
from django.core.files.base import ContentFile
from django.core.files.storage import FileSystemStorage
from django.core.management import call_command

from cluster_portal.identity import colours
from cluster_portal.static_files import ReleaseFilesStorage, inline_imports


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


@pytest.fixture
def styles(tmp_path, settings) -> Path:
    """Make `collectstatic` work as on a server, on a style sheet of two parts, and return that style sheet's folder."""
    source = FileSystemStorage(tmp_path / "source")
    source.save("css/all.css", ContentFile('@import url("parts/b.css");\n@import url("parts/a.css");\np {}\n'))
    source.save("css/parts/a.css", ContentFile("a {}\n"))
    source.save("css/parts/b.css", ContentFile("b {}\n"))
    source.save("img/line.svg", ContentFile("<svg/>"))
    settings.STATICFILES_DIRS = [source.location]
    settings.STATICFILES_FINDERS = ["django.contrib.staticfiles.finders.FileSystemFinder"]
    settings.STATIC_ROOT = tmp_path / "collected"
    settings.STORAGES = {
        **settings.STORAGES,
        "staticfiles": {"BACKEND": "cluster_portal.static_files.ReleaseFilesStorage"},
    }
    return Path(source.path("css"))


def collected_file(name: str = "css/all.css") -> Path:
    """Run `collectstatic` and return the file that pages would load for `name`."""
    call_command("collectstatic", interactive=False, verbosity=0)
    storage = ReleaseFilesStorage()
    return Path(storage.path(storage.stored_name(name)))


def test_imports_are_inlined_in_their_order(styles):
    assert collected_file().read_text() == "b {}\na {}\np {}\n"


def test_a_part_of_a_part_still_finds_its_pictures(styles):
    (styles / "parts/b.css").write_text('@import url("c.css");')
    (styles / "parts/c.css").write_text('b { mask: url("../../img/line.svg"), url("data:,a//b"), url("#c") }')
    urls = re.findall(r'url\("(.+?)"\)', collected_file().read_text())
    assert urls == [f"../img/{collected_file('img/line.svg').name}", "data:,a//b", "#c"]


def test_comments_are_left_out_and_strings_are_not(styles):
    (styles / "all.css").write_text("""/* It's off:\n@import url("gone.css"); */\na {\n  content: "/* ✓ */" '/*';\n}""")
    assert collected_file().read_text() == """a {content: "/* ✓ */" '/*';}"""


def test_a_changed_part_gives_a_new_name_and_the_old_release_keeps_its_file(styles):
    old = collected_file()
    assert collected_file() == old
    (styles / "parts/a.css").write_text("i {}\n")
    new = collected_file()
    assert (old.read_text(), new.read_text()) == ("b {}\na {}\np {}\n", "b {}\ni {}\np {}\n")


@pytest.mark.parametrize("rule", ['@import "parts/a.css";', '@import url("parts/a.css") print;'])
def test_an_import_that_cannot_be_inlined_stops_collecting(rule, styles):
    (styles / "all.css").write_text(rule)
    with pytest.raises(ValueError, match=r"Write each import in css/all\.css"):
        collected_file()


@pytest.mark.lint
def test_every_style_sheet_reaches_a_page():
    source = FileSystemStorage(settings.BASE_DIR / "static")
    templates = "".join(path.read_text() for path in (settings.BASE_DIR / "templates").rglob("*.html"))
    linked = "".join(inline_imports(source, name) for name in set(re.findall(r'static "(css/.+?)"', templates)))
    names = [str(path.relative_to(source.location)) for path in Path(source.path("css")).rglob("*.css")]
    # Inlining rewrites URLs, so only the text before the first one is compared.
    assert [name for name in names if inline_imports(source, name).partition("url(")[0] not in linked] == []


def test_contrast_is_calculated_with_the_colours_of_the_style_sheets():
    light = (settings.BASE_DIR / "static/css/shared/colours.css").read_text()
    dark = (settings.BASE_DIR / "static/css/shared/colours-dark.css").read_text()
    assert f"--dark-ink: {colours.TEXT_COLOUR};" in light
    assert f"--soft: {colours.GREY_PANEL};" in light
    assert f"--soft: {colours.LIGHTEST_DARK_PANEL};" in dark


def test_the_portals_own_style_sheets_can_be_collected(styles, settings):
    """Other tests serve the sources, so they would not notice a wrong URL in a style sheet."""
    settings.STATICFILES_DIRS = [(folder, settings.BASE_DIR / "static" / folder) for folder in ("css", "img")]
    assert re.search(r'url\("\.\./\.\./img/line\.\w{12}\.svg"\)', collected_file("css/site/site.css").read_text())
