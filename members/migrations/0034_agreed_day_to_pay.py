"""A fee gets the later day by which its member has agreed to pay. A seal covers only the columns that it knew."""

import cluster_portal.base.dates
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0033_member_language'),
    ]

    operations = [
        pgtrigger.migrations.RemoveTrigger(
            model_name='fee',
            name='insert_insert',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='fee',
            name='update_update',
        ),
        migrations.AddField(
            model_name='fee',
            name='deferred_until',
            field=models.DateField(blank=True, db_default=None, null=True, validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='agreed day to pay'),
        ),
        migrations.AddField(
            model_name='feeevent',
            name='deferred_until',
            field=models.DateField(blank=True, db_default=None, null=True, validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='agreed day to pay'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='fee',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_feeevent" ("amount", "created_at", "deferred_until", "due_on", "id", "invoice_number", "kind", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "reminded_at", "year") VALUES (NEW."amount", NEW."created_at", NEW."deferred_until", NEW."due_on", NEW."id", NEW."invoice_number", NEW."kind", NEW."member_id", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."reminded_at", NEW."year"); RETURN NULL;', hash='5d71113a381f04cc97a444b14f41d725c0afd913', operation='INSERT', pgid='pgtrigger_insert_insert_703e5', table='members_fee', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='fee',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."amount" IS DISTINCT FROM (NEW."amount") OR OLD."created_at" IS DISTINCT FROM (NEW."created_at") OR OLD."deferred_until" IS DISTINCT FROM (NEW."deferred_until") OR OLD."due_on" IS DISTINCT FROM (NEW."due_on") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."invoice_number" IS DISTINCT FROM (NEW."invoice_number") OR OLD."kind" IS DISTINCT FROM (NEW."kind") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."reminded_at" IS DISTINCT FROM (NEW."reminded_at") OR OLD."year" IS DISTINCT FROM (NEW."year"))', func='INSERT INTO "members_feeevent" ("amount", "created_at", "deferred_until", "due_on", "id", "invoice_number", "kind", "member_id", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "reminded_at", "year") VALUES (NEW."amount", NEW."created_at", NEW."deferred_until", NEW."due_on", NEW."id", NEW."invoice_number", NEW."kind", NEW."member_id", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."reminded_at", NEW."year"); RETURN NULL;', hash='77de6b64af11b8482bd94cd710bfbb294c58b056', operation='UPDATE', pgid='pgtrigger_update_update_24aa0', table='members_fee', when='AFTER')),
        ),
    ]
