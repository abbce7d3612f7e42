"""The coordinator can remove a file that she attached with an applicant's answer."""

import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


def mark_recorded_files(apps, schema_editor):
    """Find the files that were stored between the start of a recorded answer and its revision."""
    history = apps.get_model('applications', 'ApplicationHistory').objects
    revisions = apps.get_model('applications', 'Revision').objects
    attachments = apps.get_model('applications', 'Attachment').objects
    for row in history.filter(pgh_context__metadata__verb='record_answer'):
        later = revisions.filter(application=row.pgh_obj_id, submitted_at__gte=row.pgh_created_at)
        revision = later.exclude(answer='').order_by('number').first()
        if revision is None:
            continue
        period = (row.pgh_context.metadata.get('moment', row.pgh_created_at), revision.submitted_at)
        attachments.filter(application=row.pgh_obj_id, uploaded_at__range=period).update(is_recorded=True)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0015_joining_rules'),
    ]

    operations = [
        pgtrigger.migrations.RemoveTrigger(
            model_name='revision',
            name='kept_as_submitted',
        ),
        migrations.AddField(
            model_name='attachment',
            name='is_recorded',
            field=models.BooleanField(db_default=False, default=False),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='revision',
            trigger=pgtrigger.compiler.Trigger(name='kept_as_submitted', sql=pgtrigger.compiler.UpsertTriggerSql(condition="WHEN (ROW(to_jsonb(OLD) - 'answers' - 'files', OLD.answers - '{contact_name,contact_email,contact_phone}'::text[]) IS DISTINCT FROM ROW(to_jsonb(NEW) - 'answers' - 'files', NEW.answers - '{contact_name,contact_email,contact_phone}'::text[]) OR NOT NEW.files <@ OLD.files)", func="RAISE EXCEPTION 'pgtrigger: Cannot update rows from % table', TG_TABLE_NAME;", hash='c1d6a748f6fd6b65df5cc532d510b0311a38a88b', operation='UPDATE', pgid='pgtrigger_kept_as_submitted_94141', table='applications_revision', when='BEFORE')),
        ),
        migrations.RunPython(mark_recorded_files, migrations.RunPython.noop),
    ]
