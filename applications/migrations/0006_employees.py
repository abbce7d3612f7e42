"""An applicant's number of employees, on which its fee can depend."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0005_interests_in_the_cluster'),
    ]

    operations = [
        migrations.AddField(
            model_name='application',
            name='employees',
            field=models.PositiveIntegerField(blank=True, default=None, null=True, verbose_name='employees'),
        ),
    ]
