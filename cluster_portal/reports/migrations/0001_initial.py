from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    initial = True

    dependencies = [
    ]

    operations = [
        migrations.CreateModel(
            name='ReportIntroduction',
            fields=[
                ('year', models.PositiveSmallIntegerField(primary_key=True, serialize=False, verbose_name='year')),
                ('text_lt', models.TextField(blank=True, max_length=6000, verbose_name='text (Lithuanian)')),
                ('text_en', models.TextField(blank=True, max_length=6000, verbose_name='text (English)')),
            ],
            options={
                'verbose_name': 'introduction to a report',
                'verbose_name_plural': 'introductions to reports',
            },
        ),
    ]
