"""People read the areas of activity as interests in the cluster, and a search takes fewer words for other ones."""

from pathlib import Path

from django.db import migrations, models

SQL = Path(__file__).parent.parent / "sql"


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0020_vocabulary'),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='area',
            options={'ordering': ['position', 'slug'], 'verbose_name': 'interest in the cluster', 'verbose_name_plural': 'interests in the cluster'},
        ),
        migrations.AlterField(
            model_name='member',
            name='areas',
            field=models.ManyToManyField(blank=True, related_name='%(class)ss', to='members.area', verbose_name='interests in the cluster'),
        ),
        migrations.RunSQL((SQL / "near_matches.sql").read_text(), migrations.RunSQL.noop),
    ]
