"""Convert the rows that earlier releases stored in a form of their own."""

from django.db import migrations

OUTCOME_KEYS = """
    unread failed_cells answers ticks has_sentences changes cells errors refused added updated unchanged alike
    kept_columns new_members completed_members differences gone renamed inactive outdated_english to_suspend
    missing_founders left_out left_out_values skipped_cells unknown_choices offers_title without_room
    category_title without_category noted sample_note consequences without_address leaves_out
""".split()


class Migration(migrations.Migration):
    old_code_works = False

    dependencies = [
        ('members', '0041_had_contact'),
    ]

    operations = [
        # Versions before 1.3.0 did not record what moved to a new address. With an empty record, an undo within the
        # 72 hours takes back whatever the account has at that address.
        migrations.RunSQL(
            """
            UPDATE members_accountchange SET move_record = '{"rows": {}, "choices": {}, "is_shared": null}'
            WHERE what = 'email_changed' AND move_record IS NULL AND stopped_at IS NULL
            """,
            migrations.RunSQL.noop,
        ),
        # Version 1.2.0 stored only the last day that the statements covered. No statement has a day before 2000.
        migrations.RunSQL(
            """
            INSERT INTO members_statementperiod (iban, start, "end")
            SELECT iban, timestamp '2000-01-01' AT TIME ZONE 'Europe/Vilnius',
                (statement_until + 1)::timestamp AT TIME ZONE 'Europe/Vilnius'
            FROM members_feesettings
            WHERE statement_until >= '2000-01-01' AND NOT EXISTS (SELECT FROM members_statementperiod)
            """,
            migrations.RunSQL.noop,
        ),
        # A waiting upload was checked by other rules. The result of an import stays, without what no page shows.
        migrations.RunSQL("DELETE FROM members_upload WHERE state <> 'imported'", migrations.RunSQL.noop),
        migrations.RunSQL(
            [
                (
                    """
                    UPDATE members_upload SET outcome = (
                        SELECT coalesce(jsonb_object_agg(key, value), '{}') FROM jsonb_each(outcome) WHERE key = ANY (%s)
                    )
                    """,
                    [OUTCOME_KEYS],
                )
            ],
            migrations.RunSQL.noop,
        ),
    ]
