"""Tests that the files, code, tests and figures named in the documents exist."""

import re
import subprocess
import tomllib
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest
from django.apps import apps
from django.db.migrations import RunSQL
from django.db.migrations.loader import MigrationLoader
from django.utils.module_loading import import_string

from cluster_portal.identity.cluster_file import TABLES

pytestmark = pytest.mark.lint

ROOT = Path(__file__).resolve().parent.parent
APPS = ("applications", "cluster_portal", "members", "news")


def files_in_apps(pattern: str) -> list[str]:
    """Return the paths of the apps' files that match the pattern at any depth."""
    return sorted(str(path.relative_to(ROOT)) for app in APPS for path in (ROOT / app).rglob(pattern))


READMES = files_in_apps("README.md")
PAGES = sorted(str(path.relative_to(ROOT)) for path in [*ROOT.glob("*.md"), *ROOT.glob("docs/*.md")])
DOCUMENTS = {name: (ROOT / name).read_text() for name in [*PAGES, *READMES]}
ABOUT_THE_CODE = ["CONTRIBUTING.md", "docs/api.md", "docs/architecture.md", "docs/decisions.md", *READMES]
SQL_FILES = files_in_apps("sql/*.sql")
SQL_DEFINITION = re.compile(
    r"^\s*(CREATE|DROP)(?: OR REPLACE)? (?:FUNCTION|AGGREGATE) (?:IF EXISTS )?(?:public\.)?(\w+)", re.M | re.I
)
FENCED = re.compile(r"```.*?```", re.S)
NAMED = re.compile(r"`(\w[\w./-]*(?:\.(?:py|md|sql|html|typ|toml)|/))`")
LINKED = re.compile(r"\]\(([^):#]*)(?:#([\w-]+))?\)")


@cache
def project_paths() -> set[str]:
    """Return the paths of all project files and folders. Folder paths end in a slash."""
    listed = subprocess.run(["git", "ls-files", "-co", "--exclude-standard"], cwd=ROOT, capture_output=True, text=True)
    files = {name for name in listed.stdout.splitlines() if (ROOT / name).exists()}
    return files | {f"{parent}/" for name in files for parent in Path(name).parents}


def missing(text: str, paths: set[str]) -> list[str]:
    """Return the paths named in `text` that match neither a project path nor the end of one."""
    return [
        named
        for named in NAMED.findall(FENCED.sub("", text))
        if not any(f"/{path}".endswith(f"/{named}") for path in paths)
    ]


@pytest.mark.parametrize("document", DOCUMENTS)
def test_every_path_that_a_document_names_is_there(document):
    assert missing(DOCUMENTS[document], project_paths()) == []


@cache
def words_of_the_code() -> set[str]:
    """Return every word in the project's Python and SQL files."""
    code = " ".join((ROOT / path).read_text() for path in project_paths() if path.endswith((".py", ".sql")))
    return set(re.findall(r"\w+", code))


@pytest.mark.parametrize("document", ABOUT_THE_CODE)
def test_every_name_of_the_code_that_a_document_names_is_there(document):
    names = set(re.findall(r"`@?(\w+)[`(]", DOCUMENTS[document]))
    assert names - words_of_the_code() == set()


def test_the_readme_links_to_every_page_and_the_map_to_the_rules_of_every_package():
    assert [page for page in PAGES if f"]({page})" not in DOCUMENTS["README.md"]] == ["README.md"]
    rules = [readme for readme in READMES if "/sql/" not in readme]
    assert [readme for readme in rules if f"](../{readme})" not in DOCUMENTS["docs/architecture.md"]] == []


def test_every_arrow_in_the_diagram_of_the_models_is_a_foreign_key():
    arrows = re.findall(r"(\w+) (-->|-\.->)(?:\|.+\|)? (\w+)", DOCUMENTS["docs/architecture.md"])
    assert len(arrows) > 15
    models = {model.__name__: model for model in apps.get_models()}
    for source, arrow, target in arrows:
        is_optional = arrow == "-.->"
        keys = [(field.related_model, field.null) for field in models[source]._meta.fields]
        assert (models[target], is_optional) in keys, (source, target)


def sql_scripts_in_order() -> Iterator[tuple[str, str]]:
    """Yield the path and the text of each SQL script that `migrate` runs. Inline SQL has its migration's path."""
    files = {(ROOT / name).read_text(): name for name in SQL_FILES}
    graph = MigrationLoader(None).graph
    plan = dict.fromkeys(key for leaf in graph.leaf_nodes() for key in graph.forwards_plan(leaf))
    for key in plan:
        migration = graph.nodes[key]
        own_path = migration.__module__.replace(".", "/") + ".py"
        for operation in migration.operations:
            if isinstance(operation, RunSQL):
                script = operation.sql
                if not isinstance(script, str):
                    script = "\n".join(map(str, script))
                yield files.get(script, own_path), script
    # The command itself runs these files, after the migrations.
    for name in ("cluster_portal/operations/sql/guards.sql", "cluster_portal/operations/sql/rights.sql"):
        yield name, (ROOT / name).read_text()


def sql_table(folder: str) -> list[str]:
    """Return a Markdown row for each function that the folder defines, with the file that last defines or drops it.

    Functions that are defined inside the migrations beside the folder count too.
    """
    own_folders = (folder, str(Path(folder).with_name("migrations")))
    names = set()
    current = {}
    for path, script in sql_scripts_in_order():
        for action, name in SQL_DEFINITION.findall(script):
            current[name] = f"`{path}`"
            if action.upper() == "DROP":
                current[name] = f"Dropped in `{path}`"
            if path.startswith(own_folders):
                names.add(name)
    return [f"| `{name}` | {current[name]} |" for name in sorted(names)]


@pytest.mark.parametrize("folder", sorted({str(Path(name).parent) for name in SQL_FILES}))
def test_an_sql_folder_says_which_file_has_the_current_version_of_each_function(folder):
    expected = sql_table(folder)
    listed = re.findall(r"^\| `.*", DOCUMENTS.get(f"{folder}/README.md", ""), re.M)
    assert listed == expected, "\n".join(expected)


def test_the_tables_of_sql_functions_take_every_sql_file_into_account():
    assert set(SQL_FILES) - {path for path, _script in sql_scripts_in_order()} == set()


def places(document: str) -> set[str]:
    """Return the link anchors of a document's headings."""
    headings = re.findall(r"^#+ (.+)$", FENCED.sub("", DOCUMENTS[document]), re.M)
    return {re.sub(r"[^\w -]", "", heading).lower().replace(" ", "-") for heading in headings}


@pytest.mark.parametrize("document", DOCUMENTS)
def test_every_link_leads_to_a_file_and_a_heading_that_are_there(document):
    for link, place in LINKED.findall(DOCUMENTS[document]):
        target = ((ROOT / document).parent / link).resolve() if link else ROOT / document
        assert target.exists(), link
        assert not place or place in places(str(target.relative_to(ROOT))), (link, place)


def test_every_document_that_the_code_names_is_there():
    pattern = rf"docs/\w[[:alnum:]_.-]*\.md|({'|'.join(APPS)})/[[:alnum:]_/]*README\.md"
    listed = subprocess.run(["git", "grep", "-ohE", pattern], cwd=ROOT, capture_output=True, text=True)
    assert set(listed.stdout.split()) - set(DOCUMENTS) == set()


def test_the_operations_guide_has_the_records_by_which_emails_are_known_as_genuine():
    text = DOCUMENTS["docs/operations.md"]
    assert re.findall(r'^\S+ +TXT +"v=(\w+)', text, re.M) == ["spf1", "DKIM1", "DMARC1"]


def test_the_guide_to_a_clusters_file_has_every_field():
    sections = re.split(r"^\| (.+) \| Meaning \|.*$", DOCUMENTS["docs/identity.md"], flags=re.M)[1:]
    explained = {}
    for heading, rows in zip(sections[::2], sections[1::2], strict=True):
        names = re.findall(r"`([\w*]+)`", " ".join(re.findall(r"^\| (.+?) \|", rows, re.M)))
        both = {name.replace("*", language) for name in names for language in ("lt", "en")}
        explained |= dict.fromkeys(re.findall(r"`\[(\w+)", heading), both)
    for name, table in TABLES.items():
        assert {*table.fields, *table.notes} - explained[name] == set(), name


def test_the_limits_that_the_documents_tell_are_those_of_the_code():
    limits = re.findall(r"\| (\d+)( MB)? \| `(\w+\.[\w.]+)` \|", "".join(DOCUMENTS.values()))
    assert len(limits) > 20
    for figure, unit, name in limits:
        module = "django.conf.settings" if name.startswith("settings.") else ""
        value = getattr(import_string(module), name.partition(".")[2]) if module else import_string(name)
        assert value == int(figure) * (1024**2 if unit else 1), name


def test_every_test_that_a_document_names_is_there():
    named = re.findall(r"`([\w/]+\.py)::(\w+)`", "".join(DOCUMENTS.values()))
    assert len(named) > 100
    for file, name in named:
        assert re.search(rf"^ *def test_{name}\(", (ROOT / "tests" / file).read_text(), re.M), (file, name)


# These are the requirements of OWASP ASVS 5.0.0 up to level 2.
ASVS = """
1.1.1-2 1.2.1-9 1.3.1-11 1.4.1-3 1.5.1-2 2.1.1-3 2.2.1-3 2.3.1-4 2.4.1 3.2.1-2 3.3.1-4 3.4.1-6 3.5.1-5 3.7.1-2
4.1.1-3 4.2.1 4.3.1-2 4.4.1-4 5.1.1 5.2.1-3 5.3.1-2 5.4.1-3 6.1.1-3 6.2.1-12 6.3.1-4 6.4.1-4 6.5.1-5 6.6.1-3
6.8.1-4 7.1.1-3 7.2.1-4 7.3.1-2 7.4.1-5 7.5.1-2 7.6.1-2 8.1.1-2 8.2.1-3 8.3.1 8.4.1 9.1.1-3 9.2.1-4 10.1.1-2
10.2.1-2 10.3.1-4 10.4.1-11 10.5.1-5 10.6.1-2 10.7.1-3 11.1.1-2 11.2.1-3 11.3.1-3 11.4.1-4 11.5.1 11.6.1
12.1.1-3 12.2.1-2 12.3.1-4 13.1.1 13.2.1-5 13.3.1-2 13.4.1-5 14.1.1-2 14.2.1-4 14.3.1-3 15.1.1-3 15.2.1-3
15.3.1-7 16.1.1 16.2.1-5 16.3.1-4 16.4.1-3 16.5.1-3 17.1.1 17.2.1-4 17.3.1-2
"""
REASONS = ("Operator's responsibility", "Accepted risk")


def requirements() -> set[str]:
    """Expand the ranges in `ASVS` to single requirement numbers."""
    found = set()
    for numbers in ASVS.split():
        section, _dot, run = numbers.rpartition(".")
        first, _hyphen, last = run.partition("-")
        found |= {f"{section}.{number}" for number in range(int(first), int(last or first) + 1)}
    return found


def rows() -> list[tuple[str, list[str]]]:
    """Return each number in the ASVS tables with the other cells of its row. It may stand for a section or chapter."""
    lines = re.findall(r"^\| (\d[\d., ]*) \|(.*)\|$", DOCUMENTS["docs/asvs.md"], re.M)
    return [
        (number, [cell.strip() for cell in cells.split("|")])
        for numbers, cells in lines
        for number in numbers.split(", ")
    ]


def test_every_requirement_of_asvs_is_answered():
    answered = [number for number, _cells in rows()]
    assert [
        one for one in requirements() if sum(one == row or one.startswith(f"{row}.") for row in answered) != 1
    ] == []
    assert [row for row in answered if not any(one == row or one.startswith(f"{row}.") for one in requirements())] == []


def test_what_is_called_met_is_proved():
    rules = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["ruff"]["lint"]["select"]
    not_applicable = DOCUMENTS["docs/asvs.md"].partition("## Requirements that do not apply")[2]
    for number, cells in rows():
        if len(cells) == 1:
            assert f"| {cells[0]} |" in not_applicable, number
            continue
        _asks, how, proof = cells
        if not proof:
            assert how.startswith(REASONS), number
            continue
        codes = re.findall(r"`make lint` \((\w+)\)", proof)
        assert all(code.startswith(tuple(rules)) for code in codes), number
        assert codes or "::" in proof, number
