"""Tell a notice that staff entered from one that a representative gave in the portal."""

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
    ]
