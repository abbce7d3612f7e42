from pathlib import Path

import cluster_portal.base.uploads.kept
import django.contrib.postgres.fields
from django.db import migrations, models

SQL = Path(__file__).parent.parent / "sql"


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('mail', '0003_series'),
    ]

    operations = [
        migrations.CreateModel(
            name='MailFile',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('file', models.FileField(storage=cluster_portal.base.uploads.kept.private_storage, upload_to='attachments/%Y/%m/', verbose_name='file')),
                ('name', models.CharField(max_length=200, verbose_name='file name')),
                ('size', models.PositiveIntegerField(verbose_name='size in bytes')),
                ('inner_files', django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=200), blank=True, db_default=[], default=list, size=None, verbose_name='signed documents')),
                ('uploaded_at', models.DateTimeField(auto_now_add=True, verbose_name='uploaded')),
                ('content_type', models.CharField(max_length=100, verbose_name='kind')),
            ],
            options={
                'verbose_name': 'file',
                'verbose_name_plural': 'files',
                'ordering': ['pk'],
            },
        ),
        migrations.AddField(
            model_name='content',
            name='files',
            field=models.ManyToManyField(db_constraint=False, related_name='contents', to='mail.mailfile', verbose_name='files'),
        ),
        migrations.RunSQL((SQL / "files.sql").read_text(), "DROP FUNCTION mail_refuse_claim_without_files CASCADE"),
    ]
