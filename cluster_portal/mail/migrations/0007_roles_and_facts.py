from django.db import migrations, models


class Migration(migrations.Migration):
    # Earlier releases would queue emails without roles, and would not recognise the new emails about fees.
    old_code_works = False

    dependencies = [
        ('mail', '0006_content_template'),
    ]

    operations = [
        migrations.AddField(
            model_name='outgoingmail',
            name='roles',
            field=models.JSONField(editable=False, null=True),
        ),
        migrations.AddField(
            model_name='outgoingmail',
            name='facts',
            field=models.JSONField(editable=False, null=True),
        ),
    ]
