"""Remove the addresses that were once an account's primary one. Before version 2.1.0 they stayed, and logged in."""

from django.db import migrations

# The record of a change is deleted after 180 days. But an account's first address was its primary one.
REMOVE = """
    DELETE FROM account_emailaddress AS former
    USING account_emailaddress AS present
    WHERE present.user_id = former.user_id AND present."primary" AND NOT former."primary" AND (
        former.id = (SELECT min(id) FROM account_emailaddress WHERE user_id = former.user_id) OR EXISTS (
            SELECT FROM members_accountchange
            WHERE user_id = former.user_id AND what = 'email_changed' AND lower(old_address) = lower(former.email)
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
