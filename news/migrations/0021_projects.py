"""A post can be a project. `news/projects/converting.py` turns the joint projects among the outcomes into such."""

import cluster_portal.base.dates
import django.db.models.deletion
import pgtrigger.compiler
import pgtrigger.migrations
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    # The previous version would show projects as news.
    old_code_works = False

    dependencies = [
        ('members', '0045_former_addresses'),
        ('news', '0020_text_writer'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='callpartner',
            options={'ordering': ['pk'], 'verbose_name': 'part in a project', 'verbose_name_plural': 'parts in projects'},
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='post',
            name='outcome_has_date',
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
            name='budget',
            field=models.DecimalField(blank=True, decimal_places=2, max_digits=11, null=True, verbose_name='budget'),
        ),
        migrations.AddField(
            model_name='post',
            name='ends_on',
            field=models.DateField(blank=True, null=True, verbose_name='project’s end'),
        ),
        migrations.AddField(
            model_name='post',
            name='eu_support',
            field=models.DecimalField(blank=True, decimal_places=2, max_digits=11, null=True, verbose_name='support from the European Union'),
        ),
        migrations.AddField(
            model_name='post',
            name='hides_members',
            field=models.BooleanField(db_default=False, default=False, editable=False, verbose_name='only the desk sees who takes part'),
        ),
        migrations.AddField(
            model_name='post',
            name='is_project',
            field=models.BooleanField(db_default=False, default=False, verbose_name='project'),
        ),
        migrations.AddField(
            model_name='post',
            name='outside_partners',
            field=models.TextField(blank=True, db_default='', default='', max_length=2000, verbose_name='other partners'),
        ),
        migrations.AddField(
            model_name='post',
            name='programme_en',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='funding programme (English)'),
        ),
        migrations.AddField(
            model_name='post',
            name='programme_lt',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='funding programme'),
        ),
        migrations.AddField(
            model_name='post',
            name='project_members',
            field=models.ManyToManyField(blank=True, related_name='+', through='news.CallPartner', to='members.member', verbose_name='members that take part'),
        ),
        migrations.AddField(
            model_name='post',
            name='starts_on',
            field=models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='project’s start'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='budget',
            field=models.DecimalField(blank=True, decimal_places=2, max_digits=11, null=True, verbose_name='budget'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='ends_on',
            field=models.DateField(blank=True, null=True, verbose_name='project’s end'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='eu_support',
            field=models.DecimalField(blank=True, decimal_places=2, max_digits=11, null=True, verbose_name='support from the European Union'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='hides_members',
            field=models.BooleanField(db_default=False, default=False, editable=False, verbose_name='only the desk sees who takes part'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_project',
            field=models.BooleanField(db_default=False, default=False, verbose_name='project'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='outside_partners',
            field=models.TextField(blank=True, db_default='', default='', max_length=2000, verbose_name='other partners'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='programme_en',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='funding programme (English)'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='programme_lt',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='funding programme'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='starts_on',
            field=models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_or_moment_to_come], verbose_name='project’s start'),
        ),
        migrations.AlterField(
            model_name='callpartner',
            name='post',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='partners', to='news.post', verbose_name='project'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "budget", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "ends_on", "eu_support", "head_count", "hides_members", "id", "invited_area_id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "is_page", "is_project", "is_survey", "last_day", "linked_from", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "outside_partners", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "position", "programme_en", "programme_lt", "published_at", "questions", "shares_answers", "short_title_en", "short_title_lt", "slug", "starts_at", "starts_on", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."budget", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."ends_on", NEW."eu_support", NEW."head_count", NEW."hides_members", NEW."id", NEW."invited_area_id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_from_member", NEW."is_joint_project", NEW."is_mailed", NEW."is_page", NEW."is_project", NEW."is_survey", NEW."last_day", NEW."linked_from", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", NEW."outside_partners", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."places", NEW."position", NEW."programme_en", NEW."programme_lt", NEW."published_at", NEW."questions", NEW."shares_answers", NEW."short_title_en", NEW."short_title_lt", NEW."slug", NEW."starts_at", NEW."starts_on", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='99aaf0a56e9d605d8194f2aeb036606cbfe114e3', operation='INSERT', pgid='pgtrigger_insert_insert_92931', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."admits_guests" IS DISTINCT FROM (NEW."admits_guests") OR OLD."answer_by" IS DISTINCT FROM (NEW."answer_by") OR OLD."body_en" IS DISTINCT FROM (NEW."body_en") OR OLD."body_lt" IS DISTINCT FROM (NEW."body_lt") OR OLD."budget" IS DISTINCT FROM (NEW."budget") OR OLD."cancelled_at" IS DISTINCT FROM (NEW."cancelled_at") OR OLD."corrections_en" IS DISTINCT FROM (NEW."corrections_en") OR OLD."corrections_lt" IS DISTINCT FROM (NEW."corrections_lt") OR OLD."ends_at" IS DISTINCT FROM (NEW."ends_at") OR OLD."ends_on" IS DISTINCT FROM (NEW."ends_on") OR OLD."eu_support" IS DISTINCT FROM (NEW."eu_support") OR OLD."head_count" IS DISTINCT FROM (NEW."head_count") OR OLD."hides_members" IS DISTINCT FROM (NEW."hides_members") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."invited_area_id" IS DISTINCT FROM (NEW."invited_area_id") OR OLD."is_call" IS DISTINCT FROM (NEW."is_call") OR OLD."is_closed_early" IS DISTINCT FROM (NEW."is_closed_early") OR OLD."is_event" IS DISTINCT FROM (NEW."is_event") OR OLD."is_from_member" IS DISTINCT FROM (NEW."is_from_member") OR OLD."is_joint_project" IS DISTINCT FROM (NEW."is_joint_project") OR OLD."is_mailed" IS DISTINCT FROM (NEW."is_mailed") OR OLD."is_page" IS DISTINCT FROM (NEW."is_page") OR OLD."is_project" IS DISTINCT FROM (NEW."is_project") OR OLD."is_survey" IS DISTINCT FROM (NEW."is_survey") OR OLD."last_day" IS DISTINCT FROM (NEW."last_day") OR OLD."linked_from" IS DISTINCT FROM (NEW."linked_from") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."members_only" IS DISTINCT FROM (NEW."members_only") OR OLD."offers" IS DISTINCT FROM (NEW."offers") OR OLD."online_url" IS DISTINCT FROM (NEW."online_url") OR OLD."outcome" IS DISTINCT FROM (NEW."outcome") OR OLD."outcome_on" IS DISTINCT FROM (NEW."outcome_on") OR OLD."outside_partners" IS DISTINCT FROM (NEW."outside_partners") OR OLD."places" IS DISTINCT FROM (NEW."places") OR OLD."position" IS DISTINCT FROM (NEW."position") OR OLD."programme_en" IS DISTINCT FROM (NEW."programme_en") OR OLD."programme_lt" IS DISTINCT FROM (NEW."programme_lt") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at") OR OLD."questions" IS DISTINCT FROM (NEW."questions") OR OLD."shares_answers" IS DISTINCT FROM (NEW."shares_answers") OR OLD."short_title_en" IS DISTINCT FROM (NEW."short_title_en") OR OLD."short_title_lt" IS DISTINCT FROM (NEW."short_title_lt") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."starts_at" IS DISTINCT FROM (NEW."starts_at") OR OLD."starts_on" IS DISTINCT FROM (NEW."starts_on") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."title_en" IS DISTINCT FROM (NEW."title_en") OR OLD."title_lt" IS DISTINCT FROM (NEW."title_lt") OR OLD."venue" IS DISTINCT FROM (NEW."venue"))', func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "budget", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "ends_on", "eu_support", "head_count", "hides_members", "id", "invited_area_id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "is_page", "is_project", "is_survey", "last_day", "linked_from", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "outside_partners", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "position", "programme_en", "programme_lt", "published_at", "questions", "shares_answers", "short_title_en", "short_title_lt", "slug", "starts_at", "starts_on", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."budget", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."ends_on", NEW."eu_support", NEW."head_count", NEW."hides_members", NEW."id", NEW."invited_area_id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_from_member", NEW."is_joint_project", NEW."is_mailed", NEW."is_page", NEW."is_project", NEW."is_survey", NEW."last_day", NEW."linked_from", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", NEW."outside_partners", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."places", NEW."position", NEW."programme_en", NEW."programme_lt", NEW."published_at", NEW."questions", NEW."shares_answers", NEW."short_title_en", NEW."short_title_lt", NEW."slug", NEW."starts_at", NEW."starts_on", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='e8fc8928c4ae527b360421641c6a01052738d96f', operation='UPDATE', pgid='pgtrigger_update_update_df15d', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "budget", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "ends_on", "eu_support", "head_count", "hides_members", "id", "invited_area_id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "is_page", "is_project", "is_survey", "last_day", "linked_from", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "outside_partners", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "position", "programme_en", "programme_lt", "published_at", "questions", "shares_answers", "short_title_en", "short_title_lt", "slug", "starts_at", "starts_on", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (OLD."admits_guests", OLD."answer_by", OLD."body_en", OLD."body_lt", OLD."budget", OLD."cancelled_at", OLD."corrections_en", OLD."corrections_lt", OLD."ends_at", OLD."ends_on", OLD."eu_support", OLD."head_count", OLD."hides_members", OLD."id", OLD."invited_area_id", OLD."is_call", OLD."is_closed_early", OLD."is_event", OLD."is_from_member", OLD."is_joint_project", OLD."is_mailed", OLD."is_page", OLD."is_project", OLD."is_survey", OLD."last_day", OLD."linked_from", OLD."member_id", OLD."members_only", OLD."offers", OLD."online_url", OLD."outcome", OLD."outcome_on", OLD."outside_partners", _pgh_attach_context(), NOW(), \'delete\', OLD."id", OLD."places", OLD."position", OLD."programme_en", OLD."programme_lt", OLD."published_at", OLD."questions", OLD."shares_answers", OLD."short_title_en", OLD."short_title_lt", OLD."slug", OLD."starts_at", OLD."starts_on", OLD."status", OLD."summary_en", OLD."summary_lt", OLD."title_en", OLD."title_lt", OLD."venue"); RETURN NULL;', hash='fc581052a14a7f9f506905276f27d98adc2d4e92', operation='DELETE', pgid='pgtrigger_delete_delete_04ee2', table='news_post', when='AFTER')),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('is_project', False), models.Q(('is_call', False), ('is_event', False), ('is_page', False), ('is_survey', False), ('starts_on__isnull', False)), _connector='OR'), name='project_has_start'),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('ends_on__gte', models.F('starts_on'))), name='project_ends_after_start'),
        ),
        # Public pages name a project's members.
        migrations.RunSQL(
            'CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON news_callpartner'
            ' FOR EACH STATEMENT EXECUTE FUNCTION public_changed();',
            migrations.RunSQL.noop,
        ),
    ]
