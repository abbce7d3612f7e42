"""English formats, the same in text and in tables: "5 March 2021, 14:05". Django's defaults are American."""

from cluster_portal.formats import DAYS_TYPED

DATE_FORMAT = "j F Y"
DATETIME_FORMAT = "j F Y, H:i"
TIME_FORMAT = "H:i"
MONTH_DAY_FORMAT = "j F"
SHORT_DATE_FORMAT = DATE_FORMAT
SHORT_DATETIME_FORMAT = DATETIME_FORMAT
DATE_INPUT_FORMATS = DAYS_TYPED
