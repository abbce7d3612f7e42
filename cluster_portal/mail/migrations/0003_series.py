from pathlib import Path

import django.db.models.functions.text
from django.db import migrations, models

SQL = Path(__file__).parent.parent / "sql"


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('mail', '0002_texts'),
    ]

    operations = [
        migrations.AddField(
            model_name='outgoingmail',
            name='kind',
            field=models.CharField(blank=True, db_default='', default='', max_length=100, verbose_name='kind of email'),
        ),
        migrations.AddField(
            model_name='outgoingmail',
            name='occasion',
            field=models.CharField(blank=True, db_default='', default='', max_length=400, verbose_name='occasion'),
        ),
        migrations.AddField(
            model_name='outgoingmail',
            name='series',
            field=models.CharField(blank=True, db_default='', default='', max_length=100, verbose_name='series of emails'),
        ),
        migrations.AddIndex(
            model_name='outgoingmail',
            index=models.Index(fields=['occasion'], name='mail_occasion'),
        ),
        migrations.AddIndex(
            model_name='outgoingmail',
            index=models.Index(fields=['series'], name='mail_series'),
        ),
        migrations.AddIndex(
            model_name='outgoingmail',
            index=models.Index(fields=['kind'], name='mail_kind'),
        ),
        migrations.AddIndex(
            model_name='outgoingmail',
            index=models.Index(models.F('topic'), django.db.models.functions.text.Lower('to'), condition=models.Q(('status__in', ['queued', 'sending'])), name='mail_unsent_to'),
        ),
        migrations.RunSQL((SQL / "older_versions.sql").read_text(), "DROP FUNCTION mail_columns_from_key CASCADE"),
    ]
