"""Tests of the environment file, both hand-written and as the installer writes it."""

import shlex
import subprocess

import pytest

from deploy.environment_file import read_environment
from deploy.server import Refusal


def test_what_people_write_is_read_as_systemd_reads_it(tmp_path):
    file = tmp_path / "portal.env"
    file.write_text(
        "# a comment\n; another one\n\n"
        "DEFAULT_FROM_EMAIL=Klasteris <info@example.org>\n"
        "  SITE_URL=https://example.org\n"
        "SECRET_KEY='a\"b $c\\d'  \n"
        'QUOTED="a \\"b\\" \\$c \\d"\n'
        "PIECES='a' \"b\" c \n"
        "EMPTY=\n"
        "ESCAPED=a\\ b\n"
        "EQUALS=a=b # c\n"
    )
    assert read_environment(file) == {
        "DEFAULT_FROM_EMAIL": "Klasteris <info@example.org>",
        "SITE_URL": "https://example.org",
        "SECRET_KEY": 'a"b $c\\d',
        "QUOTED": 'a "b" $c \\d',
        "PIECES": "abc",
        "EMPTY": "",
        "ESCAPED": "a b",
        "EQUALS": "a=b # c",
    }


@pytest.mark.parametrize(
    "line", ["DEBUG", "export DEBUG=0", "DEBUG = 0", "1A=b", "DEBUG='0", 'DEBUG="0', 'DEBUG="a\\"']
)
def test_a_wrong_line_is_named(line, tmp_path):
    file = tmp_path / "portal.env"
    file.write_text(f"A=b\n\n{line}\n")
    with pytest.raises(Refusal, match=r"^Line 3 of "):
        read_environment(file)


@pytest.mark.parametrize("value", ["Klasteris <info@example.org>", "it's", 'a"b$c`d\\e', "", "ąž %40 # &"])
def test_a_shell_reads_what_the_installation_writes_just_so(value, tmp_path):
    file = tmp_path / "portal.env"
    file.write_text(f"VALUE={shlex.quote(value)}\n")
    shell = subprocess.run(["sh", "-c", f'. {file}; printf %s "$VALUE"'], capture_output=True, text=True, check=True)
    assert shell.stdout == value == read_environment(file)["VALUE"]
