"""Tests that the lists of retired words find each kind of mistake and accept correct sentences."""

import pytest

from tests.catalogue import lithuanian_files
from tests.wording import ENGLISH, LITHUANIAN, faults


@pytest.mark.parametrize(
    ("words", "wrong", "right"),
    [
        (LITHUANIAN, "Gautas nepilnas failas.", "Gautas ne visas failas."),
        (LITHUANIAN, "Visas teisinis pavadinimas", "Visas juridinio asmens pavadinimas"),
        (LITHUANIAN, "Niekas neišsaugota.", "Nieko neišsaugota."),
        (LITHUANIAN, "Protokolas Nr. 7", "Protokolas Nr.\xa07"),
        (LITHUANIAN, "2020 m. balandžio 27 d.", "2020\xa0m. balandžio\xa027\xa0d."),
        (LITHUANIAN, "Atsakyti į kvietimą", "Priimti kvietimą"),
        (LITHUANIAN, "Kvietimas baigėsi", "Partnerių paieška baigėsi"),
        (LITHUANIAN, "Kaip prisijungti prie klasterio", "Bandyta prisijungti prie klasterio portalo"),
        (ENGLISH, "Answer the call", "Express interest"),
        (ENGLISH, "Year of foundation", "Year founded"),
        (ENGLISH, "The mail is sent.", "The email is sent by the mail server."),
        (ENGLISH, "%(count)s mail failed", "%(count)s email failed"),
        (ENGLISH, "Your e-mail address", "Your email address"),
        (ENGLISH, "Vote anew", "Vote again"),
    ],
)
def test_a_mistake_is_named_and_its_correction_is_not(words, wrong, right):
    assert len(list(faults(words, wrong))) == 1
    assert list(faults(words, right)) == []


def test_the_clusters_files_and_the_demo_are_read():
    read = {path.name for path, _place, text in lithuanian_files() if text}
    assert read >= {"gamybos-inovaciju-slenis.toml", "seed_demo.py", "seed_demo.toml", "ballot_reminder_lt.txt"}
