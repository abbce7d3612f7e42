from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('mail', '0005_valid_for'),
    ]

    operations = [
        migrations.AddField(
            model_name='content',
            name='template',
            field=models.CharField(blank=True, db_default='', editable=False, max_length=100, verbose_name='kind of email'),
        ),
    ]
