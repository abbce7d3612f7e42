"""Releases that did not know of these relations left links without an end, which no page shows."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = False

    dependencies = [
        ('mail', '0010_foreign_keys'),
        ('members', '0042_old_rows'),
    ]

    operations = [
        migrations.RunSQL(
            """
            SET CONSTRAINTS ALL IMMEDIATE;
            DELETE FROM members_mailing_files WHERE NOT EXISTS (SELECT FROM members_mailing WHERE id = mailing_id)
                OR NOT EXISTS (SELECT FROM mail_mailfile WHERE id = mailfile_id);
            DELETE FROM members_mailing_missed_members WHERE NOT EXISTS (SELECT FROM members_mailing WHERE id = mailing_id)
                OR NOT EXISTS (SELECT FROM members_member WHERE id = member_id);
            DELETE FROM members_tagcoverage WHERE NOT EXISTS (SELECT FROM members_tag WHERE id = tag_id);
            """,
            migrations.RunSQL.noop,
        ),
        migrations.RemoveConstraint(
            model_name='upload',
            name='upload_state_known',
        ),
        migrations.AlterField(
            model_name='mailing',
            name='files',
            field=models.ManyToManyField(related_name='mailings', to='mail.mailfile', verbose_name='files'),
        ),
        migrations.AlterField(
            model_name='mailing',
            name='missed_members',
            field=models.ManyToManyField(related_name='+', to='members.member', verbose_name='members left out'),
        ),
        migrations.AlterField(
            model_name='tagcoverage',
            name='tag',
            field=models.OneToOneField(on_delete=django.db.models.deletion.DO_NOTHING, primary_key=True, related_name='+', serialize=False, to='members.tag'),
        ),
        migrations.AlterField(
            model_name='upload',
            name='state',
            field=models.CharField(choices=[('matching', 'Matching'), ('checked', 'Checked'), ('imported', 'Imported')], max_length=10),
        ),
        migrations.AddConstraint(
            model_name='upload',
            constraint=models.CheckConstraint(condition=models.Q(('state__in', ['matching', 'checked', 'imported'])), name='upload_state_known'),
        ),
    ]
