"""Tests that packages import only from lower layers (docs/architecture.md), and that the tests mirror them."""

import ast
import re
from functools import cache
from graphlib import TopologicalSorter
from pathlib import Path

import pytest
from django.apps import apps

pytestmark = pytest.mark.lint

ROOT = Path(__file__).resolve().parent.parent
BASE = {"cluster_portal.base", "cluster_portal.country"}
MIDDLE = {
    "cluster_portal.identity",
    "cluster_portal.page_cache",
    "cluster_portal.mail",
    "cluster_portal.desk",
}
BELOW = {*BASE, *MIDDLE, "cluster_portal.operations", "cluster_portal.reports"}
SEES = {
    "cluster_portal.base": set(),
    "cluster_portal.formats": set(),
    "cluster_portal.country": {"cluster_portal.base"},
    "cluster_portal.page_cache": BASE,
    "cluster_portal.identity": {*BASE, "cluster_portal.page_cache", "cluster_portal.desk"},
    "cluster_portal.desk": BASE,
    "cluster_portal.mail": BASE | MIDDLE,
    "cluster_portal.operations": {*BASE, *MIDDLE},
    "cluster_portal.reports": {*BASE, *MIDDLE, "cluster_portal.operations"},
    "cluster_portal.local_services": BASE,
    "members": BELOW,
    "news": {*BELOW, "members"},
    "applications": {*BELOW, "members", "news"},
}


def room(module: str) -> str | None:
    """Return the layered package that contains `module`, or None for third-party and top-level modules."""
    return next((name for name in SEES if module == name or module.startswith(f"{name}.")), None)


@cache
def imports(path: Path) -> list[tuple[int, str]]:
    """Return (line, module) for each import in a file, except those under TYPE_CHECKING, which never run."""
    tree = ast.parse(path.read_text())
    for_types = {
        inner
        for node in ast.walk(tree)
        if isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING"
        for inner in ast.walk(node)
    }
    found = []
    for node in ast.walk(tree):
        if node in for_types:
            continue
        if isinstance(node, ast.ImportFrom) and node.module:
            found += [(node.lineno, f"{node.module}.{alias.name}") for alias in node.names]
        elif isinstance(node, ast.Import):
            found += [(node.lineno, alias.name) for alias in node.names]
    return found


@pytest.mark.parametrize("name", SEES)
def test_a_room_imports_only_what_is_below_it(name):
    """Every package may import `cluster_portal.__version__`, which belongs to no layer."""
    files = sorted((ROOT / name.replace(".", "/")).rglob("*.py"))
    assert files
    wrong = [
        f"{path.relative_to(ROOT)}:{line} imports {module}"
        for path in files
        for line, module in imports(path)
        if module.split(".")[0] in ("cluster_portal", "members", "news", "applications")
        if module != "cluster_portal.__version__" and room(module) not in {name, *SEES[name]}
    ]
    assert wrong == []


MEMBERS_ROOMS = [
    "management",
    "templatetags",
    "desk",
    "import_export",
    "mail",
    "fees",
    "figures",
    "accounts",
    "organisation",
    "vocabulary",
    "directory",
    "contacts",
    "privacy",
    "people",
    "migrations",
    "models",
    "demo_drawings",
]
# The pages may import from every layer. The other two are no part of the running portal.
WITHOUT_LAYER = {"cluster_portal.pages", "deploy", "tests"}


def test_every_package_has_a_layer():
    packages = {path.parent.name for path in ROOT.glob("*/__init__.py")} - {"cluster_portal"}
    for parent in ("cluster_portal", "members"):
        packages |= {".".join(path.relative_to(ROOT).parts[:2]) for path in ROOT.glob(f"{parent}/*/**/*.py")}
    assert packages == {*SEES, *WITHOUT_LAYER, *(f"members.{name}" for name in MEMBERS_ROOMS)}


@pytest.mark.parametrize("name", MEMBERS_ROOMS[1:])
def test_the_rooms_of_members_read_from_top_to_bottom(name):
    above = tuple(f"members.{one}." for one in MEMBERS_ROOMS[: MEMBERS_ROOMS.index(name)])
    files = sorted((ROOT / "members" / name).rglob("*.py"))
    assert files
    wrong = [
        f"{path.relative_to(ROOT)}:{line} imports {module}"
        for path in files
        for line, module in imports(path)
        if f"{module}.".startswith(above)
    ]
    assert wrong == []


def test_no_modules_import_each_other_in_a_circle():
    paths = {
        ".".join(path.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__"): path
        for package in ("applications", "cluster_portal", "members", "news")
        for path in (ROOT / package).rglob("*.py")
    }
    graph = TopologicalSorter()
    for module, path in paths.items():
        imported = {name if name in paths else name.rpartition(".")[0] for _line, name in imports(path)}
        graph.add(module, *imported & paths.keys())
    # Sorting raises a CycleError that names the modules of a circle.
    assert set(graph.static_order()) == set(paths)


def test_what_the_verbs_of_an_application_need_knows_no_forms_and_pages():
    """The verbs, their emails and minutes, and the models must not import forms or views."""
    below = {"models", "workflow", "minutes.py", "minutes_text.py", "emails.py", "vote_links.py", "submitted_copy.py"}
    wrong = [
        f"{path.relative_to(ROOT)}:{line} imports {module}"
        for path in sorted((ROOT / "applications").rglob("*.py"))
        if path.relative_to(ROOT).parts[1] in below
        for line, module in imports(path)
        if module.startswith(("applications.form.", "applications.ballot.", "applications.desk."))
    ]
    assert wrong == []


# These are the URL namespaces and table prefixes by which code could refer to an app without importing it.
KNOWN_AS = {"members": ("members",), "news": ("news",), "applications": ("applications", "ballots")}


def known_above(name: str) -> tuple[str, ...]:
    return tuple(word for room, words in KNOWN_AS.items() if room != name and room not in SEES[name] for word in words)


def accessors_above(name: str) -> set[str]:
    """Return the reverse accessors that lead from models in this layer or below to models in a higher one."""
    return {
        str(relation.get_accessor_name())
        for model in apps.get_models()
        if room(model.__module__) in {name, *SEES[name]}
        for relation in model._meta.related_objects
        if room(relation.related_model.__module__) not in {name, *SEES[name], None}
    }


@pytest.mark.parametrize("name", SEES)
def test_a_room_knows_nothing_above_it_by_name(name):
    """A package must not name a higher layer's URL, table, model or reverse accessor. Migrations are exempt."""
    words = re.compile(rf"\b(?:{'|'.join(known_above(name)) or '(?!)'})(?::[a-z]|_[a-z]+\b|\.[A-Z])")
    accessors = accessors_above(name)
    wrong = []
    for path in sorted((ROOT / name.replace(".", "/")).rglob("*.py")):
        for node in ast.walk(ast.parse(path.read_text())) if "migrations" not in path.parts else ():
            if isinstance(node, ast.Constant) and isinstance(node.value, str) and words.search(node.value):
                wrong.append(f"{path.relative_to(ROOT)}:{node.lineno} names {node.value!r}")
            elif isinstance(node, ast.Attribute) and node.attr in accessors:
                wrong.append(f"{path.relative_to(ROOT)}:{node.lineno} reaches for {node.attr}")
    assert wrong == []


def test_nothing_imports_from_a_test_file_or_a_conftest():
    """What several files need belongs in `tests/support/`."""
    wrong = [
        f"{path.relative_to(ROOT)}:{line} imports {module}"
        for package in sorted(ROOT.glob("*/__init__.py"))
        for path in sorted(package.parent.rglob("*.py"))
        for line, module in imports(path)
        if any(part == "conftest" or part.startswith("test_") for part in module.split("."))
    ]
    assert wrong == []


# These folders of `tests/` serve the whole project.
WITHOUT_PACKAGE = {"benchmarks", "fuzzing", "journeys", "released", "screenshots", "support"}


def test_every_test_folder_mirrors_a_package():
    folders = {path.parent.relative_to(ROOT / "tests") for path in ROOT.glob("tests/*/**/*.py")}
    assert folders
    wrong = [
        f"tests/{folder}"
        for folder in sorted(folders)
        if folder.parts[0] not in WITHOUT_PACKAGE and not any((ROOT / folder).glob("**/*.py"))
    ]
    assert wrong == []
