"""Tests that a count is read alike wherever it is typed."""

import pytest
from django.core.exceptions import ValidationError
from django.utils import translation

from applications.desk.steps import IN_ORDER
from applications.form.forms import OrganisationForm
from applications.models import Application, DecisionRule
from members.fees.desk.settings_form import FeeClassRow, FeeSettingsForm
from members.figures.forms import FiguresForm
from members.models import Member
from news.events.desk.head_count import EnterHeadCount
from news.models import Post, Proposal
from tests.support import factories
from tests.support.forms import filled_in

COUNTS = [
    Member._meta.get_field("employees").formfield(),
    Application._meta.get_field("employees").formfield(),
    Post._meta.get_field("places").formfield(),
    Proposal._meta.get_field("places").formfield(),
    DecisionRule._meta.get_field("voting_days").formfield(),
    DecisionRule._meta.get_field("objection_hours").formfield(),
    OrganisationForm.base_fields["employees"],
    FiguresForm.base_fields["employees"],
    FeeClassRow.base_fields["from_employees"],
    FeeSettingsForm.base_fields["days_to_pay"],
    EnterHeadCount.base_fields["head_count"],
    *(step.base_fields["days"] for step in IN_ORDER if "days" in step.base_fields),
]


@pytest.mark.parametrize(("language", "typed"), [("lt", "2.000"), ("lt", "2 000"), ("en", "2,000"), ("en", " 2000 ")])
def test_a_count_may_have_its_thousands_separated(language, typed):
    with translation.override(language):
        assert {field.to_python(typed) for field in COUNTS} == {2000}


@pytest.mark.parametrize(("language", "typed"), [("en", "2.000"), ("lt", "2,000"), ("lt", "2.5"), ("lt", "9" * 9000)])
def test_what_is_not_clearly_a_count_is_refused(language, typed):
    for field in COUNTS:
        with translation.override(language), pytest.raises(ValidationError):
            field.to_python(typed)


@pytest.mark.django_db
@pytest.mark.parametrize(("typed", "saved"), [({}, 1234567), ({"employees": "2.000"}, 2000)])
def test_the_desk_saves_a_stored_count_untouched_and_reads_a_typed_one(desk, typed, saved):
    page = f"/admin/members/member/{factories.member('Alfa', employees=1234567).pk}/change/"
    assert desk.post(page, filled_in(desk.get(page), "seen") | typed).status_code == 302
    assert Member.objects.get().employees == saved
