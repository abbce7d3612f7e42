"""People read the areas of activity as interests in the cluster."""

from django.db import migrations, models


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('applications', '0004_texts'),
    ]

    operations = [
        migrations.AlterField(
            model_name='application',
            name='areas',
            field=models.ManyToManyField(blank=True, related_name='%(class)ss', to='members.area', verbose_name='interests in the cluster'),
        ),
    ]
