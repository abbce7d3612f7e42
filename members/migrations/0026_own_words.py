"""Needs and descriptions are read with the vocabulary, and words that only share a stem are told apart."""

from pathlib import Path

import django.contrib.postgres.fields
import django.contrib.postgres.indexes
import django.contrib.postgres.search
from django.db import migrations, models

ROOT = Path(__file__).parent.parent.parent
# When the coordinator gave a tag its group, the terms that it seemed to name became its broader terms.
NOTE_NAMED_TERMS = """
    CREATE TEMPORARY TABLE named_before AS
        SELECT id, with_broader(array_remove(named_tags(id, name_lt, false), id)) AS terms
        FROM members_tag WHERE is_placed_by_hand AND group_id IS NOT NULL;
"""
RECOMPUTE = """
    UPDATE members_tagname SET key = key WHERE stems <> name_stems(key);
    UPDATE members_tag SET related = related WHERE related_stems <> stems_of_names(related);
    UPDATE members_tag AS tag SET broader = ARRAY(
        SELECT name FROM unnest(tag.broader) AS name WHERE NOT EXISTS (
            SELECT FROM members_tagname JOIN members_tag AS term ON term.id = tag_id
            WHERE key = tag_key(name) AND term.group_id <> tag.group_id AND term.id = ANY (named_before.terms)
                AND term.id <> ALL (with_broader(array_remove(named_tags(tag.id, tag.name_lt, false), tag.id)))))
        FROM named_before WHERE named_before.id = tag.id;
    DROP TABLE named_before;
    SELECT lay_out_tags(ARRAY(SELECT id FROM members_tag)) WHERE EXISTS (SELECT FROM members_tag);
"""


def run_file(path):
    return migrations.RunSQL((ROOT / path).read_text(), migrations.RunSQL.noop)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0025_undoing'),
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
