"""An online event needs no link yet, and its link may be long. The values in the history stay as they are."""

from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0011_fewer_indexes'),
        ('news', '0006_picture_urls'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.RemoveConstraint(
            model_name='post',
            name='event_has_time_and_place',
        ),
        migrations.AlterField(
            model_name='post',
            name='online_url',
            field=models.URLField(blank=True, db_default='', default='', max_length=2000, verbose_name='link to join online'),
        ),
        migrations.AlterField(
            model_name='postevent',
            name='online_url',
            field=models.URLField(blank=True, db_default='', default='', max_length=2000, verbose_name='link to join online'),
        ),
        migrations.AddConstraint(
            model_name='post',
            constraint=models.CheckConstraint(condition=models.Q(('is_event', False), models.Q(('ends_at__gt', models.F('starts_at')), ('ends_at__isnull', False), ('starts_at__isnull', False)), _connector='OR'), name='event_has_time'),
        ),
    ]
