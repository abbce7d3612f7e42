"""Test the conversion of what only earlier releases stored, by adding such rows to the archive of 1.8.0."""

import lzma
from datetime import date
from pathlib import Path

import pytest
from django.db import connection

from cluster_portal.identity.models import Identity
from cluster_portal.mail.models import Content, OutgoingMail
from cluster_portal.operations.backup import restoring
from cluster_portal.operations.seals import broken_seal_times
from members.fees.statements.periods import midnight
from members.import_export.outcome import Outcome
from members.models import AccountChange, Mailing, StatementPeriod, TagCoverage, Upload, User
from members.people.moving import move_data_back
from news.models import CallAnswer, Registration
from tests.support.restorable_portal import restorable

pytestmark = pytest.mark.slow
MISSING = 999_999
OLD_ROWS = f"""
    INSERT INTO mail_content_files (content_id, mailfile_id) SELECT {MISSING}, min(id) FROM mail_mailfile;
    INSERT INTO members_mailing_files (mailing_id, mailfile_id) SELECT {MISSING}, min(id) FROM mail_mailfile;
    INSERT INTO members_mailing_missed_members (mailing_id, member_id) SELECT min(id), {MISSING} FROM members_mailing;
    INSERT INTO members_tagcoverage (tag_id, covers, direct_words, all_words) VALUES ({MISSING}, '{{}}', '', '');
    UPDATE news_registration SET account_id = {MISSING} WHERE name = 'Mary Smith';
    UPDATE news_callanswer SET account_id = {MISSING};

    DELETE FROM members_statementperiod;
    UPDATE members_feesettings SET statement_until = '2026-06-30';

    INSERT INTO members_upload (person_id, name, encoding, titles, columns, rows, state, outcome, changed_at)
    SELECT id, 'nariai.csv', '', '[]', '[]', '[]', 'imported', '{{"added": 3, "changed_members": []}}', now()
    FROM members_user WHERE email = 'member@example.org';

    INSERT INTO members_accountchange (user_id, what, old_address, changed_at)
    SELECT id, 'email_changed', 'buves@example.org', now() FROM members_user WHERE email = 'applicant@example.org';
    UPDATE news_registration SET email = 'applicant@example.org' WHERE name = 'Mary Smith';

    UPDATE mail_content SET text = 'https://a.lt/en/confirm-data/1:a-B/ .', html = '<a href="/confirm-data/1:a-B/">'
    WHERE id IN (SELECT content_id FROM mail_outgoingmail WHERE id IN (1, 2));
    UPDATE mail_outgoingmail SET confidential = FALSE WHERE id IN (1, 2);
    UPDATE mail_outgoingmail SET status = 'failed', sent_at = NULL WHERE id = 2;

    UPDATE identity_identity SET admitting_body = '';
"""


@pytest.fixture
def upgraded(django_db_setup, django_db_blocker, tmp_path, monkeypatch, settings):
    archive = tmp_path / "released.tar"
    archive.write_bytes(lzma.decompress(Path(__file__).with_name("1.8.0.tar.xz").read_bytes()))
    load = restoring.load_database_dump

    def load_with_old_rows(*arguments):
        load(*arguments)
        with connection.cursor() as cursor:
            cursor.execute(OLD_ROWS)

    monkeypatch.setattr(restoring, "load_database_dump", load_with_old_rows)
    settings.ADMITTING_BODY = "board"
    with django_db_blocker.unblock(), restorable(tmp_path, archive):
        yield


def test_old_rows_are_converted_and_the_seals_stay_intact(upgraded):
    assert not Content.files.through.objects.filter(content=MISSING).exists()
    assert not Mailing.files.through.objects.filter(mailing=MISSING).exists()
    assert not Mailing.missed_members.through.objects.filter(member=MISSING).exists()
    assert not TagCoverage.objects.filter(tag=MISSING).exists()
    assert Registration.objects.get(name="Mary Smith").account is None
    assert {answer.account for answer in CallAnswer.objects.all()} == {None}

    period = StatementPeriod.objects.get()
    assert (period.start, period.end) == (midnight(date(2000, 1, 1)), midnight(date(2026, 7, 1)))

    assert Outcome.of(Upload.objects.get()).added == 3

    person = User.objects.get(email="applicant@example.org")
    move_data_back(person, AccountChange.objects.get(user=person, what="email_changed"))
    assert Registration.objects.get(name="Mary Smith").email == "buves@example.org"

    sent, failed = OutgoingMail.objects.filter(pk__in=[1, 2]).order_by("pk")
    assert (sent.text, sent.html) == ("https://a.lt/en/confirm-data/***/ .", '<a href="/confirm-data/***/">')
    assert (failed.confidential, failed.text) == (True, "https://a.lt/en/confirm-data/1:a-B/ .")

    assert Identity.objects.get().admitting_body == "board"
    assert broken_seal_times() == []
