import pytest
from django.core.management import call_command

from cluster_portal.identity.models import Identity
from cluster_portal.pages.moving.tables import MOVING
from members.models import Member
from tests.support.paths import ROOT


@pytest.mark.slow
def test_the_first_file_of_a_trial_still_loads(bare, superuser, client):
    call_command("load_trial", ROOT / "tests/released/1.7.0.portal")
    # A table that was added since must be named here.
    assert [model for model in MOVING if not model.objects.exists()] == []
    assert Identity.objects.get().admitting_body == "board"
    assert Member.objects.exclude(logo="").count() == 28
    assert "Protokolas" in client.get("/naujienos/paroda/").text
