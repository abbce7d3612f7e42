"""A pytest plugin that chooses the quick or the slow tier, and says in one line what was skipped."""

from collections import Counter

import pytest


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--tier", choices=["quick", "slow"], help="run only this tier, unless a path, -k, -m or --lf chooses the tests"
    )


def pytest_configure(config: pytest.Config) -> None:
    options = config.option
    has_paths = config.args_source is pytest.Config.ArgsSource.ARGS
    has_choice = has_paths or options.keyword or options.markexpr or config.getoption("lf", False)
    if options.tier and not has_choice:
        options.markexpr = {"quick": "not slow", "slow": "slow"}[options.tier]


@pytest.hookimpl(wrapper=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter):
    """Name the reasons for skipped tests below the list of durations, where they are seen."""
    yield
    skipped = terminalreporter.stats.get("skipped", [])
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    if reasons:
        counts = "; ".join(f"{count} because {reason}" for reason, count in reasons.most_common())
        terminalreporter.write_line(f"Skipped {counts}.", yellow=True)
