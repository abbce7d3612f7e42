"""Any phrase fits its row, and an English name is shown only where it is exact.

The recomputation at the end also serves the functions of 0027, which could not store every phrase.
"""

from pathlib import Path

from django.db import migrations

ROOT = Path(__file__).parent.parent.parent
RECOMPUTE = """
    UPDATE members_tagname SET key = key WHERE stems <> name_stems(key);
    UPDATE members_tag SET related = related WHERE related_stems <> stems_of_names(related);
    SELECT lay_out_tags(ARRAY(SELECT id FROM members_tag)) WHERE EXISTS (SELECT FROM members_tag);
"""


def run_file(path):
    return migrations.RunSQL((ROOT / path).read_text(), migrations.RunSQL.noop)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0031_record_of_a_move'),
    ]

    operations = [
        run_file("cluster_portal/country/lt/sql/tag_key.sql"),
        run_file("members/sql/linear_needs.sql"),
        run_file("members/sql/english_names.sql"),
        migrations.RunSQL(RECOMPUTE, migrations.RunSQL.noop),
    ]
