"""Some labels get clearer words. The database does not change."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0006_employees'),
    ]

    operations = [
        migrations.AlterField(
            model_name='application',
            name='kind',
            field=models.CharField(choices=[('company', 'Company'), ('institution', 'Research or higher education institution'), ('other', 'Other organisation')], default='company', max_length=12, verbose_name='type of organisation'),
        ),
    ]
