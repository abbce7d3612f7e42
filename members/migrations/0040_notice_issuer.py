"""A new payment notice stores its issuer. Older notices keep none."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0039_notice_by_letter'),
    ]

    operations = [
        migrations.AddField(
            model_name='paymentnotice',
            name='issuer',
            field=models.JSONField(blank=True, db_default={}, default=dict),
        ),
    ]
