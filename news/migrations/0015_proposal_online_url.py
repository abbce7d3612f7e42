"""A proposed event can have its link to join online."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('news', '0014_head_count'),
    ]

    operations = [
        migrations.AddField(
            model_name='proposal',
            name='online_url',
            field=models.URLField(blank=True, db_default='', default='', max_length=2000, verbose_name='link to join online'),
        ),
    ]
