"""`deploy/install`: from a bare Debian to the coordinator's first page. What is there already stays, so it is safe to
repeat.
"""

import os
import secrets
import shlex
import shutil
import subprocess
import sys
import tempfile
from argparse import ArgumentParser, Namespace, RawDescriptionHelpFormatter
from pathlib import Path

from deploy import checks, releases
from deploy.processes import install_units, start_lines
from deploy.server import (
    BACKUPS,
    CURRENT,
    DATA_DIR,
    ENVIRONMENT_FILE,
    PORT,
    SITE,
    alone,
    end_with_refusal,
    link,
    must_be_root,
    run,
    say,
)

CLONE = Path(__file__).resolve().parents[1]
PACKAGES = ("git", "python3-venv", "postgresql", "redis-server", "nginx", "openssl", "ca-certificates")
CERTIFICATE = Path("/etc/ssl/cluster-portal")
COMMAND = Path("/usr/local/bin/portal")
EPILOG = """
the file for --smtp-file says how the portal sends mail:
  HOST=mail.example.org
  PORT=587
  USER=portal@example.org
  PASSWORD=…
  FROM=Klasteris <portal@example.org>     (if it is not USER)

Nothing is changed where a check fails, and nothing that is there already is overwritten.
"""


def main() -> None:
    """Does what the command line says."""
    parser = ArgumentParser(
        "deploy/install",
        description="Installs the portal on this server (Debian 12 or 13) and prints the coordinator's way in.",
        epilog=EPILOG,
        formatter_class=RawDescriptionHelpFormatter,
    )
    parser.add_argument("--host", required=True, type=str.lower, help="the portal's name in the internet")
    parser.add_argument("--coordinator", required=True, metavar="ADDRESS", help="who sets the portal up")
    parser.add_argument("--smtp-file", required=True, type=Path, metavar="FILE", help="the mail server: see below")
    parser.add_argument("--cluster", type=Path, metavar="FILE.toml", help="another cluster's data (docs/identity.md)")
    parser.add_argument("--self-signed", action="store_true", help="do not ask Let's Encrypt for a certificate")
    parser.add_argument("--no-systemd", action="store_true", help="say how to start the processes instead")
    options = parser.parse_args()
    end_with_refusal(lambda: install(options))


def install(options: Namespace) -> None:
    """All checks, then all steps."""
    must_be_root("deploy/install …")
    os.umask(0o022)
    checks.check_system(options.no_systemd)
    checks.check_names(options.host, options.coordinator)
    checks.check_environment(options.host)
    checks.check_ports(80, 443, PORT)
    checks.check_redis(6379)
    if options.cluster:
        checks.check_cluster(options.cluster)
    mail = checks.mail_settings(options.smtp_file)
    with alone():
        install_packages(() if options.self_signed else ("certbot",))
        make_users()
        make_database()
        write_environment(options.host, mail)
        releases.keep_repository(CLONE)
        if CURRENT.exists():
            releases.give_environment(CURRENT.resolve())
        else:
            releases.git("fetch", "--quiet", CLONE, "HEAD")  # it may be newer than at a first try
            releases.make_current(releases.make_release(run("git", "-C", CLONE, "rev-parse", "HEAD").strip()))
        if not COMMAND.exists():
            link(COMMAND, CURRENT / "deploy/portal")
        fill_database(options.cluster)
        if not options.no_systemd:
            say("Starting the portal …")
            install_units()
        put_behind_nginx(options.host, options.coordinator, options.self_signed)
    finish(options)


def install_packages(more: tuple[str, ...]) -> None:
    """Debian's packages; where all are there Debian is not asked."""
    names = [*PACKAGES, *more]
    states = subprocess.run(
        ["dpkg-query", "--show", "--showformat=${db:Status-Status}\n", *names], capture_output=True, text=True
    )
    if states.stdout.split().count("installed") < len(names):
        say("Installing Debian’s packages …")
        quietly = {"env": {**os.environ, "DEBIAN_FRONTEND": "noninteractive"}, "stdin": subprocess.DEVNULL}
        run("apt-get", "update", "--quiet", **quietly)
        run("apt-get", "install", "--quiet", "--yes", "--no-install-recommends", *names, **quietly)
    for service in ("postgresql", "redis-server", "nginx"):
        run("service", service, "start")


def make_users() -> None:
    """The user that the portal runs as and the one that owns its tables, each with a folder of its own.

    The folder is its home, where many programs look for settings: those of the owner are not for the web server to
    write.
    """
    for user, folder, mode, group in (
        ("portal", DATA_DIR, 2770, ["--group"]),
        ("portal-owner", BACKUPS, 700, ["--ingroup", "portal"]),
    ):
        run("adduser", "--system", "--quiet", "--home", folder, "--no-create-home", *group, user)
        if not folder.exists():
            run("install", "--directory", f"--owner={user}", "--group=portal", f"--mode={mode}", folder)


def ask(statement: str, database: str = "postgres") -> str:
    """What PostgreSQL answers its superuser."""
    return run("runuser", "-u", "postgres", "--", "psql", "-XAtqc", statement, database, cwd="/")


def make_database() -> None:
    """The database, its owner, and the role that the portal runs as: it owns nothing."""
    roles = ask("SELECT rolname FROM pg_roles").split()
    if "portal" not in roles:
        ask("CREATE ROLE portal LOGIN")
    # With a statement that fails PostgreSQL would log the links in an email.
    ask("ALTER ROLE portal SET log_min_error_statement = panic")
    if "portal-owner" not in roles:
        # A restore makes a new database, and ends the portal's connections to the old one.
        ask('CREATE ROLE "portal-owner" LOGIN CREATEDB IN ROLE portal')
    if "portal" not in ask("SELECT datname FROM pg_database").split():
        ask("CREATE DATABASE portal OWNER \"portal-owner\" TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'")


def write_environment(host: str, mail: dict[str, str]) -> None:
    """The portal's configuration; one that is there is kept as it is."""
    if ENVIRONMENT_FILE.exists():
        say(f"{ENVIRONMENT_FILE} is kept as it is.")
        return
    variables = {
        "SITE_URL": f"https://{host}",
        "ALLOWED_HOSTS": host,
        "SECRET_KEY": secrets.token_urlsafe(48),
        "ENCRYPTION_KEYS": secrets.token_urlsafe(48),
        "DATABASE_URL": "postgres://portal@/portal?host=/var/run/postgresql",
        "DATABASE_OWNER_URL": "postgres://portal-owner@/portal?host=/var/run/postgresql",
        "REDIS_URL": "redis://127.0.0.1:6379/0",
        "DATA_DIR": str(DATA_DIR),
        "BACKUP_DIR": str(BACKUPS),
        **mail,
    }
    lines = "".join(f"{name}={shlex.quote(value)}\n" for name, value in variables.items())
    aside = ENVIRONMENT_FILE.with_suffix(".new")
    aside.touch(0o640)
    shutil.chown(aside, "root", "portal")
    aside.write_text(f"# All variables: {CURRENT}/.env.example. After a change: portal reload\n{lines}")
    aside.rename(ENVIRONMENT_FILE)


def fill_database(cluster: Path | None) -> None:
    """Tables, static files and the cluster's data; each of them stays where it is there already."""
    say("Preparing the database …")
    run("portal", "migrate", "--verbosity", "0")
    run("portal", "collectstatic", "--no-input", "--verbosity", "0")
    if cluster:
        with tempfile.TemporaryDirectory() as folder:  # the portal need not see into the folder of the file
            Path(folder).chmod(0o755)
            run("portal", "load-cluster", shutil.copyfile(cluster, Path(folder, cluster.name)))
    elif ask("SELECT count(*) FROM identity_identity", "portal") == "0\n":
        run("portal", "seed-cluster")


def put_behind_nginx(host: str, coordinator: str, self_signed: bool) -> None:
    """The site with a certificate: our own at first, so that nginx starts; then that of Let's Encrypt, which asks the
    site.
    """
    chain, key = CERTIFICATE / "fullchain.pem", CERTIFICATE / "privkey.pem"
    if not chain.exists():
        CERTIFICATE.mkdir(exist_ok=True)
        names = ["-subj", f"/CN={host}", "-addext", f"subjectAltName=DNS:{host}"]
        new_key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-noenc"]
        run("openssl", "req", "-x509", "-days", "3650", *new_key, "-keyout", key, "-out", chain, *names)
        key.chmod(0o600)
    if not SITE.exists():
        site = (CURRENT / "deploy/nginx/site.conf").read_text().replace("HOST_NAME", host)
        if not Path("/proc/net/if_inet6").exists():
            site = "".join(line for line in site.splitlines(keepends=True) if "[::]" not in line)
        link(Path("/etc/nginx/sites-enabled", SITE.name), SITE)
        SITE.write_text(site)
    run("nginx", "-t")
    run("service", "nginx", "reload")
    if not self_signed and chain.resolve().parent.name != host:
        say("Asking Let’s Encrypt for a certificate …")
        certify(host, coordinator, chain, key)


def certify(host: str, coordinator: str, chain: Path, key: Path) -> None:
    """Replaces our own certificate by that of Let's Encrypt, which certbot's timer renews; else says what to do."""
    where = ["--webroot", "--webroot-path", "/var/www/html", "--domain", host]
    who = ["--non-interactive", "--agree-tos", "--email", coordinator]
    command = ["certbot", "certonly", *who, *where, "--deploy-hook", "service nginx reload"]
    if subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode:
        say(
            "There is no certificate yet (/var/log/letsencrypt/letsencrypt.log says why), so browsers warn of the"
            " portal: see that DNS leads here and port 80 is open, then run this again."
        )
        return
    for file in (key, chain):
        link(file, Path("/etc/letsencrypt/live", host, file.name))
    run("service", "nginx", "reload")


def finish(options: Namespace) -> None:
    """How the portal is, and the coordinator's way in."""
    if options.no_systemd:
        say(f"Start these processes, and keep them running:\n{start_lines()}")
        say("Let “portal backup” run each night. “portal doctor” says how the portal is, once it runs.")
    else:
        subprocess.run(["portal", "doctor"])
    say(f"\nThe portal is at https://{options.host}/ ; {options.coordinator} sets it up here:")
    sys.exit(subprocess.run(["portal", "create-coordinator", options.coordinator]).returncode)
