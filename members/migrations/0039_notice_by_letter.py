"""Tell a notice that staff entered from one that a representative gave in the portal.

The label of an expulsion changes too, which does not touch the database.
"""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0038_coordinator_without_seat'),
    ]

    operations = [
        migrations.AddField(
            model_name='departure',
            name='is_by_letter',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AlterField(
            model_name='membershipstep',
            name='ending',
            field=models.CharField(blank=True, choices=[('left', 'Left the cluster'), ('excluded', 'Expelled from the cluster')], db_default='', default='', max_length=8, verbose_name='how the membership ended'),
        ),
    ]
