"""The result type of health checks."""

from dataclasses import dataclass
from enum import IntEnum


class State(IntEnum):
    """The severity of a finding. The worst one is the exit status of `manage.py doctor`."""

    OK = 0
    WARNING = 1
    FAULT = 2


@dataclass(frozen=True)
class Finding:
    """The result of a health check: its state, a one-line description, and advice on how to fix a problem."""

    state: State
    found: str
    remedy: str = ""
    # `run_health_checks()` sets this to the name of the check's function.
    check: str = ""

    def as_json(self) -> dict[str, str]:
        return {"state": self.state.name.lower(), "found": self.found, "remedy": self.remedy}


def ok_finding(found: str, remedy: str = "") -> Finding:
    """Return the result of a health check that has passed. `found` describes what the check saw."""
    return Finding(State.OK, found, remedy)


def warning_finding(found: str, remedy: str = "") -> Finding:
    """Return a health check result with the state WARNING. `found` is the problem, and `remedy` how to fix it."""
    return Finding(State.WARNING, found, remedy)


def fault_finding(found: str, remedy: str = "") -> Finding:
    """Return a health check result with the state FAULT. `found` is the problem, and `remedy` how to fix it."""
    return Finding(State.FAULT, found, remedy)
