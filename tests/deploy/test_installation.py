"""Tests of which cluster the installer loads. The drill runs the whole installer."""

import pytest

from deploy import installation


@pytest.mark.parametrize(
    ("was_new", "has_cluster", "seeds"), [(False, False, True), (False, True, False), (True, False, False)]
)
def test_the_default_cluster_goes_only_into_an_empty_server_that_never_had_the_option_new(
    monkeypatch, tmp_path, was_new, has_cluster, seeds
):
    commands = []
    monkeypatch.setattr(installation, "run", lambda *command: commands.append(command))
    monkeypatch.setattr(installation, "_has_cluster", lambda: has_cluster)
    monkeypatch.setattr(installation, "STARTS_EMPTY", tmp_path / "starts-empty")
    if was_new:
        installation.remember_empty_start()
    installation._migrate_and_load_cluster(None)
    assert (("portal", "seed-cluster") in commands) == seeds
