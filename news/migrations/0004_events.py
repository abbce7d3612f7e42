import django.core.validators
import django.db.models.deletion
import django.utils.timezone
import pgtrigger.compiler
import pgtrigger.migrations
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('page_cache', '0001_marks'),
        ('members', '0011_fewer_indexes'),
        ('news', '0003_post_to_members_by'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name='Registration',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('name', models.CharField(blank=True, max_length=100, verbose_name='first and last name')),
                ('email', models.EmailField(blank=True, max_length=254, verbose_name='email address')),
                ('language', models.CharField(choices=[('lt', 'Lithuanian'), ('en', 'English')], max_length=2, verbose_name='language')),
                ('organisation', models.CharField(blank=True, max_length=200, verbose_name='organisation')),
                ('status', models.CharField(choices=[('coming', 'place confirmed'), ('waiting', 'on the waiting list'), ('cancelled', 'cancelled registration'), ('walk_in', 'came without registering')], default='waiting', max_length=10, verbose_name='status')),
                ('attended', models.BooleanField(default=False, verbose_name='attended')),
                ('created_at', models.DateTimeField(default=django.utils.timezone.now, verbose_name='registered')),
                ('changed_at', models.DateTimeField(default=django.utils.timezone.now, verbose_name='changed')),
                ('member', models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='registrations', to='members.member', verbose_name='member')),
                ('post', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='registrations', to='news.post', verbose_name='event')),
            ],
            options={
                'verbose_name': 'registration for an event',
                'verbose_name_plural': 'registrations for events',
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
        migrations.AddField(
            model_name='post',
            name='admits_guests',
            field=models.BooleanField(db_default=False, default=False, verbose_name='guests may come'),
        ),
        migrations.AddField(
            model_name='post',
            name='cancelled_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='event cancelled'),
        ),
        migrations.AddField(
            model_name='post',
            name='ends_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='ends'),
        ),
        migrations.AddField(
            model_name='post',
            name='is_event',
            field=models.BooleanField(db_default=False, default=False, verbose_name='event'),
        ),
        migrations.AddField(
            model_name='post',
            name='last_day',
            field=models.DateField(blank=True, null=True, verbose_name='last day to register'),
        ),
        migrations.AddField(
            model_name='post',
            name='online_url',
            field=models.URLField(blank=True, db_default='', default='', max_length=500, verbose_name='link to join online'),
        ),
        migrations.AddField(
            model_name='post',
            name='places',
            field=models.PositiveSmallIntegerField(blank=True, null=True, validators=[django.core.validators.MinValueValidator(1), django.core.validators.MaxValueValidator(1000)], verbose_name='number of places'),
        ),
        migrations.AddField(
            model_name='post',
            name='sequence',
            field=models.PositiveIntegerField(db_default=0, default=0, editable=False),
        ),
        migrations.AddField(
            model_name='post',
            name='starts_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='starts'),
        ),
        migrations.AddField(
            model_name='post',
            name='venue',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='venue'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='admits_guests',
            field=models.BooleanField(db_default=False, default=False, verbose_name='guests may come'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='cancelled_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='event cancelled'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='ends_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='ends'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_event',
            field=models.BooleanField(db_default=False, default=False, verbose_name='event'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='last_day',
            field=models.DateField(blank=True, null=True, verbose_name='last day to register'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='online_url',
            field=models.URLField(blank=True, db_default='', default='', max_length=500, verbose_name='link to join online'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='places',
            field=models.PositiveSmallIntegerField(blank=True, null=True, validators=[django.core.validators.MinValueValidator(1), django.core.validators.MaxValueValidator(1000)], verbose_name='number of places'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='starts_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='starts'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='venue',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='venue'),
        ),
        migrations.AddIndex(
            model_name='post',
            index=models.Index(condition=models.Q(('is_event', True)), fields=['starts_at'], name='post_event_start'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_event", "is_mailed", "last_day", "member_id", "online_url", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_event", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."online_url", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."places", NEW."published_at", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='885268fb1e4c9c8dab201bb0f912db435f00ddd4', operation='INSERT', pgid='pgtrigger_insert_insert_92931', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."admits_guests" IS DISTINCT FROM (NEW."admits_guests") OR OLD."body_en" IS DISTINCT FROM (NEW."body_en") OR OLD."body_lt" IS DISTINCT FROM (NEW."body_lt") OR OLD."cancelled_at" IS DISTINCT FROM (NEW."cancelled_at") OR OLD."corrections_en" IS DISTINCT FROM (NEW."corrections_en") OR OLD."corrections_lt" IS DISTINCT FROM (NEW."corrections_lt") OR OLD."ends_at" IS DISTINCT FROM (NEW."ends_at") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."is_event" IS DISTINCT FROM (NEW."is_event") OR OLD."is_mailed" IS DISTINCT FROM (NEW."is_mailed") OR OLD."last_day" IS DISTINCT FROM (NEW."last_day") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."online_url" IS DISTINCT FROM (NEW."online_url") OR OLD."places" IS DISTINCT FROM (NEW."places") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."starts_at" IS DISTINCT FROM (NEW."starts_at") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."title_en" IS DISTINCT FROM (NEW."title_en") OR OLD."title_lt" IS DISTINCT FROM (NEW."title_lt") OR OLD."venue" IS DISTINCT FROM (NEW."venue"))', func='INSERT INTO "news_postevent" ("admits_guests", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_event", "is_mailed", "last_day", "member_id", "online_url", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_event", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."online_url", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."places", NEW."published_at", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='e4926a212d162d930d36db1d0437d78cff29d2ff', operation='UPDATE', pgid='pgtrigger_update_update_df15d', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_event", "is_mailed", "last_day", "member_id", "online_url", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (OLD."admits_guests", OLD."body_en", OLD."body_lt", OLD."cancelled_at", OLD."corrections_en", OLD."corrections_lt", OLD."ends_at", OLD."id", OLD."is_event", OLD."is_mailed", OLD."last_day", OLD."member_id", OLD."online_url", _pgh_attach_context(), NOW(), \'delete\', OLD."id", OLD."places", OLD."published_at", OLD."slug", OLD."starts_at", OLD."status", OLD."summary_en", OLD."summary_lt", OLD."title_en", OLD."title_lt", OLD."venue"); RETURN NULL;', hash='2cf2319cf8a7174e9f1bd478551f58a09546ee15', operation='DELETE', pgid='pgtrigger_delete_delete_04ee2', table='news_post', when='AFTER')),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('is_event', False), models.Q(('ends_at__gt', models.F('starts_at')), ('ends_at__isnull', False), ('starts_at__isnull', False), models.Q(('online_url', ''), ('venue', ''), _negated=True)), _connector='OR'), name='event_has_time_and_place'),
        ),
        migrations.AddConstraint(
            model_name='registration',
            constraint=models.CheckConstraint(condition=models.Q(('status__in', ['coming', 'waiting', 'cancelled', 'walk_in'])), name='registration_status_known'),
        ),
        migrations.AddConstraint(
            model_name='registration',
            constraint=models.UniqueConstraint(condition=models.Q(models.Q(('status', 'cancelled'), _negated=True), models.Q(('email', ''), _negated=True)), fields=('post', 'email', 'name'), name='registered_once'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='registration',
            trigger=pgtrigger.compiler.Trigger(name='no_place_twice', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (NEW."status" = \'coming\')', declare='DECLARE most integer;', func="\n                    -- The lock comes first: the count then sees what its last holder did.\n                    SELECT places INTO most FROM news_post WHERE id = NEW.post_id FOR NO KEY UPDATE;\n                    IF most < (SELECT count(*) FROM news_registration WHERE post_id = NEW.post_id AND status = 'coming') THEN\n                        RAISE check_violation USING MESSAGE = 'the event is full', CONSTRAINT = 'no_place_twice';\n                    END IF;\n                    RETURN NULL;\n                ", hash='23f522690864ead114bbec4459b0f41bc592e183', operation='INSERT OR UPDATE OF "status", "post_id"', pgid='pgtrigger_no_place_twice_b7c56', table='news_registration', when='AFTER')),
        ),
        # An event's page says how many places are left.
        migrations.RunSQL(
            'CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON news_registration'
            ' FOR EACH STATEMENT EXECUTE FUNCTION public_changed();',
            migrations.RunSQL.noop,
        ),
    ]
