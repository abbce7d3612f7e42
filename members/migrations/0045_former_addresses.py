"""Remove the addresses that were once an account's primary one. Before version 2.1.0 they stayed, and logged in."""

from django.db import migrations

# Only the record of a change, which is kept for 180 days, tells such an address from a spare one. An older account may
# have lost that record, so it keeps only its primary address. A spare one can be added again.
REMOVE = """
    DELETE FROM account_emailaddress AS former
    WHERE NOT former."primary" AND (
        EXISTS (
            SELECT FROM members_accountchange
            WHERE user_id = former.user_id AND what = 'email_changed' AND lower(old_address) = lower(former.email)
        ) OR EXISTS (
            SELECT FROM account_emailaddress AS present JOIN members_user AS account ON account.id = present.user_id
            WHERE account.id = former.user_id AND present."primary"
                AND account.date_joined < now() - interval '180 days'
        )
    )
"""


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ("account", "0009_emailaddress_unique_primary_email"),
        ("members", "0044_postponed_layout"),
    ]

    operations = [migrations.RunSQL(REMOVE, migrations.RunSQL.noop)]
