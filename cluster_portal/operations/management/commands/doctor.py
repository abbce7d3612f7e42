"""Checks the portal's health and prints one line per check."""

import json
import sys
from argparse import ArgumentParser
from typing import Any

from django.core.management.base import BaseCommand

from cluster_portal.operations.checks import CHECKS, OF_DATABASE, run_health_checks, worst_state
from cluster_portal.operations.checks.finding import Finding, State
from cluster_portal.operations.checks.history import check_seal_exists


class Command(BaseCommand):
    help = "Checks the portal; exit status 0: all is well, 1: a warning, 2: a fault."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--json", action="store_true", help="for programs")
        parser.add_argument(
            "--seal", nargs="+", metavar="VALUE", help="the value from a monthly email: is it still in the record?"
        )

    def handle(self, *args: Any, **options: Any) -> None:
        """Run all health checks and print the results. Exit with status 1 for a warning and 2 for a fault.

        Without --json each result is printed at once, because an unreachable server takes seconds to time out.
        """

        # The output names each check after its function.
        def seal() -> Finding:
            """Check that the checksum of the history that was given with --seal is still in the database."""
            return check_seal_exists(options["seal"])

        checks = [*CHECKS, *OF_DATABASE]
        if options["seal"]:
            checks.append(seal)
        found = []
        for finding in run_health_checks(checks):
            found.append(finding)
            if not options["json"]:
                line = f"{finding.state.name.lower():8}{finding.check}: {finding.found}"
                if finding.remedy:
                    line += f" → {finding.remedy}"
                self.stdout.write(line)
        state = worst_state(found)
        if options["json"]:
            results = [{"check": finding.check, **finding.as_json()} for finding in found]
            report = {"state": state.name.lower(), "checks": results}
            self.stdout.write(json.dumps(report, ensure_ascii=False, indent=2))
        if state != State.OK:
            sys.exit(state)
