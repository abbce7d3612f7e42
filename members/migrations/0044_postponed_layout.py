"""Loading a vocabulary can postpone the work of the triggers on tags."""

from pathlib import Path

from django.db import migrations

SQL = Path(__file__).resolve().parents[1] / "sql/postponed_layout.sql"


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ('members', '0043_foreign_keys'),
    ]

    operations = [
        migrations.RunSQL(SQL.read_text(), migrations.RunSQL.noop),
    ]
