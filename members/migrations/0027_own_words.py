"""Needs and descriptions are read with the vocabulary, and words that only share a stem are told apart."""

from pathlib import Path

import django.contrib.postgres.fields
import django.contrib.postgres.indexes
import django.contrib.postgres.search
from django.db import migrations, models

ROOT = Path(__file__).parent.parent.parent
# When the coordinator gave a tag its group, the terms that it seemed to name became its broader terms. Those that only
# the old rule finds in its name are removed. Meanwhile the tag is no term, because its own name would hide the others.
NOTE_NAMED_TERMS = """
    CREATE TEMPORARY TABLE placed AS
        SELECT id, group_id, NULL::bigint[] AS named_before FROM members_tag
        WHERE is_placed_by_hand AND group_id IS NOT NULL AND broader <> '{}';
    UPDATE members_tag SET group_id = NULL WHERE id IN (SELECT id FROM placed);
    UPDATE placed SET named_before = with_broader(array_remove(named_tags(tag.id, name_lt, false), tag.id))
        FROM members_tag AS tag WHERE tag.id = placed.id;
    -- A table with pending checks cannot get an index.
    SET CONSTRAINTS ALL IMMEDIATE;
"""
RECOMPUTE = """
    UPDATE members_tagname SET key = key WHERE stems <> name_stems(key);
    UPDATE members_tag SET related = related WHERE related_stems <> stems_of_names(related);
    UPDATE members_tag AS tag SET group_id = placed.group_id, broader = ARRAY(
        SELECT name FROM unnest(tag.broader) AS name WHERE NOT EXISTS (
            SELECT FROM members_tagname JOIN members_tag AS term ON term.id = tag_id
            WHERE key = tag_key(name) AND term.group_id <> placed.group_id AND term.id = ANY (named_before)
                AND term.id <> ALL (with_broader(array_remove(named_tags(tag.id, tag.name_lt, false), tag.id)))))
        FROM placed WHERE placed.id = tag.id;
    DROP TABLE placed;
    SELECT lay_out_tags(ARRAY(SELECT id FROM members_tag)) WHERE EXISTS (SELECT FROM members_tag);
"""


def run_file(path):
    return migrations.RunSQL((ROOT / path).read_text(), migrations.RunSQL.noop)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0026_published_totals'),
    ]

    operations = [
        migrations.RunSQL(NOTE_NAMED_TERMS, migrations.RunSQL.noop),
        run_file("cluster_portal/country/lt/sql/forms.sql"),
        run_file("cluster_portal/country/lt/sql/phrases.sql"),
        migrations.AddField(
            model_name='tagcoverage',
            name='as_need',
            field=django.contrib.postgres.search.SearchQueryField(null=True),
        ),
        migrations.AddField(
            model_name='tagcoverage',
            name='as_offer',
            field=django.contrib.postgres.search.SearchVectorField(null=True),
        ),
        migrations.AddField(
            model_name='tagcoverage',
            name='english_terms',
            field=models.TextField(db_default=''),
        ),
        migrations.AddField(
            model_name='tagcoverage',
            name='groups',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.BigIntegerField(), db_default=[], size=None),
        ),
        migrations.AddIndex(
            model_name='tag',
            index=django.contrib.postgres.indexes.GinIndex(models.Func('related_stems', function='first_stems'), fastupdate=False, name='tag_first_stems'),
        ),
        migrations.AddIndex(
            model_name='tagcoverage',
            index=django.contrib.postgres.indexes.GinIndex(fastupdate=False, fields=['as_offer'], name='coverage_as_offer'),
        ),
        run_file("members/sql/wordings.sql"),
        run_file("members/sql/needs.sql"),
        run_file("members/sql/descriptions.sql"),
        run_file("members/sql/coverage.sql"),
        migrations.RunSQL(RECOMPUTE, migrations.RunSQL.noop),
    ]
