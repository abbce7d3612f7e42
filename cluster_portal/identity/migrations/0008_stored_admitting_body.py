"""A cluster that has relied on ADMITTING_BODY stores that body."""

import cluster_portal.identity.models
from django.conf import settings
from django.db import migrations, models


def store_body(apps, schema_editor):
    identity = apps.get_model('identity', 'Identity')
    identity.objects.filter(admitting_body='').update(admitting_body=settings.ADMITTING_BODY)


class Migration(migrations.Migration):
    old_code_works = False

    dependencies = [
        ('identity', '0007_website'),
    ]

    operations = [
        migrations.AlterField(
            model_name='identity',
            name='admitting_body',
            field=models.CharField(choices=[('founders', 'The founders'), ('board', 'The board'), ('council', 'The council')], default=cluster_portal.identity.models.first_admitting_body, max_length=8, verbose_name='Who admits members'),
        ),
        migrations.AlterField(
            model_name='identityevent',
            name='admitting_body',
            field=models.CharField(choices=[('founders', 'The founders'), ('board', 'The board'), ('council', 'The council')], default=cluster_portal.identity.models.first_admitting_body, max_length=8, verbose_name='Who admits members'),
        ),
        migrations.RunPython(store_body, migrations.RunPython.noop),
    ]
