"""Some labels get clearer words. The database does not change."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0027_own_words'),
    ]

    operations = [
        migrations.AlterField(
            model_name='bankentry',
            name='purpose',
            field=models.CharField(blank=True, max_length=500, verbose_name='payment reference'),
        ),
        migrations.AlterField(
            model_name='member',
            name='kind',
            field=models.CharField(choices=[('company', 'Company'), ('institution', 'Research or higher education institution'), ('other', 'Other organisation')], default='company', max_length=12, verbose_name='type of organisation'),
        ),
        migrations.AlterField(
            model_name='memberevent',
            name='kind',
            field=models.CharField(choices=[('company', 'Company'), ('institution', 'Research or higher education institution'), ('other', 'Other organisation')], default='company', max_length=12, verbose_name='type of organisation'),
        ),
    ]
