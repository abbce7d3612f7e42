"""A member has a language for its emails. Existing members get Lithuanian, in which they have been written to so far."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0032_any_phrase'),
    ]

    operations = [
        migrations.AddField(
            model_name='member',
            name='language',
            field=models.CharField(choices=[('lt', 'Lithuanian'), ('en', 'English')], db_default='lt', default='lt', max_length=2, verbose_name='language of emails'),
        ),
    ]
