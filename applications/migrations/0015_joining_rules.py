"""The joining rules have one name in English. The database does not change."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0014_several_decisions'),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='decisionrule',
            options={'ordering': ['-id'], 'verbose_name': 'joining rules', 'verbose_name_plural': 'joining rules'},
        ),
        migrations.AlterField(
            model_name='ballot',
            name='rule',
            field=models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, to='applications.decisionrule', verbose_name='joining rules'),
        ),
    ]
