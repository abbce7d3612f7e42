"""A prospect that joined without its application remembers its member."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0018_erasable_answers'),
    ]

    operations = [
        migrations.AddField(
            model_name='prospect',
            name='member',
            field=models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='prospects', to='members.member', verbose_name='member'),
        ),
    ]
