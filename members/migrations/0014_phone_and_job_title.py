import phonenumber_field.modelfields
from django.db import migrations

import cluster_portal.base.text.cleaning


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0013_entered_by_mistake'),
    ]

    operations = [
        migrations.AddField(
            model_name='user',
            name='job_title',
            field=cluster_portal.base.text.cleaning.LineField(blank=True, db_default='', default='', max_length=100, verbose_name='job title'),
        ),
        migrations.AddField(
            model_name='user',
            name='phone',
            field=phonenumber_field.modelfields.PhoneNumberField(blank=True, db_default='', default='', max_length=128, region=None, verbose_name='phone'),
        ),
    ]
