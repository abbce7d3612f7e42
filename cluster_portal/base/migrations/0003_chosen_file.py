from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('base', '0002_restoredcopy'),
    ]

    operations = [
        migrations.CreateModel(
            name='ChosenFile',
            fields=[
                ('key', models.CharField(max_length=64, primary_key=True, serialize=False)),
                ('content', models.BinaryField()),
                ('kept_at', models.DateTimeField(db_index=True)),
            ],
        ),
    ]
