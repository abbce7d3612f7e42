"""Some labels get clearer words. The database does not change."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('news', '0012_pages'),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='callanswer',
            options={'ordering': ['pk'], 'verbose_name': 'answer to a partner search', 'verbose_name_plural': 'answers to partner searches'},
        ),
        migrations.AlterModelOptions(
            name='callpartner',
            options={'ordering': ['pk'], 'verbose_name': 'part in the outcome of a partner search', 'verbose_name_plural': 'parts in the outcomes of partner searches'},
        ),
        migrations.AlterField(
            model_name='callanswer',
            name='is_for_author',
            field=models.BooleanField(db_default=False, default=False, verbose_name='the partner search’s author may see it'),
        ),
        migrations.AlterField(
            model_name='callanswer',
            name='post',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='answers', to='news.post', verbose_name='partner search'),
        ),
        migrations.AlterField(
            model_name='callpartner',
            name='post',
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='partners', to='news.post', verbose_name='partner search'),
        ),
        migrations.AlterField(
            model_name='post',
            name='is_call',
            field=models.BooleanField(db_default=False, default=False, verbose_name='partner search'),
        ),
        migrations.AlterField(
            model_name='postevent',
            name='is_call',
            field=models.BooleanField(db_default=False, default=False, verbose_name='partner search'),
        ),
    ]
