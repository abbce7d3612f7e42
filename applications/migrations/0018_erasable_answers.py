"""An erasure can empty a submitted copy's answers to the cluster's questions."""

import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0017_prospects'),
    ]

    operations = [
        pgtrigger.migrations.RemoveTrigger(
            model_name='revision',
            name='kept_as_submitted',
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='revision',
            trigger=pgtrigger.compiler.Trigger(name='kept_as_submitted', sql=pgtrigger.compiler.UpsertTriggerSql(condition="WHEN (ROW(to_jsonb(OLD) - 'answers' - 'files' - 'own_answers', OLD.answers - '{contact_name,contact_email,contact_phone}'::text[]) IS DISTINCT FROM ROW(to_jsonb(NEW) - 'answers' - 'files' - 'own_answers', NEW.answers - '{contact_name,contact_email,contact_phone}'::text[]) OR NOT NEW.files <@ OLD.files OR NOT (NEW.own_answers = OLD.own_answers OR jsonb_path_query_array(NEW.own_answers, '$.question') = jsonb_path_query_array(OLD.own_answers, '$.question') AND jsonb_path_query_array(NEW.own_answers, '$.value') <@ '[null]'))", func="RAISE EXCEPTION 'pgtrigger: Cannot update rows from % table', TG_TABLE_NAME;", hash='7d4e006bee2a5be2b022f40fbca9621cd1750360', operation='UPDATE', pgid='pgtrigger_kept_as_submitted_94141', table='applications_revision', when='BEFORE')),
        ),
    ]
