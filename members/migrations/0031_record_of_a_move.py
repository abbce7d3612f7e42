"""What moved to an account's new email address, so that an undo can move it back."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0030_endings_and_successors'),
    ]

    operations = [
        migrations.AddField(
            model_name='accountchange',
            name='move_record',
            field=models.JSONField(editable=False, null=True),
        ),
    ]
