"""The outcome of a call gets a date, a list of members, and a flag for whether it is a joint project."""

import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models

import cluster_portal.base.dates

# An outcome is dated by the edit that wrote it. Later corrections of its text do not count. If the post was created
# with its outcome, the history does not know the date, and the call stays in the yearly report of its publication.
DATE_OUTCOMES = """
    UPDATE news_post post SET outcome_on = (coalesce((
        SELECT CASE WHEN written.pgh_label = 'update' THEN written.pgh_created_at END
        FROM news_postevent written
        WHERE written.pgh_obj_id = post.id AND written.pgh_id > (
            SELECT coalesce(max(pgh_id), 0) FROM news_postevent WHERE pgh_obj_id = post.id AND outcome = ''
        )
        ORDER BY written.pgh_id LIMIT 1
    ), post.published_at) AT TIME ZONE 'Europe/Vilnius')::date
    WHERE post.outcome <> '';
"""


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0014_phone_and_job_title'),
        ('news', '0007_online_events'),
    ]

    operations = [
        migrations.CreateModel(
            name='CallPartner',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('member', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='partnerships', to='members.member', verbose_name='member')),
                ('post', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='partners', to='news.post', verbose_name='call for partners')),
            ],
            options={
                'verbose_name': 'part in the outcome of a call',
                'verbose_name_plural': 'parts in the outcomes of calls',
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
            name='is_joint_project',
            field=models.BooleanField(db_default=True, default=True, verbose_name='the outcome is a joint project'),
        ),
        migrations.AddField(
            model_name='post',
            name='outcome_on',
            field=models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_until_now], verbose_name='date of the outcome'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_joint_project',
            field=models.BooleanField(db_default=True, default=True, verbose_name='the outcome is a joint project'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='outcome_on',
            field=models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_until_now], verbose_name='date of the outcome'),
        ),
        # The history's triggers are absent at this point, so the dating is not recorded as an edit.
        migrations.RunSQL(DATE_OUTCOMES, migrations.RunSQL.noop),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='outcome_has_date', sql=pgtrigger.compiler.UpsertTriggerSql(func="\n                    IF NEW.outcome = '' THEN\n                        NEW.outcome_on := NULL;\n                    ELSIF NEW.outcome_on IS NULL THEN\n                        NEW.outcome_on := (now() AT TIME ZONE 'Europe/Vilnius')::date;\n                    END IF;\n                    RETURN NEW;\n                ", hash='4aab159e927244220bcb38f83cab1b539a73d01d', operation='INSERT OR UPDATE', pgid='pgtrigger_outcome_has_date_fa68a', table='news_post', when='BEFORE')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_joint_project", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_joint_project", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."places", NEW."published_at", NEW."shares_answers", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='c0b12d3d9bbc26680c8f15aeb7901f77b8b5c769', operation='INSERT', pgid='pgtrigger_insert_insert_92931', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."admits_guests" IS DISTINCT FROM (NEW."admits_guests") OR OLD."answer_by" IS DISTINCT FROM (NEW."answer_by") OR OLD."body_en" IS DISTINCT FROM (NEW."body_en") OR OLD."body_lt" IS DISTINCT FROM (NEW."body_lt") OR OLD."cancelled_at" IS DISTINCT FROM (NEW."cancelled_at") OR OLD."corrections_en" IS DISTINCT FROM (NEW."corrections_en") OR OLD."corrections_lt" IS DISTINCT FROM (NEW."corrections_lt") OR OLD."ends_at" IS DISTINCT FROM (NEW."ends_at") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."is_call" IS DISTINCT FROM (NEW."is_call") OR OLD."is_closed_early" IS DISTINCT FROM (NEW."is_closed_early") OR OLD."is_event" IS DISTINCT FROM (NEW."is_event") OR OLD."is_joint_project" IS DISTINCT FROM (NEW."is_joint_project") OR OLD."is_mailed" IS DISTINCT FROM (NEW."is_mailed") OR OLD."last_day" IS DISTINCT FROM (NEW."last_day") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."members_only" IS DISTINCT FROM (NEW."members_only") OR OLD."offers" IS DISTINCT FROM (NEW."offers") OR OLD."online_url" IS DISTINCT FROM (NEW."online_url") OR OLD."outcome" IS DISTINCT FROM (NEW."outcome") OR OLD."outcome_on" IS DISTINCT FROM (NEW."outcome_on") OR OLD."places" IS DISTINCT FROM (NEW."places") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at") OR OLD."shares_answers" IS DISTINCT FROM (NEW."shares_answers") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."starts_at" IS DISTINCT FROM (NEW."starts_at") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."title_en" IS DISTINCT FROM (NEW."title_en") OR OLD."title_lt" IS DISTINCT FROM (NEW."title_lt") OR OLD."venue" IS DISTINCT FROM (NEW."venue"))', func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_joint_project", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_joint_project", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."places", NEW."published_at", NEW."shares_answers", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='859bf079818ebf26c214e641824b52856b7c9bf6', operation='UPDATE', pgid='pgtrigger_update_update_df15d', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_joint_project", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (OLD."admits_guests", OLD."answer_by", OLD."body_en", OLD."body_lt", OLD."cancelled_at", OLD."corrections_en", OLD."corrections_lt", OLD."ends_at", OLD."id", OLD."is_call", OLD."is_closed_early", OLD."is_event", OLD."is_joint_project", OLD."is_mailed", OLD."last_day", OLD."member_id", OLD."members_only", OLD."offers", OLD."online_url", OLD."outcome", OLD."outcome_on", _pgh_attach_context(), NOW(), \'delete\', OLD."id", OLD."places", OLD."published_at", OLD."shares_answers", OLD."slug", OLD."starts_at", OLD."status", OLD."summary_en", OLD."summary_lt", OLD."title_en", OLD."title_lt", OLD."venue"); RETURN NULL;', hash='054380f2493fd18c7562c1e7ff81881af3e9dea7', operation='DELETE', pgid='pgtrigger_delete_delete_04ee2', table='news_post', when='AFTER')),
        ),
        migrations.AddConstraint(
            model_name='callpartner',
            constraint=models.UniqueConstraint(fields=('post', 'member'), name='member_takes_part_once'),
        ),
    ]
