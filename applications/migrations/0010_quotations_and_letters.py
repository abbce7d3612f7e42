"""An application gets a quotation for its announcement, and the day on which it came as a letter."""

import cluster_portal.base.dates
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0009_corrections_and_remarks'),
    ]

    operations = [
        migrations.AddField(
            model_name='application',
            name='quotation',
            field=models.CharField(blank=True, db_default='', default='', max_length=400, verbose_name='sentence for the announcement'),
        ),
        migrations.AddField(
            model_name='application',
            name='quotation_speaker',
            field=models.CharField(blank=True, db_default='', default='', max_length=120, verbose_name='who says it'),
        ),
        migrations.AddField(
            model_name='application',
            name='received_on',
            field=models.DateField(blank=True, null=True, validators=[cluster_portal.base.dates.day_until_now], verbose_name='day received'),
        ),
        migrations.AlterField(
            model_name='application',
            name='consented_at',
            field=models.DateTimeField(blank=True, null=True, verbose_name='confirmed, or received as a letter'),
        ),
    ]
