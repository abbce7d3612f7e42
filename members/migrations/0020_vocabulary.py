"""Tags get groups and broader terms, and triggers work out what each offer covers."""

from pathlib import Path

import django.contrib.postgres.fields
import django.contrib.postgres.indexes
import django.contrib.postgres.search
import django.db.models.deletion
from django.db import migrations, models

ROOT = Path(__file__).parent.parent.parent


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0019_photos_and_certificates'),
    ]

    operations = [
        migrations.RunSQL((ROOT / "cluster_portal/country/lt/sql/planned_once.sql").read_text(), migrations.RunSQL.noop),
        migrations.RunSQL((ROOT / "cluster_portal/country/lt/sql/stems.sql").read_text(), migrations.RunSQL.noop),
        migrations.CreateModel(
            name='TagCoverage',
            fields=[
                ('tag', models.OneToOneField(db_constraint=False, on_delete=django.db.models.deletion.DO_NOTHING, primary_key=True, related_name='+', serialize=False, to='members.tag')),
                ('covers', django.contrib.postgres.fields.ArrayField(base_field=models.BigIntegerField(), size=None)),
                ('direct_words', models.TextField()),
                ('all_words', models.TextField()),
                ('search_vector', models.GeneratedField(db_persist=True, expression=models.Func(models.Func('direct_words', template="setweight(words_of(%(expressions)s), 'B')"), models.Func('all_words', template="setweight(words_of(%(expressions)s), 'C')"), function='tsvector_concat'), output_field=django.contrib.postgres.search.SearchVectorField())),
            ],
        ),
        migrations.CreateModel(
            name='TagGroup',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('slug', models.SlugField(max_length=120, unique=True)),
                ('name_lt', models.CharField(max_length=60, verbose_name='name (Lithuanian)')),
                ('name_en', models.CharField(max_length=60, verbose_name='name (English)')),
                ('icon', models.SlugField(db_index=False)),
                ('position', models.PositiveIntegerField(default=0, verbose_name='position')),
            ],
            options={
                'ordering': ['position', 'slug'],
            },
        ),
        migrations.AddField(
            model_name='tag',
            name='broader',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, db_default=[], default=list, size=None),
        ),
        migrations.AddField(
            model_name='tag',
            name='is_placed_by_hand',
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.AddField(
            model_name='tag',
            name='related',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=60), blank=True, db_default=[], default=list, size=None),
        ),
        migrations.AddField(
            model_name='tag',
            name='related_stems',
            field=models.GeneratedField(db_persist=True, expression=models.Func('related', function='stems_of_names'), output_field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), size=None)),
        ),
        migrations.AddIndex(
            model_name='tagcoverage',
            index=django.contrib.postgres.indexes.GinIndex(fastupdate=False, fields=['covers'], name='coverage_covers'),
        ),
        migrations.AddField(
            model_name='tag',
            name='group',
            field=models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='terms', to='members.taggroup', verbose_name='group'),
        ),
        migrations.AddField(
            model_name='tagname',
            name='stems',
            field=models.GeneratedField(db_persist=True, expression=models.Func('key', function='name_stems'), output_field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), size=None)),
        ),
        migrations.AddIndex(
            model_name='tagname',
            index=models.Index(models.F('stems__0'), name='tag_name_first_stem'),
        ),
        migrations.RunSQL((ROOT / "members/sql/vocabulary.sql").read_text(), migrations.RunSQL.noop),
    ]
