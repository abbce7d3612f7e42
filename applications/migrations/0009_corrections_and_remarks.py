"""A written vote gets the cancelled vote that it corrects, and the coordinator's remarks for its minutes."""

import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0008_questions'),
    ]

    operations = [
        pgtrigger.migrations.RemoveTrigger(
            model_name='question',
            name='fixed_at_opening',
        ),
        migrations.AddField(
            model_name='question',
            name='corrects',
            field=models.OneToOneField(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='correction', to='applications.question', verbose_name='earlier vote'),
        ),
        migrations.AddField(
            model_name='question',
            name='remarks',
            field=models.TextField(blank=True, db_default='', default='', max_length=5000, verbose_name='remarks for the minutes'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='question',
            trigger=pgtrigger.compiler.Trigger(name='fixed_at_opening', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."title" IS DISTINCT FROM (NEW."title") OR OLD."text" IS DISTINCT FROM (NEW."text") OR OLD."electorate" IS DISTINCT FROM (NEW."electorate") OR OLD."repeats_id" IS DISTINCT FROM (NEW."repeats_id") OR OLD."corrects_id" IS DISTINCT FROM (NEW."corrects_id"))', func="RAISE EXCEPTION 'pgtrigger: Cannot update rows from % table', TG_TABLE_NAME;", hash='1e844861f2cfaa660459e5a31d58959506f8ebd4', operation='UPDATE', pgid='pgtrigger_fixed_at_opening_d0242', table='applications_question', when='BEFORE')),
        ),
    ]
