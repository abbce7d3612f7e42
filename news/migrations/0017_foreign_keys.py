"""A registration or an answer stays without its account if an earlier release has deleted that."""

import django.db.models.deletion
import pgtrigger.migrations
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = False

    dependencies = [
        ('news', '0016_account_of_a_response'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.RunSQL(
            """
            SET CONSTRAINTS ALL IMMEDIATE;
            UPDATE news_callanswer SET account_id = NULL
                WHERE account_id IS NOT NULL AND NOT EXISTS (SELECT FROM members_user WHERE id = account_id);
            UPDATE news_registration SET account_id = NULL
                WHERE account_id IS NOT NULL AND NOT EXISTS (SELECT FROM members_user WHERE id = account_id);
            """,
            migrations.RunSQL.noop,
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='post',
            name='page_has_no_recipients',
        ),
        migrations.AlterField(
            model_name='callanswer',
            name='account',
            field=models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to=settings.AUTH_USER_MODEL),
        ),
        migrations.AlterField(
            model_name='registration',
            name='account',
            field=models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to=settings.AUTH_USER_MODEL),
        ),
    ]
