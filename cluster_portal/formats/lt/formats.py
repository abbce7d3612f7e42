"""Lithuanian formats: "2021 m. kovo 5 d." in text and "2021-03-05" in tables.

Django's default would pad the day ("05 d."). A date with a time appears only in tables. The spaces next to a number are
non-breaking.
"""

from cluster_portal.formats import DAYS_TYPED

DATE_FORMAT = "Y\u00a0\\m. E\u00a0j\u00a0\\d."
DATETIME_FORMAT = "Y-m-d H:i"
YEAR_MONTH_FORMAT = "Y\u00a0\\m. F"
MONTH_DAY_FORMAT = "E\u00a0j\u00a0\\d."
SHORT_DATE_FORMAT = "Y-m-d"
SHORT_DATETIME_FORMAT = "Y-m-d H:i"
DATE_INPUT_FORMATS = DAYS_TYPED
