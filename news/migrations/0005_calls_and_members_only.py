import cluster_portal.base.uploads.kept
import django.contrib.postgres.fields
import django.db.models.deletion
import django.utils.timezone
import pgtrigger.compiler
import pgtrigger.migrations
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0011_fewer_indexes'),
        ('news', '0004_events'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name='CallAnswer',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('name', models.CharField(blank=True, max_length=320, verbose_name='first and last name')),
                ('email', models.EmailField(blank=True, max_length=254, verbose_name='email address')),
                ('text', models.TextField(blank=True, verbose_name='answer')),
                ('is_shared', models.BooleanField(default=False, verbose_name='other members may see it')),
                ('is_withdrawn', models.BooleanField(default=False, verbose_name='answer withdrawn')),
                ('changed_at', models.DateTimeField(default=django.utils.timezone.now, verbose_name='changed')),
                ('member', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='call_answers', to='members.member', verbose_name='member')),
                ('post', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='answers', to='news.post', verbose_name='call for partners')),
            ],
            options={
                'verbose_name': 'answer to a call',
                'verbose_name_plural': 'answers to calls',
                'ordering': ['pk'],
            },
        ),
        migrations.CreateModel(
            name='Document',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('file', models.FileField(storage=cluster_portal.base.uploads.kept.private_storage, upload_to='attachments/%Y/%m/', verbose_name='file')),
                ('name', models.CharField(max_length=200, verbose_name='file name')),
                ('size', models.PositiveIntegerField(verbose_name='size in bytes')),
                ('inner_files', django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=200), blank=True, db_default=[], default=list, size=None, verbose_name='signed documents')),
                ('uploaded_at', models.DateTimeField(auto_now_add=True, verbose_name='uploaded')),
                ('content_type', models.CharField(max_length=100, verbose_name='kind')),
                ('post', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='documents', to='news.post', verbose_name='news post')),
            ],
            options={
                'verbose_name': 'file',
                'verbose_name_plural': 'files',
                'ordering': ['pk'],
            },
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='post',
            name='insert_insert',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='post',
            name='update_update',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='post',
            name='delete_delete',
        ),
        migrations.RemoveConstraint(
            model_name='post',
            name='post_status_known',
        ),
        migrations.AddField(
            model_name='post',
            name='answer_by',
            field=models.DateField(blank=True, null=True, verbose_name='last day to answer'),
        ),
        migrations.AddField(
            model_name='post',
            name='is_call',
            field=models.BooleanField(db_default=False, default=False, verbose_name='call for partners'),
        ),
        migrations.AddField(
            model_name='post',
            name='is_closed_early',
            field=models.BooleanField(db_default=False, default=False, verbose_name='closed early'),
        ),
        migrations.AddField(
            model_name='post',
            name='members_only',
            field=models.BooleanField(db_default=False, default=False, verbose_name='for members only'),
        ),
        migrations.AddField(
            model_name='post',
            name='offers',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, db_default=[], default=list, size=None, verbose_name='offers that it concerns'),
        ),
        migrations.AddField(
            model_name='post',
            name='outcome',
            field=models.TextField(blank=True, db_default='', default='', max_length=1000, verbose_name='what came of it'),
        ),
        migrations.AddField(
            model_name='post',
            name='shares_answers',
            field=models.BooleanField(db_default=False, default=False, verbose_name='members see each other’s answers'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='answer_by',
            field=models.DateField(blank=True, null=True, verbose_name='last day to answer'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_call',
            field=models.BooleanField(db_default=False, default=False, verbose_name='call for partners'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_closed_early',
            field=models.BooleanField(db_default=False, default=False, verbose_name='closed early'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='members_only',
            field=models.BooleanField(db_default=False, default=False, verbose_name='for members only'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='offers',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, db_default=[], default=list, size=None, verbose_name='offers that it concerns'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='outcome',
            field=models.TextField(blank=True, db_default='', default='', max_length=1000, verbose_name='what came of it'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='shares_answers',
            field=models.BooleanField(db_default=False, default=False, verbose_name='members see each other’s answers'),
        ),
        migrations.AlterField(
            model_name='post',
            name='status',
            field=models.CharField(choices=[('draft', 'draft'), ('published', 'published'), ('members', 'published for members')], default='draft', max_length=10, verbose_name='status'),
        ),
        migrations.AlterField(
            model_name='postevent',
            name='status',
            field=models.CharField(choices=[('draft', 'draft'), ('published', 'published'), ('members', 'published for members')], default='draft', max_length=10, verbose_name='status'),
        ),
        migrations.AddIndex(
            model_name='post',
            index=models.Index(condition=models.Q(('is_call', True)), fields=['answer_by'], name='post_call_last_day'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."places", NEW."published_at", NEW."shares_answers", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='3bef0f54a4551b11a83c2a48d23956ed11aa4637', operation='INSERT', pgid='pgtrigger_insert_insert_92931', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."admits_guests" IS DISTINCT FROM (NEW."admits_guests") OR OLD."answer_by" IS DISTINCT FROM (NEW."answer_by") OR OLD."body_en" IS DISTINCT FROM (NEW."body_en") OR OLD."body_lt" IS DISTINCT FROM (NEW."body_lt") OR OLD."cancelled_at" IS DISTINCT FROM (NEW."cancelled_at") OR OLD."corrections_en" IS DISTINCT FROM (NEW."corrections_en") OR OLD."corrections_lt" IS DISTINCT FROM (NEW."corrections_lt") OR OLD."ends_at" IS DISTINCT FROM (NEW."ends_at") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."is_call" IS DISTINCT FROM (NEW."is_call") OR OLD."is_closed_early" IS DISTINCT FROM (NEW."is_closed_early") OR OLD."is_event" IS DISTINCT FROM (NEW."is_event") OR OLD."is_mailed" IS DISTINCT FROM (NEW."is_mailed") OR OLD."last_day" IS DISTINCT FROM (NEW."last_day") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."members_only" IS DISTINCT FROM (NEW."members_only") OR OLD."offers" IS DISTINCT FROM (NEW."offers") OR OLD."online_url" IS DISTINCT FROM (NEW."online_url") OR OLD."outcome" IS DISTINCT FROM (NEW."outcome") OR OLD."places" IS DISTINCT FROM (NEW."places") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at") OR OLD."shares_answers" IS DISTINCT FROM (NEW."shares_answers") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."starts_at" IS DISTINCT FROM (NEW."starts_at") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."title_en" IS DISTINCT FROM (NEW."title_en") OR OLD."title_lt" IS DISTINCT FROM (NEW."title_lt") OR OLD."venue" IS DISTINCT FROM (NEW."venue"))', func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."places", NEW."published_at", NEW."shares_answers", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='a8df11f757397bd247e1b99ef05b9dadb9bfcf09', operation='UPDATE', pgid='pgtrigger_update_update_df15d', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (OLD."admits_guests", OLD."answer_by", OLD."body_en", OLD."body_lt", OLD."cancelled_at", OLD."corrections_en", OLD."corrections_lt", OLD."ends_at", OLD."id", OLD."is_call", OLD."is_closed_early", OLD."is_event", OLD."is_mailed", OLD."last_day", OLD."member_id", OLD."members_only", OLD."offers", OLD."online_url", OLD."outcome", _pgh_attach_context(), NOW(), \'delete\', OLD."id", OLD."places", OLD."published_at", OLD."shares_answers", OLD."slug", OLD."starts_at", OLD."status", OLD."summary_en", OLD."summary_lt", OLD."title_en", OLD."title_lt", OLD."venue"); RETURN NULL;', hash='61e91858ff60482ec734527862a972a5378070d3', operation='DELETE', pgid='pgtrigger_delete_delete_04ee2', table='news_post', when='AFTER')),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('status', 'draft'), models.Q(('members_only', False), ('status', 'published')), models.Q(('members_only', True), ('status', 'members')), _connector='OR'), name='post_status_known'),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('is_call', False), models.Q(('answer_by__isnull', False), ('is_event', False)), _connector='OR'), name='call_has_last_day'),
        ),
        migrations.AddConstraint(
            model_name='callanswer',
            constraint=models.UniqueConstraint(fields=('post', 'member'), name='member_answers_once'),
        ),
        # A post's page lists its files.
        migrations.RunSQL(
            'CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON news_document'
            ' FOR EACH STATEMENT EXECUTE FUNCTION public_changed();',
            migrations.RunSQL.noop,
        ),
    ]
