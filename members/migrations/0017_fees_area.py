"""Makes the page cache watch the fee settings, and gives the new desk area to those who work on everything."""

from django.db import migrations

WATCH = """
CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OR DELETE OR TRUNCATE ON members_feeclass
    FOR EACH STATEMENT EXECUTE FUNCTION public_changed();
-- Saving a bank statement updates another column, which no public page shows.
CREATE TRIGGER public_changed AFTER INSERT OR UPDATE OF entry_fee OR DELETE OR TRUNCATE ON members_feesettings
    FOR EACH STATEMENT EXECUTE FUNCTION public_changed();
"""
STOP_WATCHING = """
DROP TRIGGER public_changed ON members_feeclass;
DROP TRIGGER public_changed ON members_feesettings;
"""
GIVE_AREA = """
UPDATE members_user SET desk_areas = '{applications,members,fees,news,settings}'
WHERE desk_areas @> '{applications,members,news,settings}';
"""
TAKE_AREA = "UPDATE members_user SET desk_areas = array_remove(desk_areas, 'fees') WHERE 'fees' = ANY (desk_areas);"


class Migration(migrations.Migration):
    # Versions up to 1.1.0 fail on the pages that name a colleague's areas if one of them is unknown.
    old_code_works = False
    dependencies = [("members", "0016_fees_and_figures"), ("page_cache", "0001_marks")]
    operations = [migrations.RunSQL(WATCH, STOP_WATCHING), migrations.RunSQL(GIVE_AREA, TAKE_AREA)]
