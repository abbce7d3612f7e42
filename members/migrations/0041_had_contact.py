"""A member records that it has had a contact person. Any but an untouched one of the set-up may have had one."""

import pgtrigger.compiler
import pgtrigger.migrations
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0040_notice_issuer'),
    ]

    operations = [
        migrations.AddField(
            model_name='member',
            name='had_contact',
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        pgtrigger.migrations.AddTrigger(
            model_name='member',
            trigger=pgtrigger.compiler.Trigger(name='had_contact', sql=pgtrigger.compiler.UpsertTriggerSql(condition="WHEN (OLD.had_contact OR concat(OLD.contact_name, OLD.contact_email, OLD.contact_phone) <> '')", func='NEW.had_contact := TRUE; RETURN NEW;', hash='a1645a37d2942c038d838e51c79936be464406ef', operation='UPDATE', pgid='pgtrigger_had_contact_a03bc', table='members_member', when='BEFORE')),
        ),
        migrations.RunSQL(
            "UPDATE members_member SET had_contact = TRUE"
            " WHERE contact_email = ''"
            " AND (NOT (is_founder OR is_coordinator) OR updated_at > created_at + interval '1 second')",
            migrations.RunSQL.noop,
        ),
    ]
