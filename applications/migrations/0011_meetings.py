"""A meeting can decide on applications, if the decision rule says so."""

import cluster_portal.base.dates
import cluster_portal.base.uploads.kept
import django.contrib.postgres.fields
import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    # Version 1.5 expects every decided application to have a ballot.
    old_code_works = False

    dependencies = [
        ('applications', '0010_quotations_and_letters'),
        ('pghistory', '0007_auto_20250421_0444'),
    ]

    operations = [
        migrations.CreateModel(
            name='Meeting',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('body_lt', models.CharField(max_length=80, verbose_name='body that meets (Lithuanian)')),
                ('body_en', models.CharField(max_length=80, verbose_name='body that meets (English)')),
                ('day', models.DateField(validators=[cluster_portal.base.dates.day_until_now], verbose_name='day of the meeting')),
                ('number', models.CharField(blank=True, max_length=40, verbose_name='number of the minutes')),
            ],
            options={
                'verbose_name': 'meeting',
            },
        ),
        migrations.CreateModel(
            name='MeetingEvent',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('id', models.BigIntegerField()),
                ('body_lt', models.CharField(max_length=80, verbose_name='body that meets (Lithuanian)')),
                ('body_en', models.CharField(max_length=80, verbose_name='body that meets (English)')),
                ('day', models.DateField(validators=[cluster_portal.base.dates.day_until_now], verbose_name='day of the meeting')),
                ('number', models.CharField(blank=True, max_length=40, verbose_name='number of the minutes')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='MeetingScan',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('file', models.FileField(storage=cluster_portal.base.uploads.kept.private_storage, upload_to='attachments/%Y/%m/', verbose_name='file')),
                ('name', models.CharField(max_length=200, verbose_name='file name')),
                ('content_type', models.CharField(max_length=40, verbose_name='kind')),
                ('size', models.PositiveIntegerField(verbose_name='size in bytes')),
                ('inner_files', django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=200), blank=True, db_default=[], default=list, size=None, verbose_name='signed documents')),
                ('uploaded_at', models.DateTimeField(auto_now_add=True, verbose_name='uploaded')),
            ],
            options={
                'verbose_name': 'scan',
                'verbose_name_plural': 'scans',
            },
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='application',
            name='created_insert',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='application',
            name='status_update',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='decisionrule',
            name='insert_insert',
        ),
        migrations.AddField(
            model_name='decisionrule',
            name='body_en',
            field=models.CharField(blank=True, db_default='', default='', max_length=80, verbose_name='body that meets (English)'),
        ),
        migrations.AddField(
            model_name='decisionrule',
            name='body_lt',
            field=models.CharField(blank=True, db_default='', default='', max_length=80, verbose_name='body that meets (Lithuanian)'),
        ),
        migrations.AddField(
            model_name='decisionrule',
            name='way',
            field=models.CharField(choices=[('email', 'the founders vote by email'), ('meetings', 'at meetings'), ('both', 'either way')], db_default='email', default='email', max_length=8, verbose_name='how applications are decided'),
        ),
        migrations.AddField(
            model_name='decisionruleevent',
            name='body_en',
            field=models.CharField(blank=True, db_default='', default='', max_length=80, verbose_name='body that meets (English)'),
        ),
        migrations.AddField(
            model_name='decisionruleevent',
            name='body_lt',
            field=models.CharField(blank=True, db_default='', default='', max_length=80, verbose_name='body that meets (Lithuanian)'),
        ),
        migrations.AddField(
            model_name='decisionruleevent',
            name='way',
            field=models.CharField(choices=[('email', 'the founders vote by email'), ('meetings', 'at meetings'), ('both', 'either way')], db_default='email', default='email', max_length=8, verbose_name='how applications are decided'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='application',
            trigger=pgtrigger.compiler.Trigger(name='created_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "applications_applicationhistory" ("answer", "answer_by", "closing_reason", "closing_words", "information_request", "meeting_id", "outside_decision", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "rejection_reason", "status", "withdrawal_request") VALUES (NEW."answer", NEW."answer_by", NEW."closing_reason", NEW."closing_words", NEW."information_request", NEW."meeting_id", NEW."outside_decision", _pgh_attach_context(), NOW(), \'created\', NEW."id", NEW."rejection_reason", NEW."status", NEW."withdrawal_request"); RETURN NULL;', hash='794b1aea98baac6fda9ae93572dc6d827a75e744', operation='INSERT', pgid='pgtrigger_created_insert_18fe6', table='applications_application', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='application',
            trigger=pgtrigger.compiler.Trigger(name='status_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."answer_by" IS DISTINCT FROM (NEW."answer_by") OR OLD."applicant_told_at" IS DISTINCT FROM (NEW."applicant_told_at") OR OLD."information_request" IS DISTINCT FROM (NEW."information_request") OR OLD."status" IS DISTINCT FROM (NEW."status"))', func='INSERT INTO "applications_applicationhistory" ("answer", "answer_by", "closing_reason", "closing_words", "information_request", "meeting_id", "outside_decision", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "rejection_reason", "status", "withdrawal_request") VALUES (NEW."answer", NEW."answer_by", NEW."closing_reason", NEW."closing_words", NEW."information_request", NEW."meeting_id", NEW."outside_decision", _pgh_attach_context(), NOW(), \'status\', NEW."id", NEW."rejection_reason", NEW."status", NEW."withdrawal_request"); RETURN NULL;', hash='455e0eb028555245781d6207f5fd91219bf7ff86', operation='UPDATE', pgid='pgtrigger_status_update_5e95c', table='applications_application', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='decisionrule',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "applications_decisionruleevent" ("body_en", "body_lt", "comments_shown", "created_at", "id", "is_for_question", "objection_hours", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "quorum_denominator", "quorum_is_exclusive", "quorum_numerator", "reminder_days", "share_denominator", "share_numerator", "threshold", "voting_days", "way") VALUES (NEW."body_en", NEW."body_lt", NEW."comments_shown", NEW."created_at", NEW."id", NEW."is_for_question", NEW."objection_hours", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."quorum_denominator", NEW."quorum_is_exclusive", NEW."quorum_numerator", NEW."reminder_days", NEW."share_denominator", NEW."share_numerator", NEW."threshold", NEW."voting_days", NEW."way"); RETURN NULL;', hash='7d4b96e21b0937923e5f58cf8c14981530161c2c', operation='INSERT', pgid='pgtrigger_insert_insert_84aca', table='applications_decisionrule', when='AFTER')),
        ),
        migrations.AddConstraint(
            model_name='meeting',
            constraint=models.UniqueConstraint(fields=('day', 'body_lt'), name='one_meeting_a_day'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='meeting',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "applications_meetingevent" ("body_en", "body_lt", "day", "id", "number", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (NEW."body_en", NEW."body_lt", NEW."day", NEW."id", NEW."number", _pgh_attach_context(), NOW(), \'insert\', NEW."id"); RETURN NULL;', hash='630ddd432a70cbc435e20ce44ae51c3721c4a32b', operation='INSERT', pgid='pgtrigger_insert_insert_3d9f2', table='applications_meeting', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='meeting',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD.* IS DISTINCT FROM NEW.*)', func='INSERT INTO "applications_meetingevent" ("body_en", "body_lt", "day", "id", "number", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id") VALUES (NEW."body_en", NEW."body_lt", NEW."day", NEW."id", NEW."number", _pgh_attach_context(), NOW(), \'update\', NEW."id"); RETURN NULL;', hash='9094ef995b5ec4b3f7fe9e00e7f86381d5c8ab0a', operation='UPDATE', pgid='pgtrigger_update_update_c7177', table='applications_meeting', when='AFTER')),
        ),
        migrations.AddField(
            model_name='application',
            name='meeting',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='applications', to='applications.meeting', verbose_name='meeting'),
        ),
        migrations.AddField(
            model_name='applicationhistory',
            name='meeting',
            field=models.ForeignKey(blank=True, db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='applications.meeting', verbose_name='meeting'),
        ),
        migrations.AddField(
            model_name='meetingevent',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        migrations.AddField(
            model_name='meetingevent',
            name='pgh_obj',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='events', to='applications.meeting'),
        ),
        migrations.AddField(
            model_name='meetingscan',
            name='meeting',
            field=models.OneToOneField(on_delete=django.db.models.deletion.CASCADE, related_name='scan', to='applications.meeting', verbose_name='meeting'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='meetingevent',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='db5b740263d7349679b0145ca082bcdb427dd123', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_68437', table='applications_meetingevent', when='BEFORE')),
        ),
        # A member's public page cites the meeting, whose minutes may get their number later.
        migrations.RunSQL(
            'CREATE TRIGGER public_changed AFTER UPDATE OR DELETE OR TRUNCATE ON applications_meeting'
            ' FOR EACH STATEMENT EXECUTE FUNCTION public_changed();',
            migrations.RunSQL.noop,
        ),
    ]
