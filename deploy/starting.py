"""The start of `deploy/install`, on Debian's Python: the options, the checks of the server, and the portal's Python."""

import os
import sys
from argparse import ArgumentParser, Namespace, RawDescriptionHelpFormatter
from pathlib import Path

from cluster_portal.base.admitting_body import BODIES
from deploy import checks, releases
from deploy.server import PORT, installation_lock, must_be_root, run_and_exit_on_refusal

CLONE = Path(__file__).resolve().parents[1]
EPILOG = """
the file for --smtp-file says how the portal sends mail:
  HOST=mail.example.org
  PORT=587
  USER=portal@example.org
  PASSWORD=…
  FROM=Klasteris <portal@example.org>     (if it is not USER)

for Microsoft 365, these take the place of PASSWORD (see docs/email.md):
  TENANT=…
  CLIENT_ID=…
  CLIENT_SECRET=…
  TOKEN_URL=https://…                     (if it is not Microsoft's)

The installer first gets python3-venv and the portal's Python. If a check
fails, nothing else is changed. Nothing that is there already is overwritten.
"""


def main() -> None:
    parser = ArgumentParser(
        "deploy/install",
        description="Installs the portal on this server (Debian 12 or 13) and prints the coordinator's way in.",
        epilog=EPILOG,
        formatter_class=RawDescriptionHelpFormatter,
    )
    parser.add_argument("--host", required=True, type=str.lower, help="the portal's name in the internet")
    parser.add_argument("--coordinator", required=True, metavar="ADDRESS", help="who sets up a portal without staff")
    parser.add_argument("--smtp-file", required=True, type=Path, metavar="FILE", help="the mail server: see below")
    start = parser.add_mutually_exclusive_group()
    start.add_argument(
        "--new", action="store_true", help="start empty: the coordinator enters the cluster in a browser"
    )
    start.add_argument("--cluster", type=Path, metavar="FILE.toml", help="another cluster's data (docs/identity.md)")
    parser.add_argument("--admitting-body", choices=BODIES, help="who admits members until the coordinator chooses")
    parser.add_argument("--self-signed", action="store_true", help="do not ask Let's Encrypt for a certificate")
    parser.add_argument("--no-systemd", action="store_true", help="say how to start the processes instead")
    options = parser.parse_args()
    run_and_exit_on_refusal(lambda: run_installer(options))


def run_installer(options: Namespace) -> None:
    """Run the installer again on the portal's Python, which judges certificates and TOML differently from Debian's."""
    if Path(sys.prefix) == releases.virtualenv_folder(CLONE):
        # Debian's Python cannot import this module.
        from deploy.installation import install

        install(options)
        return
    must_be_root("deploy/install …")
    os.umask(0o022)
    checks.check_system(options.no_systemd)
    checks.validate_host_and_email(options.host, options.coordinator)
    checks.check_environment(options.host)
    checks.check_admitting_body(options.admitting_body)
    checks.check_ports(80, 443, PORT)
    checks.check_redis(6379)
    with installation_lock():
        python = releases.build_virtualenv(CLONE) / "bin/python"
    os.execv(python, [str(python), "-IXutf8", *sys.argv])
