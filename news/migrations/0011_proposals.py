"""Members propose posts, and a post remembers who proposed it."""

import django.contrib.postgres.fields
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
        ('members', '0018_contacts'),
        ('news', '0010_name_of_posts'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name='Proposal',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('kind', models.CharField(choices=[('news', 'News'), ('event', 'Event'), ('call', 'Partner search')], max_length=10, verbose_name='kind')),
                ('language', models.CharField(choices=[('lt', 'Lithuanian'), ('en', 'English')], max_length=2, verbose_name='language')),
                ('title', models.CharField(max_length=200, verbose_name='title')),
                ('body', models.TextField(max_length=5000, verbose_name='text')),
                ('members_only', models.BooleanField(default=False, verbose_name='for members only')),
                ('starts_at', models.DateTimeField(blank=True, null=True, verbose_name='starts')),
                ('ends_at', models.DateTimeField(blank=True, null=True, verbose_name='ends')),
                ('venue', models.CharField(blank=True, max_length=200, verbose_name='venue')),
                ('places', models.PositiveSmallIntegerField(blank=True, null=True, validators=[django.core.validators.MinValueValidator(1), django.core.validators.MaxValueValidator(1000)], verbose_name='number of places')),
                ('answer_by', models.DateField(blank=True, null=True, verbose_name='last day to answer')),
                ('offers', django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, default=list, size=None, verbose_name='offers that it concerns')),
                ('sent_at', models.DateTimeField(default=django.utils.timezone.now, verbose_name='sent')),
                ('returned_at', models.DateTimeField(blank=True, null=True, verbose_name='returned')),
                ('note', models.TextField(blank=True, max_length=1000, verbose_name='coordinator’s note')),
            ],
            options={
                'verbose_name': 'proposed post',
                'verbose_name_plural': 'proposed posts',
                'ordering': ['sent_at', 'pk'],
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
            model_name='callanswer',
            name='is_for_author',
            field=models.BooleanField(db_default=False, default=False, verbose_name='the call’s author may see it'),
        ),
        migrations.AddField(
            model_name='post',
            name='author',
            field=models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to=settings.AUTH_USER_MODEL),
        ),
        migrations.AddField(
            model_name='post',
            name='is_from_member',
            field=models.BooleanField(db_default=False, default=False, editable=False, verbose_name='proposed by the member'),
        ),
        migrations.AddField(
            model_name='postevent',
            name='is_from_member',
            field=models.BooleanField(db_default=False, default=False, editable=False, verbose_name='proposed by the member'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_from_member", NEW."is_joint_project", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."places", NEW."published_at", NEW."shares_answers", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='a355653836fe9109970515ae16492a946720ac43', operation='INSERT', pgid='pgtrigger_insert_insert_92931', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."admits_guests" IS DISTINCT FROM (NEW."admits_guests") OR OLD."answer_by" IS DISTINCT FROM (NEW."answer_by") OR OLD."body_en" IS DISTINCT FROM (NEW."body_en") OR OLD."body_lt" IS DISTINCT FROM (NEW."body_lt") OR OLD."cancelled_at" IS DISTINCT FROM (NEW."cancelled_at") OR OLD."corrections_en" IS DISTINCT FROM (NEW."corrections_en") OR OLD."corrections_lt" IS DISTINCT FROM (NEW."corrections_lt") OR OLD."ends_at" IS DISTINCT FROM (NEW."ends_at") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."is_call" IS DISTINCT FROM (NEW."is_call") OR OLD."is_closed_early" IS DISTINCT FROM (NEW."is_closed_early") OR OLD."is_event" IS DISTINCT FROM (NEW."is_event") OR OLD."is_from_member" IS DISTINCT FROM (NEW."is_from_member") OR OLD."is_joint_project" IS DISTINCT FROM (NEW."is_joint_project") OR OLD."is_mailed" IS DISTINCT FROM (NEW."is_mailed") OR OLD."last_day" IS DISTINCT FROM (NEW."last_day") OR OLD."member_id" IS DISTINCT FROM (NEW."member_id") OR OLD."members_only" IS DISTINCT FROM (NEW."members_only") OR OLD."offers" IS DISTINCT FROM (NEW."offers") OR OLD."online_url" IS DISTINCT FROM (NEW."online_url") OR OLD."outcome" IS DISTINCT FROM (NEW."outcome") OR OLD."outcome_on" IS DISTINCT FROM (NEW."outcome_on") OR OLD."places" IS DISTINCT FROM (NEW."places") OR OLD."published_at" IS DISTINCT FROM (NEW."published_at") OR OLD."shares_answers" IS DISTINCT FROM (NEW."shares_answers") OR OLD."slug" IS DISTINCT FROM (NEW."slug") OR OLD."starts_at" IS DISTINCT FROM (NEW."starts_at") OR OLD."status" IS DISTINCT FROM (NEW."status") OR OLD."summary_en" IS DISTINCT FROM (NEW."summary_en") OR OLD."summary_lt" IS DISTINCT FROM (NEW."summary_lt") OR OLD."title_en" IS DISTINCT FROM (NEW."title_en") OR OLD."title_lt" IS DISTINCT FROM (NEW."title_lt") OR OLD."venue" IS DISTINCT FROM (NEW."venue"))', func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (NEW."admits_guests", NEW."answer_by", NEW."body_en", NEW."body_lt", NEW."cancelled_at", NEW."corrections_en", NEW."corrections_lt", NEW."ends_at", NEW."id", NEW."is_call", NEW."is_closed_early", NEW."is_event", NEW."is_from_member", NEW."is_joint_project", NEW."is_mailed", NEW."last_day", NEW."member_id", NEW."members_only", NEW."offers", NEW."online_url", NEW."outcome", NEW."outcome_on", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."places", NEW."published_at", NEW."shares_answers", NEW."slug", NEW."starts_at", NEW."status", NEW."summary_en", NEW."summary_lt", NEW."title_en", NEW."title_lt", NEW."venue"); RETURN NULL;', hash='61f52d9985c7c3c1cec846531cd252a6b6d67c95', operation='UPDATE', pgid='pgtrigger_update_update_df15d', table='news_post', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='post',
            trigger=pgtrigger.compiler.Trigger(name='delete_delete', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "news_postevent" ("admits_guests", "answer_by", "body_en", "body_lt", "cancelled_at", "corrections_en", "corrections_lt", "ends_at", "id", "is_call", "is_closed_early", "is_event", "is_from_member", "is_joint_project", "is_mailed", "last_day", "member_id", "members_only", "offers", "online_url", "outcome", "outcome_on", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "places", "published_at", "shares_answers", "slug", "starts_at", "status", "summary_en", "summary_lt", "title_en", "title_lt", "venue") VALUES (OLD."admits_guests", OLD."answer_by", OLD."body_en", OLD."body_lt", OLD."cancelled_at", OLD."corrections_en", OLD."corrections_lt", OLD."ends_at", OLD."id", OLD."is_call", OLD."is_closed_early", OLD."is_event", OLD."is_from_member", OLD."is_joint_project", OLD."is_mailed", OLD."last_day", OLD."member_id", OLD."members_only", OLD."offers", OLD."online_url", OLD."outcome", OLD."outcome_on", _pgh_attach_context(), NOW(), \'delete\', OLD."id", OLD."places", OLD."published_at", OLD."shares_answers", OLD."slug", OLD."starts_at", OLD."status", OLD."summary_en", OLD."summary_lt", OLD."title_en", OLD."title_lt", OLD."venue"); RETURN NULL;', hash='d4e33a77e482a0b0dfb15f3f73af5aa0336750bb', operation='DELETE', pgid='pgtrigger_delete_delete_04ee2', table='news_post', when='AFTER')),
        ),
        migrations.AddField(
            model_name='proposal',
            name='author',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='proposals', to=settings.AUTH_USER_MODEL, verbose_name='author'),
        ),
        migrations.AddField(
            model_name='proposal',
            name='member',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='proposals', to='members.member', verbose_name='member'),
        ),
        migrations.AddField(
            model_name='proposal',
            name='picture',
            field=models.OneToOneField(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='proposal', to='news.picture', verbose_name='picture'),
        ),
        migrations.AddConstraint(
            model_name='proposal',
            constraint=models.CheckConstraint(condition=models.Q(('kind', 'news'), models.Q(('ends_at__gt', models.F('starts_at')), ('ends_at__isnull', False), ('kind', 'event'), ('starts_at__isnull', False)), models.Q(('answer_by__isnull', False), ('kind', 'call')), _connector='OR'), name='proposal_has_dates_of_its_kind'),
        ),
        migrations.AddConstraint(
            model_name='proposal',
            constraint=models.CheckConstraint(condition=models.Q(('returned_at', None), models.Q(('note', ''), _negated=True), _connector='OR'), name='returned_proposal_has_note'),
        ),
    ]
