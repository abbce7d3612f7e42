"""A ballot can decide a question, and a rule can ask for more than a share. No stored value changes."""

import cluster_portal.base.uploads.kept
import django.contrib.postgres.fields
import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
import uuid
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    # Earlier versions assume that every ballot has an application.
    old_code_works = False

    dependencies = [
        ('applications', '0007_labels'),
        ('members', '0030_endings_and_successors'),
        ('pghistory', '0007_auto_20250421_0444'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name='Question',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('title', models.CharField(max_length=150, verbose_name='title')),
                ('text', models.TextField(max_length=5000, verbose_name='proposed decision')),
                ('electorate', models.CharField(choices=[('founders', 'the founders'), ('members', 'all active members')], max_length=8, verbose_name='who votes')),
                ('status', models.CharField(choices=[('voting', 'voting'), ('approved', 'passed'), ('rejected', 'not passed'), ('lapsed', 'no quorum'), ('closed', 'cancelled')], default='voting', max_length=8, verbose_name='status')),
                ('cancellation_reason', models.TextField(blank=True, max_length=2000, verbose_name='why it was cancelled')),
                ('is_example', models.BooleanField(default=False, verbose_name='example')),
                ('token', models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ],
            options={
                'verbose_name': 'written vote',
                'verbose_name_plural': 'written votes',
                'ordering': ['-pk'],
            },
        ),
        migrations.CreateModel(
            name='QuestionFile',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('file', models.FileField(storage=cluster_portal.base.uploads.kept.private_storage, upload_to='attachments/%Y/%m/', verbose_name='file')),
                ('name', models.CharField(max_length=200, verbose_name='file name')),
                ('content_type', models.CharField(max_length=40, verbose_name='kind')),
                ('size', models.PositiveIntegerField(verbose_name='size in bytes')),
                ('inner_files', django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=200), blank=True, db_default=[], default=list, size=None, verbose_name='signed documents')),
                ('uploaded_at', models.DateTimeField(auto_now_add=True, verbose_name='uploaded')),
                ('sha256', models.CharField(max_length=64)),
            ],
            options={
                'ordering': ['pk'],
            },
        ),
        migrations.CreateModel(
            name='QuestionHistory',
            fields=[
                ('pgh_id', models.AutoField(primary_key=True, serialize=False)),
                ('pgh_created_at', models.DateTimeField(auto_now_add=True)),
                ('pgh_label', models.TextField(help_text='The event label.')),
                ('id', models.BigIntegerField()),
                ('title', models.CharField(max_length=150, verbose_name='title')),
                ('text', models.TextField(max_length=5000, verbose_name='proposed decision')),
                ('electorate', models.CharField(choices=[('founders', 'the founders'), ('members', 'all active members')], max_length=8, verbose_name='who votes')),
                ('status', models.CharField(choices=[('voting', 'voting'), ('approved', 'passed'), ('rejected', 'not passed'), ('lapsed', 'no quorum'), ('closed', 'cancelled')], default='voting', max_length=8, verbose_name='status')),
                ('cancellation_reason', models.TextField(blank=True, max_length=2000, verbose_name='why it was cancelled')),
                ('is_example', models.BooleanField(default=False, verbose_name='example')),
            ],
            options={
                'abstract': False,
            },
        ),
        migrations.CreateModel(
            name='RollEntry',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('role_pk', models.BigIntegerField(null=True)),
                ('address', models.EmailField(max_length=254, verbose_name='email address')),
                ('votes_from', models.DateTimeField(null=True, verbose_name='may vote from')),
                ('announced_at', models.DateTimeField(null=True)),
                ('is_called', models.BooleanField(default=False)),
            ],
            options={
                'ordering': ['pk'],
            },
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='ballot',
            name='opened_insert',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='ballot',
            name='changed_update',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='decisionrule',
            name='insert_insert',
        ),
        migrations.AddField(
            model_name='decisionrule',
            name='is_for_question',
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name='decisionrule',
            name='quorum_is_exclusive',
            field=models.BooleanField(db_default=False, default=False, verbose_name='more than this share must vote'),
        ),
        migrations.AddField(
            model_name='decisionruleevent',
            name='is_for_question',
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name='decisionruleevent',
            name='quorum_is_exclusive',
            field=models.BooleanField(db_default=False, default=False, verbose_name='more than this share must vote'),
        ),
        migrations.AlterField(
            model_name='ballot',
            name='application',
            field=models.OneToOneField(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name='ballot', to='applications.application', verbose_name='application'),
        ),
        migrations.AlterField(
            model_name='ballothistory',
            name='application',
            field=models.ForeignKey(blank=True, db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='applications.application', verbose_name='application'),
        ),
        migrations.AlterField(
            model_name='decisionrule',
            name='threshold',
            field=models.CharField(choices=[('simple_majority', 'more votes in favour than against'), ('two_thirds', 'at least two thirds in favour, not counting abstentions'), ('unanimity', 'all entitled founders in favour'), ('share_of_entitled', 'a share of all entitled founders in favour'), ('more_than_half', 'more than half of all entitled founders in favour'), ('two_thirds_of_cast', 'at least two thirds of those who take part in favour')], default='simple_majority', max_length=20, verbose_name='threshold'),
        ),
        migrations.AlterField(
            model_name='decisionruleevent',
            name='threshold',
            field=models.CharField(choices=[('simple_majority', 'more votes in favour than against'), ('two_thirds', 'at least two thirds in favour, not counting abstentions'), ('unanimity', 'all entitled founders in favour'), ('share_of_entitled', 'a share of all entitled founders in favour'), ('more_than_half', 'more than half of all entitled founders in favour'), ('two_thirds_of_cast', 'at least two thirds of those who take part in favour')], default='simple_majority', max_length=20, verbose_name='threshold'),
        ),
        migrations.AlterField(
            model_name='minutes',
            name='application',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='minutes', to='applications.application', verbose_name='application'),
        ),
        migrations.AddField(
            model_name='question',
            name='repeats',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='repetitions', to='applications.question', verbose_name='earlier vote'),
        ),
        migrations.AddField(
            model_name='ballot',
            name='question',
            field=models.OneToOneField(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name='ballot', to='applications.question', verbose_name='written vote'),
        ),
        migrations.AddField(
            model_name='ballothistory',
            name='question',
            field=models.ForeignKey(blank=True, db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='applications.question', verbose_name='written vote'),
        ),
        migrations.AddField(
            model_name='minutes',
            name='question',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.PROTECT, related_name='minutes', to='applications.question', verbose_name='written vote'),
        ),
        migrations.AddConstraint(
            model_name='ballot',
            constraint=models.CheckConstraint(condition=models.Q(('application', None), ('question', None), _connector='XOR'), name='ballot_has_one_subject'),
        ),
        migrations.AddConstraint(
            model_name='minutes',
            constraint=models.CheckConstraint(condition=models.Q(('application', None), ('question', None), _connector='XOR'), name='minutes_have_one_subject'),
        ),
        migrations.AddConstraint(
            model_name='minutes',
            constraint=models.UniqueConstraint(fields=('question',), name='one_set_of_minutes_a_question'),
        ),
        migrations.AddField(
            model_name='questionfile',
            name='question',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='files', to='applications.question', verbose_name='written vote'),
        ),
        migrations.AddField(
            model_name='questionhistory',
            name='pgh_context',
            field=models.ForeignKey(db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', to='pghistory.context'),
        ),
        migrations.AddField(
            model_name='questionhistory',
            name='pgh_obj',
            field=models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, related_name='history', to='applications.question'),
        ),
        migrations.AddField(
            model_name='questionhistory',
            name='repeats',
            field=models.ForeignKey(blank=True, db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='+', related_query_name='+', to='applications.question', verbose_name='earlier vote'),
        ),
        migrations.AddField(
            model_name='rollentry',
            name='member',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='+', to='members.member', verbose_name='member'),
        ),
        migrations.AddField(
            model_name='rollentry',
            name='question',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='roll', to='applications.question', verbose_name='written vote'),
        ),
        migrations.AddField(
            model_name='rollentry',
            name='user',
            field=models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name='+', to=settings.AUTH_USER_MODEL),
        ),
        migrations.AddConstraint(
            model_name='question',
            constraint=models.CheckConstraint(condition=models.Q(('status', 'closed'), ('cancellation_reason', ''), _connector='XOR'), name='cancelled_question_has_reason'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='ballot',
            trigger=pgtrigger.compiler.Trigger(name='opened_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "applications_ballothistory" ("application_id", "closed_at", "closes_at", "outcome", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "question_id", "reason", "reminded_at", "round") VALUES (NEW."application_id", NEW."closed_at", NEW."closes_at", NEW."outcome", _pgh_attach_context(), NOW(), \'opened\', NEW."id", NEW."question_id", NEW."reason", NEW."reminded_at", NEW."round"); RETURN NULL;', hash='545634879811436bded291567d5799d6dd0b8878', operation='INSERT', pgid='pgtrigger_opened_insert_3dbda', table='applications_ballot', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='ballot',
            trigger=pgtrigger.compiler.Trigger(name='changed_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."application_id" IS DISTINCT FROM (NEW."application_id") OR OLD."closed_at" IS DISTINCT FROM (NEW."closed_at") OR OLD."closes_at" IS DISTINCT FROM (NEW."closes_at") OR OLD."outcome" IS DISTINCT FROM (NEW."outcome") OR OLD."question_id" IS DISTINCT FROM (NEW."question_id") OR OLD."reason" IS DISTINCT FROM (NEW."reason") OR OLD."reminded_at" IS DISTINCT FROM (NEW."reminded_at") OR OLD."round" IS DISTINCT FROM (NEW."round"))', func='INSERT INTO "applications_ballothistory" ("application_id", "closed_at", "closes_at", "outcome", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "question_id", "reason", "reminded_at", "round") VALUES (NEW."application_id", NEW."closed_at", NEW."closes_at", NEW."outcome", _pgh_attach_context(), NOW(), \'changed\', NEW."id", NEW."question_id", NEW."reason", NEW."reminded_at", NEW."round"); RETURN NULL;', hash='f0faa92d74545d21358d64c81ec43ac5f6c70cd6', operation='UPDATE', pgid='pgtrigger_changed_update_83b8c', table='applications_ballot', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='decisionrule',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "applications_decisionruleevent" ("comments_shown", "created_at", "id", "is_for_question", "objection_hours", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "quorum_denominator", "quorum_is_exclusive", "quorum_numerator", "reminder_days", "share_denominator", "share_numerator", "threshold", "voting_days") VALUES (NEW."comments_shown", NEW."created_at", NEW."id", NEW."is_for_question", NEW."objection_hours", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."quorum_denominator", NEW."quorum_is_exclusive", NEW."quorum_numerator", NEW."reminder_days", NEW."share_denominator", NEW."share_numerator", NEW."threshold", NEW."voting_days"); RETURN NULL;', hash='ae12f70e1840555958069df45714822297b737ee', operation='INSERT', pgid='pgtrigger_insert_insert_84aca', table='applications_decisionrule', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='question',
            trigger=pgtrigger.compiler.Trigger(name='only_by_workflow', sql=pgtrigger.compiler.UpsertTriggerSql(func="\n            IF current_setting('portal.door', true) IS DISTINCT FROM 'open' THEN\n                RAISE EXCEPTION 'rows of % change only through the workflow', TG_TABLE_NAME USING ERRCODE = '42501';\n            END IF;\n            IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;\n            RETURN NEW;\n        ", hash='7097ab2d45c4edfd859c13d2838fccc83663a964', operation='INSERT OR UPDATE OR DELETE', pgid='pgtrigger_only_by_workflow_fa5b3', table='applications_question', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='question',
            trigger=pgtrigger.compiler.Trigger(name='fixed_at_opening', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."title" IS DISTINCT FROM (NEW."title") OR OLD."text" IS DISTINCT FROM (NEW."text") OR OLD."electorate" IS DISTINCT FROM (NEW."electorate") OR OLD."repeats_id" IS DISTINCT FROM (NEW."repeats_id"))', func="RAISE EXCEPTION 'pgtrigger: Cannot update rows from % table', TG_TABLE_NAME;", hash='c8fba3577c0bda097e5a2ad15051f800b7b3fa4a', operation='UPDATE', pgid='pgtrigger_fixed_at_opening_d0242', table='applications_question', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='question',
            trigger=pgtrigger.compiler.Trigger(name='opened_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "applications_questionhistory" ("cancellation_reason", "electorate", "id", "is_example", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "repeats_id", "status", "text", "title") VALUES (NEW."cancellation_reason", NEW."electorate", NEW."id", NEW."is_example", _pgh_attach_context(), NOW(), \'opened\', NEW."id", NEW."repeats_id", NEW."status", NEW."text", NEW."title"); RETURN NULL;', hash='815c97c43b281e0ab0ff5f39e8372785572ac13c', operation='INSERT', pgid='pgtrigger_opened_insert_01585', table='applications_question', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='question',
            trigger=pgtrigger.compiler.Trigger(name='status_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."cancellation_reason" IS DISTINCT FROM (NEW."cancellation_reason") OR OLD."electorate" IS DISTINCT FROM (NEW."electorate") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."is_example" IS DISTINCT FROM (NEW."is_example") OR OLD."repeats_id" IS DISTINCT FROM (NEW."repeats_id") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."text" IS DISTINCT FROM (NEW."text") OR OLD."title" IS DISTINCT FROM (NEW."title"))', func='INSERT INTO "applications_questionhistory" ("cancellation_reason", "electorate", "id", "is_example", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "repeats_id", "status", "text", "title") VALUES (NEW."cancellation_reason", NEW."electorate", NEW."id", NEW."is_example", _pgh_attach_context(), NOW(), \'status\', NEW."id", NEW."repeats_id", NEW."status", NEW."text", NEW."title"); RETURN NULL;', hash='942b788b52dd01cb69ee0317f64da8b178e3a456', operation='UPDATE', pgid='pgtrigger_status_update_d47c1', table='applications_question', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='questionfile',
            trigger=pgtrigger.compiler.Trigger(name='only_by_workflow', sql=pgtrigger.compiler.UpsertTriggerSql(func="\n            IF current_setting('portal.door', true) IS DISTINCT FROM 'open' THEN\n                RAISE EXCEPTION 'rows of % change only through the workflow', TG_TABLE_NAME USING ERRCODE = '42501';\n            END IF;\n            IF TG_OP = 'DELETE' THEN RETURN OLD; END IF;\n            RETURN NEW;\n        ", hash='548cf51673ff88e491991538b7e5a51d3b47cf05', operation='INSERT OR UPDATE OR DELETE', pgid='pgtrigger_only_by_workflow_01945', table='applications_questionfile', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='questionhistory',
            trigger=pgtrigger.compiler.Trigger(name='append_only', sql=pgtrigger.compiler.UpsertTriggerSql(func="RAISE EXCEPTION 'pgtrigger: Cannot update or delete rows from % table', TG_TABLE_NAME;", hash='bf2aa7920cd276a32b5a169206a5bf3fa126ee17', operation='UPDATE OR DELETE', pgid='pgtrigger_append_only_4fbe7', table='applications_questionhistory', when='BEFORE')),
        ),
    ]
