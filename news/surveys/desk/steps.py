"""The coordinator's steps on a survey."""

from cluster_portal.desk.steps import Step

STEPS: dict[str, type[Step]] = {}
