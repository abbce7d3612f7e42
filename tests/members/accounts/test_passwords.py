"""Tests of which new passwords are rejected, and with which reason."""

import pytest
from django.contrib.auth.password_validation import validate_password
from django.core.exceptions import ValidationError

from tests.support import factories

pytestmark = pytest.mark.django_db

COMMON = "password_too_common"
OF_THE_CLUSTER = "password_of_the_cluster"


@pytest.mark.parametrize(
    ("password", "why"),
    [
        ("trys-arkliai", ""),
        ("kalnas ir dar 3 kalnai", ""),
        ("slėnis, kuriame lyja", ""),
        ("826401957326", ""),  # Any characters are allowed if the password is long enough.
        ("ąžuolas" * 20, ""),
        ("trys-arklia", "password_too_short"),
        ("Qwertyuiop-2026!", COMMON),
        ("Slaptazodis1", COMMON),
        ("slaptažodis123!", COMMON),
        ("ManoSlaptažodis2027", COMMON),
        ("Aš tave myliu 1", COMMON),
        ("Labas-rytas-123", COMMON),
        ("Žalgiris1944", COMMON),
        ("mano trys arkliai", ""),
        ("klasteris-2020", OF_THE_CLUSTER),
        ("SLENIS2026slenis", OF_THE_CLUSTER),
        ("Gamybos Inovacijų Slėnis", OF_THE_CLUSTER),
        ("2027_Zalioji-Girnapuse", OF_THE_CLUSTER),  # This contains a founder's name.
        ("portalas.slenis.lt", OF_THE_CLUSTER),
    ],
)
def test_a_password_that_is_guessed_first_is_refused_with_the_reason(password, why, settings):
    settings.SITE_URL = "https://portalas.slenis.lt"
    factories.founder("Žalioji girnapusė")
    refusals = []
    try:
        validate_password(password)
    except ValidationError as refused:
        refusals = [refusal.code for refusal in refused.error_list]
    assert refusals == ([why] if why else [])


def test_the_form_says_so_in_lithuanian(client, applicant):
    client.force_login(applicant)
    new = {"oldpassword": factories.PASSWORD, "password1": "klasteris-2020"}
    page = client.post("/paskyra/password/change/", new)
    assert "tokie spėjami pirmiausia" in page.content.decode()
