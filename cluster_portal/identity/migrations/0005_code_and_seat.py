"""The cluster gets its legal entity code and its registered office, which the minutes state."""

import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('identity', '0004_home_page'),
    ]

    operations = [
        pgtrigger.migrations.RemoveTrigger(
            model_name='identity',
            name='insert_insert',
        ),
        pgtrigger.migrations.RemoveTrigger(
            model_name='identity',
            name='update_update',
        ),
        migrations.AddField(
            model_name='identity',
            name='company_code',
            field=models.CharField(blank=True, db_default='', default='', max_length=20, verbose_name='Legal entity code'),
        ),
        migrations.AddField(
            model_name='identity',
            name='seat',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='registered office'),
        ),
        migrations.AddField(
            model_name='identityevent',
            name='company_code',
            field=models.CharField(blank=True, db_default='', default='', max_length=20, verbose_name='Legal entity code'),
        ),
        migrations.AddField(
            model_name='identityevent',
            name='seat',
            field=models.CharField(blank=True, db_default='', default='', max_length=200, verbose_name='registered office'),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='identity',
            trigger=pgtrigger.compiler.Trigger(name='insert_insert', sql=pgtrigger.compiler.UpsertTriggerSql(func='INSERT INTO "identity_identityevent" ("about_en", "about_lt", "benefits_en", "benefits_lt", "company_code", "contact_email", "contact_person", "contact_phone", "decision_time_en", "decision_time_lt", "description_en", "description_lt", "duties_en", "duties_lt", "fee_en", "fee_lt", "formed_on", "headline_en", "headline_lt", "id", "introduction_en", "introduction_lt", "licence", "mark", "may_join_en", "may_join_lt", "name_en", "name_genitive_lt", "name_lt", "official_name_en", "official_name_lt", "participation_en", "participation_lt", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "picture", "picture_alt_en", "picture_alt_lt", "postal_address", "primary_colour", "purpose_en", "purpose_lead_en", "purpose_lead_lt", "purpose_lt", "seat", "second_factor", "sender_address", "sender_name", "short_name_en", "short_name_lt", "signal_colour", "statutes_url", "totals_year", "updated_at", "welcome_en", "welcome_lt") VALUES (NEW."about_en", NEW."about_lt", NEW."benefits_en", NEW."benefits_lt", NEW."company_code", NEW."contact_email", NEW."contact_person", NEW."contact_phone", NEW."decision_time_en", NEW."decision_time_lt", NEW."description_en", NEW."description_lt", NEW."duties_en", NEW."duties_lt", NEW."fee_en", NEW."fee_lt", NEW."formed_on", NEW."headline_en", NEW."headline_lt", NEW."id", NEW."introduction_en", NEW."introduction_lt", NEW."licence", NEW."mark", NEW."may_join_en", NEW."may_join_lt", NEW."name_en", NEW."name_genitive_lt", NEW."name_lt", NEW."official_name_en", NEW."official_name_lt", NEW."participation_en", NEW."participation_lt", _pgh_attach_context(), NOW(), \'insert\', NEW."id", NEW."picture", NEW."picture_alt_en", NEW."picture_alt_lt", NEW."postal_address", NEW."primary_colour", NEW."purpose_en", NEW."purpose_lead_en", NEW."purpose_lead_lt", NEW."purpose_lt", NEW."seat", NEW."second_factor", NEW."sender_address", NEW."sender_name", NEW."short_name_en", NEW."short_name_lt", NEW."signal_colour", NEW."statutes_url", NEW."totals_year", NEW."updated_at", NEW."welcome_en", NEW."welcome_lt"); RETURN NULL;', hash='69f3f794593ec079ac1aed8f1af253bda3f28e78', operation='INSERT', pgid='pgtrigger_insert_insert_20f1c', table='identity_identity', when='AFTER')),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='identity',
            trigger=pgtrigger.compiler.Trigger(name='update_update', sql=pgtrigger.compiler.UpsertTriggerSql(condition='WHEN (OLD."about_en" IS DISTINCT FROM (NEW."about_en") OR OLD."about_lt" IS DISTINCT FROM (NEW."about_lt") OR OLD."benefits_en" IS DISTINCT FROM (NEW."benefits_en") OR OLD."benefits_lt" IS DISTINCT FROM (NEW."benefits_lt") OR OLD."company_code" IS DISTINCT FROM (NEW."company_code") OR OLD."contact_email" IS DISTINCT FROM (NEW."contact_email") OR OLD."contact_person" IS DISTINCT FROM (NEW."contact_person") OR OLD."contact_phone" IS DISTINCT FROM (NEW."contact_phone") OR OLD."decision_time_en" IS DISTINCT FROM (NEW."decision_time_en") OR OLD."decision_time_lt" IS DISTINCT FROM (NEW."decision_time_lt") OR OLD."description_en" IS DISTINCT FROM (NEW."description_en") OR OLD."description_lt" IS DISTINCT FROM (NEW."description_lt") OR OLD."duties_en" IS DISTINCT FROM (NEW."duties_en") OR OLD."duties_lt" IS DISTINCT FROM (NEW."duties_lt") OR OLD."fee_en" IS DISTINCT FROM (NEW."fee_en") OR OLD."fee_lt" IS DISTINCT FROM (NEW."fee_lt") OR OLD."formed_on" IS DISTINCT FROM (NEW."formed_on") OR OLD."headline_en" IS DISTINCT FROM (NEW."headline_en") OR OLD."headline_lt" IS DISTINCT FROM (NEW."headline_lt") OR OLD."id" IS DISTINCT FROM (NEW."id") OR OLD."introduction_en" IS DISTINCT FROM (NEW."introduction_en") OR OLD."introduction_lt" IS DISTINCT FROM (NEW."introduction_lt") OR OLD."licence" IS DISTINCT FROM (NEW."licence") OR OLD."mark" IS DISTINCT FROM (NEW."mark") OR OLD."may_join_en" IS DISTINCT FROM (NEW."may_join_en") OR OLD."may_join_lt" IS DISTINCT FROM (NEW."may_join_lt") OR OLD."name_en" IS DISTINCT FROM (NEW."name_en") OR OLD."name_genitive_lt" IS DISTINCT FROM (NEW."name_genitive_lt") OR OLD."name_lt" IS DISTINCT FROM (NEW."name_lt") OR OLD."official_name_en" IS DISTINCT FROM (NEW."official_name_en") OR OLD."official_name_lt" IS DISTINCT FROM (NEW."official_name_lt") OR OLD."participation_en" IS DISTINCT FROM (NEW."participation_en") OR OLD."participation_lt" IS DISTINCT FROM (NEW."participation_lt") OR OLD."picture" IS DISTINCT FROM (NEW."picture") OR OLD."picture_alt_en" IS DISTINCT FROM (NEW."picture_alt_en") OR OLD."picture_alt_lt" IS DISTINCT FROM (NEW."picture_alt_lt") OR OLD."postal_address" IS DISTINCT FROM (NEW."postal_address") OR OLD."primary_colour" IS DISTINCT FROM (NEW."primary_colour") OR OLD."purpose_en" IS DISTINCT FROM (NEW."purpose_en") OR OLD."purpose_lead_en" IS DISTINCT FROM (NEW."purpose_lead_en") OR OLD."purpose_lead_lt" IS DISTINCT FROM (NEW."purpose_lead_lt") OR OLD."purpose_lt" IS DISTINCT FROM (NEW."purpose_lt") OR OLD."seat" IS DISTINCT FROM (NEW."seat") OR OLD."second_factor" IS DISTINCT FROM (NEW."second_factor") OR OLD."sender_address" IS DISTINCT FROM (NEW."sender_address") OR OLD."sender_name" IS DISTINCT FROM (NEW."sender_name") OR OLD."short_name_en" IS DISTINCT FROM (NEW."short_name_en") OR OLD."short_name_lt" IS DISTINCT FROM (NEW."short_name_lt") OR OLD."signal_colour" IS DISTINCT FROM (NEW."signal_colour") OR OLD."statutes_url" IS DISTINCT FROM (NEW."statutes_url") OR OLD."totals_year" IS DISTINCT FROM (NEW."totals_year") OR OLD."updated_at" IS DISTINCT FROM (NEW."updated_at") OR OLD."welcome_en" IS DISTINCT FROM (NEW."welcome_en") OR OLD."welcome_lt" IS DISTINCT FROM (NEW."welcome_lt"))', func='INSERT INTO "identity_identityevent" ("about_en", "about_lt", "benefits_en", "benefits_lt", "company_code", "contact_email", "contact_person", "contact_phone", "decision_time_en", "decision_time_lt", "description_en", "description_lt", "duties_en", "duties_lt", "fee_en", "fee_lt", "formed_on", "headline_en", "headline_lt", "id", "introduction_en", "introduction_lt", "licence", "mark", "may_join_en", "may_join_lt", "name_en", "name_genitive_lt", "name_lt", "official_name_en", "official_name_lt", "participation_en", "participation_lt", "pgh_context_id", "pgh_created_at", "pgh_label", "pgh_obj_id", "picture", "picture_alt_en", "picture_alt_lt", "postal_address", "primary_colour", "purpose_en", "purpose_lead_en", "purpose_lead_lt", "purpose_lt", "seat", "second_factor", "sender_address", "sender_name", "short_name_en", "short_name_lt", "signal_colour", "statutes_url", "totals_year", "updated_at", "welcome_en", "welcome_lt") VALUES (NEW."about_en", NEW."about_lt", NEW."benefits_en", NEW."benefits_lt", NEW."company_code", NEW."contact_email", NEW."contact_person", NEW."contact_phone", NEW."decision_time_en", NEW."decision_time_lt", NEW."description_en", NEW."description_lt", NEW."duties_en", NEW."duties_lt", NEW."fee_en", NEW."fee_lt", NEW."formed_on", NEW."headline_en", NEW."headline_lt", NEW."id", NEW."introduction_en", NEW."introduction_lt", NEW."licence", NEW."mark", NEW."may_join_en", NEW."may_join_lt", NEW."name_en", NEW."name_genitive_lt", NEW."name_lt", NEW."official_name_en", NEW."official_name_lt", NEW."participation_en", NEW."participation_lt", _pgh_attach_context(), NOW(), \'update\', NEW."id", NEW."picture", NEW."picture_alt_en", NEW."picture_alt_lt", NEW."postal_address", NEW."primary_colour", NEW."purpose_en", NEW."purpose_lead_en", NEW."purpose_lead_lt", NEW."purpose_lt", NEW."seat", NEW."second_factor", NEW."sender_address", NEW."sender_name", NEW."short_name_en", NEW."short_name_lt", NEW."signal_colour", NEW."statutes_url", NEW."totals_year", NEW."updated_at", NEW."welcome_en", NEW."welcome_lt"); RETURN NULL;', hash='376dafcb0148bb3c2b24eead5541ef3a7eed9f0c', operation='UPDATE', pgid='pgtrigger_update_update_def41', table='identity_identity', when='AFTER')),
        ),
    ]
