"""The amounts that the end of a membership has lowered, so that undoing it can restore them."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0022_photo_history'),
    ]

    operations = [
        migrations.AddField(
            model_name='membershipstep',
            name='lowered_fees',
            field=models.JSONField(editable=False, null=True),
        ),
    ]
