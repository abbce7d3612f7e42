"""Date and time formats for each language. They override Django's through FORMAT_MODULE_PATH."""

# Both languages accept dates the way Lithuanians type them. Django's English formats would read 4.5.2020 as April 5.
DAYS_TYPED = ["%Y-%m-%d", "%Y.%m.%d", "%Y %m %d", "%Y/%m/%d", "%d.%m.%Y"]
