"""A parser for the portal's environment file, compatible with systemd's EnvironmentFile."""

import re
from pathlib import Path

from deploy.server import Refusal

LINE = re.compile(r"([A-Za-z_]\w*)=(.*)", re.A)
# A value may begin with any number of quoted strings.
QUOTED = re.compile(r"""\s*(?:'([^']*)'|"((?:[^"\\]|\\.)*)")""")
# Inside double quotes, a backslash escapes only these four characters. Outside quotes, it escapes any character.
ESCAPED_IN_QUOTES = re.compile(r'\\(["\\`$])')
ESCAPED = re.compile(r"\\(.)")


def read_environment(file: Path) -> dict[str, str]:
    """Return the variables that a file of `NAME=value` lines sets.

    Spaces and `<` need no quotes, as in `DEFAULT_FROM_EMAIL=Cluster <info@example.org>`. Comments and empty lines are
    skipped. Raise Refusal for a malformed line, and OSError if the file cannot be read.
    """
    variables = {}
    for number, raw_line in enumerate(file.read_text().splitlines(), start=1):
        line = raw_line.strip()
        if not line or line.startswith(("#", ";")):
            continue
        setting = LINE.fullmatch(line)
        if not setting:
            name = line.partition("=")[0]
            raise Refusal(f"Line {number} of {file} is not of the form NAME=value: {name}. Correct it there.")
        name, rest = setting.groups()
        value = ""
        while quoted := QUOTED.match(rest):
            single_quoted, double_quoted = quoted.groups(default="")
            value += single_quoted + ESCAPED_IN_QUOTES.sub(r"\1", double_quoted)
            rest = rest[quoted.end() :]
        rest = rest.strip()
        if rest[:1] in ("'", '"'):
            raise Refusal(f"Line {number} of {file} lacks a quotation mark: {name}. Correct it there.")
        variables[name] = value + ESCAPED.sub(r"\1", rest)
    return variables
