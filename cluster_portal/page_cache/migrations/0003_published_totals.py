"""The home page reads published totals, and no longer the members' answers."""

from django.db import migrations

WATCH = """
CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON {table}
    FOR EACH STATEMENT EXECUTE FUNCTION public_changed();
"""
UNWATCH = "DROP TRIGGER public_changed ON {table}"
TOTALS = "members_publishedtotal"
ANSWERS = "members_yearlyfigures"


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [
        ("page_cache", "0002_yearly_figures"),
        ("members", "0026_published_totals"),
    ]
    operations = [
        migrations.RunSQL(WATCH.format(table=TOTALS), UNWATCH.format(table=TOTALS)),
        migrations.RunSQL(UNWATCH.format(table=ANSWERS), WATCH.format(table=ANSWERS)),
    ]
