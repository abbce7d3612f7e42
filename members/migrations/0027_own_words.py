"""Needs and descriptions are read with the vocabulary, and words that only share a stem are told apart.

Migration 0032 recomputes the stored tags, because the functions here cannot store every phrase.
"""

from pathlib import Path

import django.contrib.postgres.fields
import django.contrib.postgres.indexes
import django.contrib.postgres.search
from django.db import migrations, models

ROOT = Path(__file__).parent.parent.parent


def run_file(path):
    return migrations.RunSQL((ROOT / path).read_text(), migrations.RunSQL.noop)


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0026_published_totals'),
    ]

    operations = [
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
    ]
