"""A caller that adds names to tags, and then updates those tags, can have each laid out only once."""

from django.db import migrations

TRIGGER = """
    CREATE OR REPLACE TRIGGER tag_names_added AFTER INSERT ON members_tagname
        REFERENCING NEW TABLE AS changed FOR EACH STATEMENT
        WHEN (current_setting('portal.tag_update_follows', true) IS DISTINCT FROM 'on')
        EXECUTE FUNCTION tag_names_changed();
"""


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0036_mistaken_names'),
    ]

    operations = [
        migrations.RunSQL(TRIGGER, migrations.RunSQL.noop),
    ]
