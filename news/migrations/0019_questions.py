"""An event or a survey asks questions."""

import pgtrigger.compiler
import pgtrigger.migrations
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    # The previous version would show a survey as news, and would erase a person without their replies.
    old_code_works = False

    dependencies = [
        ('members', '0045_former_addresses'),
        ('news', '0018_working_group'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='callanswer',
            options={'ordering': ['pk'], 'verbose_name': 'member’s answer', 'verbose_name_plural': 'member’s answers'},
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
            model_name='callanswer',
            name='replies',
            field=models.JSONField(blank=True, db_default={}, default=dict, verbose_name='answers'),
        ),
        migrations.AddField(
            model_name='post',
            name='is_survey',
            field=models.BooleanField(db_default=False, default=False, verbose_name='survey'),
        ),
        migrations.AddField(
            model_name='post',
            name='questions',
            field=models.JSONField(blank=True, db_default=[], default=list, verbose_name='questions'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_survey',
            field=models.BooleanField(db_default=False, default=False, verbose_name='survey'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='questions',
            field=models.JSONField(blank=True, db_default=[], default=list, verbose_name='questions'),
        ),
        migrations.AddField(
            model_name='registration',
            name='replies',
            field=models.JSONField(blank=True, db_default={}, default=dict, verbose_name='answers'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "head_count", "id", "invited_area_id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "is_page", "is_survey", "last_day", "linked_from", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "position", "published_at", "questions", "shares_answers", "short_title_en", "short_title_lt", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."head_count", NEW."id", NEW."invited_area_id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_from_member", NEW."is_joint_project", NEW."is_mailed", NEW."is_page", NEW."is_survey", NEW."last_day", NEW."linked_from", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."places", NEW."position", NEW."published_at", NEW."questions", NEW."shares_answers", NEW."short_title_en", NEW."short_title_lt", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='177e0aa62c66bf6b0d211c937312cfd29c301e0e', operation='INSERT', pgid='pgtrigger_insert_insert_92931', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."admits_guests" IS DISTINCT FROM (NEW."admits_guests") OR OLD."answer_by" IS DISTINCT FROM (NEW."answer_by") OR OLD."body_en" IS DISTINCT FROM (NEW."body_en") OR OLD."body_lt" IS DISTINCT FROM (NEW."body_lt") OR OLD."cancelled_at" IS DISTINCT FROM (NEW."cancelled_at") OR OLD."corrections_en" IS DISTINCT FROM (NEW."corrections_en") OR OLD."corrections_lt" IS DISTINCT FROM (NEW."corrections_lt") OR OLD."ends_at" IS DISTINCT FROM (NEW."ends_at") OR OLD."head_count" IS DISTINCT FROM (NEW."head_count") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."invited_area_id" IS DISTINCT FROM (NEW."invited_area_id") OR OLD."is_call" IS DISTINCT FROM (NEW."is_call") OR OLD."is_closed_early" IS DISTINCT FROM (NEW."is_closed_early") OR OLD."is_event" IS DISTINCT FROM (NEW."is_event") OR OLD."is_from_member" IS DISTINCT FROM (NEW."is_from_member") OR OLD."is_joint_project" IS DISTINCT FROM (NEW."is_joint_project") OR OLD."is_mailed" IS DISTINCT FROM (NEW."is_mailed") OR OLD."is_page" IS DISTINCT FROM (NEW."is_page") OR OLD."is_survey" IS DISTINCT FROM (NEW."is_survey") OR OLD."last_day" IS DISTINCT FROM (NEW."last_day") OR OLD."linked_from" IS DISTINCT FROM (NEW."linked_from") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."members_only" IS DISTINCT FROM (NEW."members_only") OR OLD."offers" IS DISTINCT FROM (NEW."offers") OR OLD."online_url" IS DISTINCT FROM (NEW."online_url") OR OLD."outcome" IS DISTINCT FROM (NEW."outcome") OR OLD."outcome_on" IS DISTINCT FROM (NEW."outcome_on") OR OLD."places" IS DISTINCT FROM (NEW."places") OR OLD."position" IS DISTINCT FROM (NEW."position") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at") OR OLD."questions" IS DISTINCT FROM (NEW."questions") OR OLD."shares_answers" IS DISTINCT FROM (NEW."shares_answers") OR OLD."short_title_en" IS DISTINCT FROM (NEW."short_title_en") OR OLD."short_title_lt" IS DISTINCT FROM (NEW."short_title_lt") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."starts_at" IS DISTINCT FROM (NEW."starts_at") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."title_en" IS DISTINCT FROM (NEW."title_en") OR OLD."title_lt" IS DISTINCT FROM (NEW."title_lt") OR OLD."venue" IS DISTINCT FROM (NEW."venue"))', func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "head_count", "id", "invited_area_id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "is_page", "is_survey", "last_day", "linked_from", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "position", "published_at", "questions", "shares_answers", "short_title_en", "short_title_lt", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."head_count", NEW."id", NEW."invited_area_id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_from_member", NEW."is_joint_project", NEW."is_mailed", NEW."is_page", NEW."is_survey", NEW."last_day", NEW."linked_from", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."places", NEW."position", NEW."published_at", NEW."questions", NEW."shares_answers", NEW."short_title_en", NEW."short_title_lt", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='9173c616e4e8bcc16ee992f56bf44e40bfcf537d', operation='UPDATE', pgid='pgtrigger_update_update_df15d', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "head_count", "id", "invited_area_id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "is_page", "is_survey", "last_day", "linked_from", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "position", "published_at", "questions", "shares_answers", "short_title_en", "short_title_lt", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (OLD."admits_guests", OLD."answer_by", OLD."body_en", OLD."body_lt", OLD."cancelled_at", OLD."corrections_en", OLD."corrections_lt", OLD."ends_at", OLD."head_count", OLD."id", OLD."invited_area_id", OLD."is_call", OLD."is_closed_early", OLD."is_event", OLD."is_from_member", OLD."is_joint_project", OLD."is_mailed", OLD."is_page", OLD."is_survey", OLD."last_day", OLD."linked_from", OLD."member_id", OLD."members_only", OLD."offers", OLD."online_url", OLD."outcome", OLD."outcome_on", _pgh_attach_context(), NOW(), \'delete\', OLD."id", OLD."places", OLD."position", OLD."published_at", OLD."questions", OLD."shares_answers", OLD."short_title_en", OLD."short_title_lt", OLD."slug", OLD."starts_at", OLD."status", OLD."summary_en", OLD."summary_lt", OLD."title_en", OLD."title_lt", OLD."venue"); RETURN NULL;', hash='f9c584a85ff9378ea720e48e0cae6b0a51f3c8d5', operation='DELETE', pgid='pgtrigger_delete_delete_04ee2', table='news_post', when='AFTER')),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('is_survey', False), models.Q(('answer_by__isnull', False), ('is_call', False), ('is_event', False), ('is_page', False), ('members_only', True)), _connector='OR'), name='survey_is_only_a_survey'),
        ),
    ]
