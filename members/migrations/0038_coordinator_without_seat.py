"""The coordinating member needs no seat on a board or a council."""

from django.db import migrations


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0037_quicker_translations'),
    ]

    operations = [
        migrations.RemoveConstraint(
            model_name='member',
            name='coordinator_is_founder',
        ),
    ]
