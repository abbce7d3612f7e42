import pytest
from django.db.models import F

from cluster_portal.mail.labels import Label
from members.models import Member
from tests.support import factories


def test_a_label_is_built_as_released_databases_hold_it():
    assert Label.of("account") == "account"
    assert Label.of("question:3", "member", 12) == "question:3:member:12"


def test_a_prefix_ends_with_a_colon():
    assert Label.prefix("questions", 1) == "questions:1:"


@pytest.mark.django_db
def test_the_database_builds_the_same_label():
    member = factories.member()
    assert Member.objects.values_list(Label.in_sql("member", F("pk")), flat=True).get() == f"member:{member.pk}"


@pytest.mark.parametrize(
    ("stored", "name", "pk"),
    [
        ("member:12", "member", 12),
        ("proposal:post:7", "proposal", 7),
        ("account", "account", 0),
        ("month:2026-01", "month", 0),
        ("fee:", "fee", 0),
        ("", "", 0),
    ],
)
def test_any_stored_string_can_be_read(stored, name, pk):
    assert Label(stored).name == name
    assert Label(stored).pk == pk
