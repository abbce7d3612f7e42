from datetime import timedelta

from django.db import migrations, models

# Every older version began the keys of these emails in the same way.
VALID_FOR = {
    'account/email/login_code:': timedelta(minutes=10),
    'message-code:': timedelta(hours=1),
    'account/email/email_confirmation:': timedelta(days=3),
    'account/email/password_reset_key:': timedelta(days=3),
    'members/emails/change_stopped:': timedelta(days=3),
    'account:reset_second_factor:': timedelta(days=3),
    'memberinvitation:': timedelta(days=7),
    'colleague:': timedelta(days=7),
    'subscription:': timedelta(days=7),
}


def set_valid_for(apps, schema_editor):
    unsent = apps.get_model('mail', 'OutgoingMail').objects.exclude(status__in=['sent', 'discarded'])
    for prefix, valid_for in VALID_FOR.items():
        unsent.filter(key__startswith=prefix).update(valid_for=valid_for)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('mail', '0004_attachments'),
    ]

    operations = [
        migrations.AddField(
            model_name='outgoingmail',
            name='valid_for',
            field=models.DurationField(editable=False, null=True, verbose_name='period of validity'),
        ),
        migrations.RunPython(set_valid_for, migrations.RunPython.noop),
    ]
