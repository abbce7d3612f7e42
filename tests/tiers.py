"""A pytest plugin that chooses a tier of tests, and says in one line what was skipped."""

from collections import Counter
from functools import cache
from pathlib import Path

import pytest

TESTS = Path(__file__).parent
MARKS_OF_TIER = {"lint": "lint", "quick": "not slow and not lint", "slow": "slow and not lint"}
# The quick tier: the main job, the table of permissions, the released surface and the core rules of each feature.
QUICK = {
    TESTS / name
    for name in (
        "journeys/test_story.py",
        "applications/ballot",
        "applications/desk/test_admission.py",
        "applications/desk/test_meetings.py",
        "applications/desk/test_terms.py",
        "applications/form/test_own_questions.py",
        "applications/form/test_views.py",
        "applications/workflow/test_early_end.py",
        "applications/workflow/test_open_ballot.py",
        "applications/workflow/test_random_terms.py",
        "applications/workflow/test_transitions.py",
        "applications/test_counting.py",
        "applications/test_rules.py",
        "applications/test_vote_links.py",
        "applications/questions/test_workflow.py",
        "test_permissions.py",
        "test_migrations.py",
        "released",
        "cluster_portal/base/text",
        "cluster_portal/desk/log/test_tracked_fields.py",
        "cluster_portal/desk/test_permissions.py",
        "cluster_portal/identity/test_cluster_file.py",
        "cluster_portal/mail/test_delivery.py",
        "cluster_portal/mail/test_outbox.py",
        "cluster_portal/operations/test_seals.py",
        "cluster_portal/page_cache/test_generation.py",
        "cluster_portal/reports/test_reports.py",
        "members/accounts/test_log_in_by_code.py",
        "members/desk/steps",
        "members/directory/test_api.py",
        "members/directory/test_search.py",
        "members/fees/statements",
        "members/fees/test_ledger.py",
        "members/fees/test_notices.py",
        "members/fees/test_yearly_amounts.py",
        "members/figures/test_totals.py",
        "members/import_export/test_importing.py",
        "members/organisation/test_editing.py",
        "members/people/test_representatives.py",
        "members/privacy/test_download_and_erasure.py",
        "members/test_fields.py",
        "news/calls/test_views.py",
        "news/desk/test_publishing.py",
        "news/events/test_registering.py",
        "news/proposals/test_proposing.py",
        "news/test_members_only.py",
        "news/test_post_queries.py",
    )
}


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--tier", choices=MARKS_OF_TIER, help="run only this tier, unless a path, -k, -m or --lf chooses the tests"
    )


def pytest_configure(config: pytest.Config) -> None:
    options = config.option
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    has_choice = has_paths or options.keyword or options.markexpr or config.getoption("lf", False)
    if options.tier and not has_choice:
        options.markexpr = MARKS_OF_TIER[options.tier]


@cache
def is_listed_as_quick(path: Path) -> bool:
    return any(place in QUICK for place in (path, *path.parents))


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    """Spare the short tiers from importing the files in which they have no test."""
    if collection_path.suffix != ".py":
        return None
    marks = config.option.markexpr
    if marks == MARKS_OF_TIER["quick"] and not is_listed_as_quick(collection_path):
        return True
    if marks == MARKS_OF_TIER["lint"] and b"mark.lint" not in collection_path.read_bytes():
        return True
    return None


def pytest_itemcollected(item: pytest.Item) -> None:
    """Give every test that is not listed to the slow tier, so that the tiers together run all tests."""
    if not is_listed_as_quick(item.path):
        item.add_marker(pytest.mark.slow)


@pytest.hookimpl(wrapper=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter):
    """Name the reasons for skipped tests below the list of durations, where they are seen."""
    yield
    skipped = terminalreporter.stats.get("skipped", [])
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    if reasons:
        counts = "; ".join(f"{count} because {reason}" for reason, count in reasons.most_common())
        terminalreporter.write_line(f"Skipped {counts}.", yellow=True)
