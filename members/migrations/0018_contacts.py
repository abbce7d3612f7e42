"""A person chooses whether to be listed in the members' contacts."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0017_fees_area'),
    ]

    operations = [
        migrations.AddField(
            model_name='user',
            name='in_contacts',
            field=models.BooleanField(editable=False, null=True, verbose_name='listed in the members’ contacts'),
        ),
    ]
