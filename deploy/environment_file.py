"""The portal's environment file, read as systemd reads an EnvironmentFile."""

import re
from pathlib import Path

from deploy.server import Refusal

LINE = re.compile(r"([A-Za-z_]\w*)=(.*)", re.A)
# What a value may begin with, several times; between double quotes a backslash stands for itself but before these
# characters.
QUOTED = re.compile(r"""\s*(?:'([^']*)'|"((?:[^"\\]|\\.)*)")""")
ESCAPED_IN_QUOTES, ESCAPED = re.compile(r'\\(["\\`$])'), re.compile(r"\\(.)")


def read_environment(file: Path) -> dict[str, str]:
    """The variables that the file sets. Blanks and `<` need no quotes: `DEFAULT_FROM_EMAIL=Cluster <info@example.org>`.

    Raises Refusal for a line that is none of `NAME=value`, a comment or empty, and OSError where the file cannot be
    read.
    """
    variables = {}
    for number, line in enumerate(file.read_text().splitlines(), 1):
        if not (line := line.strip()) or line[0] in "#;":
            continue
        setting = LINE.fullmatch(line)
        if not setting:
            name = line.partition("=")[0]
            raise Refusal(f"Line {number} of {file} is not of the form NAME=value: {name}. Correct it there.")
        name, rest = setting.groups()
        value = ""
        while quoted := QUOTED.match(rest):
            value += quoted[1] or ESCAPED_IN_QUOTES.sub(r"\1", quoted[2] or "")
            rest = rest[quoted.end() :]
        rest = rest.strip()
        if rest[:1] in ("'", '"'):
            raise Refusal(f"Line {number} of {file} lacks a quotation mark: {name}. Correct it there.")
        variables[name] = value + ESCAPED.sub(r"\1", rest)
    return variables
