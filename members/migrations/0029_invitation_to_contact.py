"""An invitation records whether the desk sent it to the member's contact person."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0028_labels'),
    ]

    operations = [
        migrations.AddField(
            model_name='memberinvitation',
            name='is_to_contact',
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
