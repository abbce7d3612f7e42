"""A history of who changed a member's photographs, and the digest by which a repeated upload is recognised."""

import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0021_interests_in_the_cluster'),
        ('pghistory', '0007_auto_20250421_0444'),
    ]

    operations = [
        migrations.CreateModel(
            name='MemberPhotoEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.AddField(
            model_name='memberphoto',
            name='digest',
            field=models.CharField(db_default='', default='', editable=False, max_length=64),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='memberphoto',
            trigger=pgtrigger.compiler.Trigger(name='added_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_memberphotoevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'added\'); RETURN NULL;', hash='db8b048f2a9fb57592626d30b2de44befd6d3917', operation='INSERT', pgid='pgtrigger_added_insert_0ccaa', table='members_memberphoto', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='memberphoto',
            trigger=pgtrigger.compiler.Trigger(name='described_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."alt_en" IS DISTINCT FROM (NEW."alt_en") OR OLD."alt_lt" IS DISTINCT FROM (NEW."alt_lt"))', func='INSERT INTO "members_memberphotoevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'described\'); RETURN NULL;', hash='4bae5970539e000e1164cb20982aa0b61acb3fb6', operation='UPDATE', pgid='pgtrigger_described_update_9f6e8', table='members_memberphoto', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='memberphoto',
            trigger=pgtrigger.compiler.Trigger(name='moved_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."position" IS DISTINCT FROM (NEW."position"))', func='INSERT INTO "members_memberphotoevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (NEW."member_id", _pgh_attach_context(), NOW(), \'moved\'); RETURN NULL;', hash='8328e67cbc661f754095d06f0636daf28c1289dd', operation='UPDATE', pgid='pgtrigger_moved_update_d9c05', table='members_memberphoto', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='memberphoto',
            trigger=pgtrigger.compiler.Trigger(name='removed_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_memberphotoevent" ("member_id", "pgh_context_id", "pgh_created_at", "pgh_label") VALUES (OLD."member_id", _pgh_attach_context(), NOW(), \'removed\'); RETURN NULL;', hash='c74b78a4f22e7ab2c7cdfd8ca49cdba7a3dd0869', operation='DELETE', pgid='pgtrigger_removed_delete_e0c08', table='members_memberphoto', when='AFTER')),
        ),
        migrations.AddField(
            model_name='memberphotoevent',
            name='member',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='members.member', verbose_name='member'),
        ),
        migrations.AddField(
            model_name='memberphotoevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='memberphotoevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='ac0edc740683a3f033aa0c774719d46249062c03', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_60218', table='members_memberphotoevent', when='BEFORE')),
        ),
    ]
