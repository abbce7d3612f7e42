"""The names under which uploaded files are shown.

A name is only displayed and suggested for downloads, where the browser adapts it to the file system. Stored files get
random names.
"""

import re
from collections.abc import Sequence

from cluster_portal.base.text.cleaning import clean_line

# Together with its extension, a name must fit a column of 200 characters.
_STEM_MAX = 190
# The part after the last dot of "Sutartis Nr. 5" or "Planas 2027.05" is not an extension.
_EXTENSION = re.compile(r"\.([a-z][a-z0-9]{0,4})$", re.IGNORECASE)


def clean_name_with_extension(name: str, extensions: Sequence[str]) -> str:
    """Return the cleaned and truncated file name, making sure that it ends in one of `extensions`.

    If its extension is missing or not listed, it gets the first one of the list instead.
    """
    extension = extensions[0]
    # Browsers send a quotation mark, which many companies' names have, as "%22".
    stem = clean_line(name.replace("%22", '"'))
    if typed := _EXTENSION.search(stem):
        stem = stem[: typed.start()]
        if typed[1].lower() in extensions:
            extension = typed[1]
    stem = stem[:_STEM_MAX].lstrip(". ").rstrip()
    return f"{stem or 'file'}.{extension}"
