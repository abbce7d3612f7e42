"""A member's page gets photographs, certificates and a public contact person."""

import django.contrib.postgres.fields
import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0018_contacts'),
        ('page_cache', '0001_marks'),
    ]

    operations = [
        migrations.CreateModel(
            name='MemberPhoto',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('file', models.FileField(unique=True, upload_to='photos/', verbose_name='photograph')),
                ('small', models.FileField(blank=True, upload_to='photos/')),
                ('alt_lt', models.CharField(blank=True, max_length=200, verbose_name='what the picture shows (Lithuanian)')),
                ('alt_en', models.CharField(blank=True, max_length=200, verbose_name='what the picture shows (English)')),
                ('position', models.PositiveSmallIntegerField(default=0, verbose_name='position')),
            ],
            options={
                'verbose_name': 'photograph',
                'verbose_name_plural': 'photographs',
                'ordering': ['position', 'pk'],
            },
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='member',
            name='insert_insert',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='member',
            name='update_update',
        ),
        migrations.AddField(
            model_name='member',
            name='certifications',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, db_default=[], default=list, size=None, verbose_name='certificates'),
        ),
        migrations.AddField(
            model_name='member',
            name='public_contact',
            field=models.CharField(blank=True, db_default='', default='', max_length=120, verbose_name='public contact person'),
        ),
        migrations.AddField(
            model_name='memberevent',
            name='certifications',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, db_default=[], default=list, size=None, verbose_name='certificates'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='member',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "members_memberevent" ("address", "certifications", "company_code", "created_at", "description_en", "description_lt", "email", "employees", "founded", "id", "is_coordinator", "is_example", "is_founder", "joined_on", "kind", "legal_name", "logo", "merged_into_id", "municipality_id", "name", "number", "offers", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "phone", "seeks", "slug", "status", "summary_en", "summary_lt", "takes_messages", "vat_code", "website") VALUES (NEW."address", NEW."certifications", NEW."company_code", NEW."created_at", NEW."description_en", NEW."description_lt", NEW."email", NEW."employees", NEW."founded", NEW."id", NEW."is_coordinator", NEW."is_example", NEW."is_founder", NEW."joined_on", NEW."kind", NEW."legal_name", NEW."logo", NEW."merged_into_id", NEW."municipality_id", NEW."name", NEW."number", NEW."offers", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."phone", NEW."seeks", NEW."slug", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."takes_messages", NEW."vat_code", NEW."website"); RETURN NULL;', hash='71813d719a75a9e338d6d48b95bb1f5bf4d6acd1', operation='INSERT', pgid='pgtrigger_insert_insert_2df50', table='members_member', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='member',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."address" IS DISTINCT FROM (NEW."address") OR OLD."certifications" IS DISTINCT FROM (NEW."certifications") OR OLD."company_code" IS DISTINCT FROM (NEW."company_code") OR OLD."created_at" IS DISTINCT FROM (NEW."created_at") OR OLD."description_en" IS DISTINCT FROM (NEW."description_en") OR OLD."description_lt" IS DISTINCT FROM (NEW."description_lt") OR OLD."email" IS DISTINCT FROM (NEW."email") OR OLD."employees" IS DISTINCT FROM (NEW."employees") OR OLD."founded" IS DISTINCT FROM (NEW."founded") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."is_coordinator" IS DISTINCT FROM (NEW."is_coordinator") OR OLD."is_example" IS DISTINCT FROM (NEW."is_example") OR OLD."is_founder" IS DISTINCT FROM (NEW."is_founder") OR OLD."joined_on" IS DISTINCT FROM (NEW."joined_on") OR OLD."kind" IS DISTINCT FROM (NEW."kind") OR OLD."legal_name" IS DISTINCT FROM (NEW."legal_name") OR OLD."logo" IS DISTINCT FROM (NEW."logo") OR OLD."merged_into_id" IS DISTINCT FROM (NEW."merged_into_id") OR OLD."municipality_id" IS DISTINCT FROM (NEW."municipality_id") OR OLD."name" IS DISTINCT FROM (NEW."name") OR OLD."number" IS DISTINCT FROM (NEW."number") OR OLD."offers" IS DISTINCT FROM (NEW."offers") OR OLD."phone" IS DISTINCT FROM (NEW."phone") OR OLD."seeks" IS DISTINCT FROM (NEW."seeks") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."takes_messages" IS DISTINCT FROM (NEW."takes_messages") OR OLD."vat_code" IS DISTINCT FROM (NEW."vat_code") OR OLD."website" IS DISTINCT FROM (NEW."website"))', func='INSERT INTO "members_memberevent" ("address", "certifications", "company_code", "created_at", "description_en", "description_lt", "email", "employees", "founded", "id", "is_coordinator", "is_example", "is_founder", "joined_on", "kind", "legal_name", "logo", "merged_into_id", "municipality_id", "name", "number", "offers", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "phone", "seeks", "slug", "status", "summary_en", "summary_lt", "takes_messages", "vat_code", "website") VALUES (NEW."address", NEW."certifications", NEW."company_code", NEW."created_at", NEW."description_en", NEW."description_lt", NEW."email", NEW."employees", NEW."founded", NEW."id", NEW."is_coordinator", NEW."is_example", NEW."is_founder", NEW."joined_on", NEW."kind", NEW."legal_name", NEW."logo", NEW."merged_into_id", NEW."municipality_id", NEW."name", NEW."number", NEW."offers", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."phone", NEW."seeks", NEW."slug", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."takes_messages", NEW."vat_code", NEW."website"); RETURN NULL;', hash='6980e3fb255aaf327628b6a7c20e1f544c012683', operation='UPDATE', pgid='pgtrigger_update_update_b1bc1', table='members_member', when='AFTER')),
        ),
        migrations.AddField(
            model_name='memberphoto',
            name='member',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='photos', to='members.member', verbose_name='member'),
        ),
        migrations.RunSQL(
            "CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON members_memberphoto"
            " FOR EACH STATEMENT EXECUTE FUNCTION public_changed()",
            migrations.RunSQL.noop,
        ),
    ]
