"""Registrations and answers refer to the account that made them."""

import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

# Colleagues may read a member's address, so its rows cannot be assigned to one account.
FILL = """
    UPDATE {table} AS response SET account_id = address.user_id
    FROM account_emailaddress AS address
    WHERE address.verified AND lower(address.email) = response.email
        AND NOT EXISTS (SELECT FROM members_member WHERE response.email IN (lower(contact_email), lower(email)))
        AND NOT EXISTS (SELECT FROM members_billing WHERE lower(email) = response.email)
"""


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('account', '0009_emailaddress_unique_primary_email'),
        ('members', '0032_any_phrase'),
        ('news', '0015_proposal_online_url'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AddField(
            model_name='callanswer',
            name='account',
            field=models.ForeignKey(db_constraint=False, editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to=settings.AUTH_USER_MODEL),
        ),
        migrations.AddField(
            model_name='registration',
            name='account',
            field=models.ForeignKey(db_constraint=False, editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to=settings.AUTH_USER_MODEL),
        ),
        migrations.RunSQL(FILL.format(table='news_callanswer'), migrations.RunSQL.noop),
        migrations.RunSQL(FILL.format(table='news_registration'), migrations.RunSQL.noop),
    ]
