import json
from datetime import date
from zipfile import ZIP_DEFLATED, ZipFile

import pytest
from django.core.management import call_command

from cluster_portal.desk.models import Task
from cluster_portal.identity.models import Identity
from cluster_portal.pages.moving.file import CONTENTS
from cluster_portal.pages.moving.tables import MOVING
from members.models import Member
from news.models import Post
from tests.support.paths import ROOT

RELEASED = ROOT / "tests/released/1.7.0.portal"


@pytest.mark.slow
def test_the_first_file_of_a_trial_still_loads(bare, superuser, client):
    call_command("load_trial", RELEASED)
    # A table that was added since must be named here.
    assert [model for model in MOVING if not model.objects.exists()] == []
    assert Identity.objects.get().admitting_body == "board"
    assert Member.objects.exclude(logo="").count() == 28
    assert "Protokolas" in client.get("/naujienos/paroda/").text


@pytest.mark.slow
@pytest.mark.parametrize(("last_day", "status"), [("2020-01-01", "members"), ("2999-01-01", "draft")])
def test_a_joint_project_in_an_older_file_becomes_a_project(bare, superuser, tmp_path, last_day, status):
    """A call whose last day is ahead moves as a draft with a task, and so does its project."""
    with ZipFile(RELEASED) as released, ZipFile(tmp_path / "old.portal", "w", ZIP_DEFLATED) as changed:
        contents = json.loads(released.read(CONTENTS))
        [call] = [row["fields"] for row in contents["rows"] if row["fields"].get("is_call")]
        call |= {"outcome": "Laimėjome", "outcome_on": "2026-05-05", "answer_by": last_day}
        changed.writestr(CONTENTS, json.dumps(contents))
        for name in set(released.namelist()) - {CONTENTS}:
            changed.writestr(name, released.read(name))
    call_command("load_trial", tmp_path / "old.portal")
    [project] = Post.objects.projects()
    assert (project.starts_on, project.members_only, len(project.participants)) == (date(2026, 5, 5), True, 1)
    tasks = Task.objects.filter(text__contains=project.title_lt)
    assert (project.status, tasks.count()) == (status, 2 if status == "draft" else 0)
