"""The home page may show totals of the yearly figures, which depend on who was a member in that year."""

from django.db import migrations

TABLES = ("members_yearlyfigures", "members_membershipstep")
WATCH = """
CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON {table}
    FOR EACH STATEMENT EXECUTE FUNCTION public_changed();
"""


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ("page_cache", "0001_marks"),
        ("members", "0016_fees_and_figures"),
    ]
    operations = [
        migrations.RunSQL(WATCH.format(table=table), f"DROP TRIGGER public_changed ON {table}") for table in TABLES
    ]
