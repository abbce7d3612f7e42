"""Each text of a survey's answer is erased with the person who wrote it."""

import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    # The previous version would erase a person without their name in the new table.
    old_code_works = False

    dependencies = [
        ('news', '0019_questions'),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name='TextWriter',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('question', models.CharField(max_length=300, verbose_name='question')),
                ('name', models.CharField(blank=True, max_length=320, verbose_name='first and last name')),
                ('email', models.EmailField(max_length=254, verbose_name='email address')),
                ('account', models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name='+', to=settings.AUTH_USER_MODEL)),
                ('answer', models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name='writers', to='news.callanswer')),
            ],
        ),
        migrations.RunSQL(
            """
            INSERT INTO news_textwriter (answer_id, question, name, email, account_id)
                SELECT id, reply.key, name, email, account_id FROM news_callanswer, jsonb_each(replies) reply
                WHERE email <> '' AND jsonb_typeof(reply.value) = 'string';
            SET CONSTRAINTS ALL IMMEDIATE;
            """,
            migrations.RunSQL.noop,
        ),
    ]
