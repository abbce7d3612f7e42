"""Each text in a survey's answer is erased with the person who wrote it."""

from django.db import migrations, models


class Migration(migrations.Migration):
    # The previous version would leave a person's earlier texts and their address at an erasure.
    old_code_works = False

    dependencies = [
        ('news', '0019_questions'),
    ]

    operations = [
        migrations.AddField(
            model_name='callanswer',
            name='earlier_texts',
            field=models.JSONField(db_default={}, default=dict, editable=False),
        ),
    ]
