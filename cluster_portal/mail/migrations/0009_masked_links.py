"""Up to version 1.7.0, the request for the yearly confirmation had a personal link without being confidential."""

from django.db import migrations

LINK = r"""(/(?:patvirtinti-duomenis|confirm-data)/)[^/\s"'<>]+"""


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('mail', '0008_no_older_versions'),
    ]

    operations = [
        migrations.RunSQL(
            [
                # An email that may still be sent needs its link.
                (
                    """
                    UPDATE mail_outgoingmail SET confidential = TRUE
                    WHERE status <> 'sent' AND content_id IN (SELECT id FROM mail_content WHERE text ~ %(link)s)
                    """,
                    {"link": LINK},
                ),
                (
                    r"""
                    UPDATE mail_content SET
                        text = regexp_replace(text, %(link)s, '\1***', 'g'),
                        html = regexp_replace(html, %(link)s, '\1***', 'g')
                    WHERE text ~ %(link)s AND id IN (
                        SELECT content_id FROM mail_outgoingmail
                        GROUP BY content_id HAVING bool_and(status = 'sent' AND NOT confidential)
                    )
                    """,
                    {"link": LINK},
                ),
            ],
            migrations.RunSQL.noop,
        ),
    ]
