"""The desk's messages name a post neutrally, since it may be an event or a call. The database does not change."""

from django.db import migrations


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('news', '0009_waiting_list_of'),
    ]

    operations = [
        migrations.AlterModelOptions(
            name='post',
            options={'ordering': ['-published_at', '-pk'], 'verbose_name': 'post', 'verbose_name_plural': 'news posts'},
        ),
    ]
