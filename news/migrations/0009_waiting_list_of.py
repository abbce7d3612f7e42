"""The copy of an event can name the event whose waiting list it invites. The history does not record this."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('news', '0008_outcomes'),
    ]

    operations = [
        migrations.AddField(
            model_name='post',
            name='waiting_list_of',
            field=models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to='news.post'),
        ),
    ]
