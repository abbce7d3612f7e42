"""Tests of what `portal doctor` advises about the portal's variables."""

from cluster_portal.operations.checks import configuration
from cluster_portal.operations.checks.finding import State


def test_a_trial_on_the_internet_is_advised_to_move_to_a_server(settings):
    settings.DEMO = False
    settings.TRIAL = True
    settings.SITE_URL = "https://klasteris.example.org"
    finding = configuration.purpose()
    assert finding.state == State.WARNING
    assert "Move to a server" in finding.remedy
    # `make run` sets this variable itself.
    assert "TRIAL=0" not in finding.remedy
