"""Releases that did not know of an email's files left links without an end, which no page shows."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = False

    dependencies = [
        ('mail', '0009_masked_links'),
    ]

    operations = [
        migrations.RunSQL(
            """
            SET CONSTRAINTS ALL IMMEDIATE;
            DELETE FROM mail_content_files WHERE NOT EXISTS (SELECT FROM mail_content WHERE id = content_id)
                OR NOT EXISTS (SELECT FROM mail_mailfile WHERE id = mailfile_id);
            """,
            migrations.RunSQL.noop,
        ),
        migrations.RemoveConstraint(
            model_name='outgoingmail',
            name='mail_once',
        ),
        migrations.AlterField(
            model_name='content',
            name='files',
            field=models.ManyToManyField(related_name='contents', to='mail.mailfile', verbose_name='files'),
        ),
        migrations.AddConstraint(
            model_name='outgoingmail',
            constraint=models.UniqueConstraint(fields=('key',), name='mail_once'),
        ),
    ]
