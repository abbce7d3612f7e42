from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('base', '0003_chosen_file'),
    ]

    operations = [
        migrations.CreateModel(
            name='NumberFloor',
            fields=[
                ('series', models.CharField(max_length=100, primary_key=True, serialize=False)),
                ('number', models.PositiveIntegerField()),
            ],
        ),
    ]
