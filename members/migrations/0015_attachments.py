import django.contrib.postgres.fields
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('mail', '0004_attachments'),
        ('members', '0014_phone_and_job_title'),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='mailing',
            options={'ordering': ['-created_at', '-pk'], 'verbose_name': 'written email', 'verbose_name_plural': 'written emails'},
        ),
        migrations.AddField(
            model_name='mailing',
            name='about',
            field=models.CharField(blank=True, db_default='', db_index=True, default='', max_length=100, verbose_name='concerns'),
        ),
        migrations.AddField(
            model_name='mailing',
            name='files',
            field=models.ManyToManyField(db_constraint=False, related_name='mailings', to='mail.mailfile', verbose_name='files'),
        ),
        migrations.AddField(
            model_name='mailing',
            name='groups',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=20), blank=True, db_default=[], default=list, size=None, verbose_name='to whom'),
        ),
        migrations.AddField(
            model_name='mailing',
            name='missed_members',
            field=models.ManyToManyField(db_constraint=False, related_name='+', to='members.member', verbose_name='members left out'),
        ),
    ]
