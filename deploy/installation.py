"""The steps that set the portal up on a bare Debian server. They run on the portal's own Python.

Every step keeps what already exists, so the command is safe to run again.
"""

import os
import secrets
import shlex
import shutil
import subprocess
import sys
import tempfile
import tomllib
from argparse import Namespace
from contextlib import suppress
from pathlib import Path

from cluster_portal.base.admitting_body import FOUNDERS
from deploy import debian, releases
from deploy.commands import STDIN
from deploy.mail_check import read_and_test_mail_settings
from deploy.processes import install_units, manual_start_commands
from deploy.server import (
    BACKUPS,
    CURRENT,
    DATA_DIR,
    ENVIRONMENT_FILE,
    HOME,
    SITE,
    Refusal,
    installation_lock,
    run,
    say,
    symlink_atomically,
)
from deploy.starting import CLONE

PACKAGES = ("git", "postgresql", "redis-server", "nginx", "openssl", "ca-certificates", "age")
CERTIFICATE = Path("/etc/ssl/cluster-portal")
COMMAND = Path("/usr/local/bin/portal")
# This file exists on a server that was installed with --new. No later run loads the default cluster there.
STARTS_EMPTY = HOME / "starts-empty"
DEFAULT_CLUSTER = CLONE / "cluster_portal/identity/data/gamybos-inovaciju-slenis.toml"
WHICH_CLUSTER = """Which cluster is this portal for? This cannot be changed later.
  1. Your own cluster, which its coordinator enters in a browser (the same as --new)
  2. {default}, with its founders
Type 1 or 2: """


def install(options: Namespace) -> None:
    """Check the cluster's file and the mail server, and then install the portal with PostgreSQL, Redis and nginx.

    What already exists is kept. Raise Refusal if a check or a step fails. At the end, say who has access and exit.
    """
    if options.cluster:
        check_cluster_file(options.cluster)
    mail = read_and_test_mail_settings(options.smtp_file, options.host)
    starts_empty = options.new or (not options.cluster and ask_whether_cluster_is_new())
    with installation_lock():
        if starts_empty:
            remember_empty_start()
        install_packages(with_certbot=not options.self_signed)
        debian.turn_on_security_updates()
        _create_system_users()
        make_database()
        write_environment(options.host, mail, options.admitting_body or FOUNDERS)
        releases.ensure_bare_repository(CLONE)
        if not CURRENT.exists():
            # The clone may have newer commits than it had during an earlier, failed installation.
            releases.git("fetch", "--quiet", CLONE, "HEAD")
            commit = run("git", "-C", CLONE, "rev-parse", "HEAD").strip()
            releases.make_current(releases.make_release(commit))
        if not COMMAND.exists():
            symlink_atomically(COMMAND, CURRENT / "deploy/portal")
        _migrate_and_load_cluster(options.cluster)
        if not options.no_systemd:
            say("Starting the portal …")
            install_units()
        put_behind_nginx(options.host, options.coordinator, options.self_signed)
    _create_coordinator_and_exit(options)


def check_cluster_file(file: Path) -> None:
    """Raise Refusal unless the file with the cluster's initial data is readable TOML.

    The portal validates the contents later, when it loads the file.
    """
    try:
        tomllib.loads(file.read_text("utf-8-sig"))
    except UnicodeDecodeError as error:
        line = error.object[: error.start].count(b"\n") + 1
        raise Refusal(f"Line {line} of the cluster’s file is in another encoding. Save it as UTF-8.") from None
    except (OSError, ValueError) as error:
        raise Refusal(f"The cluster’s file cannot be read: {error}. Correct it.") from None


def ask_whether_cluster_is_new() -> bool:
    """Ask which cluster is meant. Return False without asking if that is settled. A script gets a Refusal."""
    if STARTS_EMPTY.exists() or _has_cluster():
        return False
    if not _was_typed_at_terminal():
        raise Refusal("Nothing was changed. Say which cluster this portal is for: add --new or --cluster FILE.toml.")
    default = tomllib.loads(DEFAULT_CLUSTER.read_text(encoding="utf-8"))["identity"]["name_lt"]
    # The output may be going into a file.
    Path("/dev/tty").write_text(WHICH_CLUSTER.format(default=default), encoding="utf-8")
    answer = sys.stdin.readline().strip()
    if answer not in ("1", "2"):
        raise Refusal("Nothing was installed. Run the command again, and answer 1 or 2.")
    return answer == "1"


def _was_typed_at_terminal() -> bool:
    # A typed command gets its own process group, while a script's commands stay in the script's.
    return os.isatty(STDIN) and os.getpgrp() == os.getpid()


def remember_empty_start() -> None:
    """Record that this server gets no default cluster. Raise Refusal if an earlier installation has loaded one."""
    if not STARTS_EMPTY.exists() and _has_cluster():
        raise Refusal(
            "This server already holds a cluster, so nothing was changed. To keep it, run the same command without"
            " --new. For another cluster, run it on a new server."
        )
    STARTS_EMPTY.touch()


def _has_cluster() -> bool:
    """Return whether the portal's database has been migrated and holds a cluster."""
    if not CURRENT.exists() or not run_sql("SELECT to_regclass('identity_identity')", database="portal").strip():
        return False
    return run_sql("SELECT count(*) FROM identity_identity", database="portal") != "0\n"


def install_packages(*, with_certbot: bool) -> None:
    names = list(PACKAGES)
    if with_certbot:
        names.append("certbot")
    debian.install_missing_packages(*names)
    for service in ("postgresql", "redis-server", "nginx"):
        run("service", service, "start")


def _create_system_users() -> None:
    """Create the system users `portal` and `portal-owner`, each with its own home folder.

    Many programs read settings from the home folder, so the web server must not be able to write to the owner's.
    """
    for user, folder, mode, group in (
        ("portal", DATA_DIR, 2770, ["--group"]),
        ("portal-owner", BACKUPS, 700, ["--ingroup", "portal"]),
    ):
        run("adduser", "--system", "--quiet", "--home", folder, "--no-create-home", *group, user)
        if not folder.exists():
            run("install", "--directory", f"--owner={user}", "--group=portal", f"--mode={mode}", folder)


def run_sql(statement: str, database: str = "postgres") -> str:
    """Run an SQL statement as the PostgreSQL superuser and return its output."""
    return run("runuser", "-u", "postgres", "--", "psql", "-XAtqc", statement, database, cwd="/")


def make_database() -> None:
    """Create the database, the role that owns it, and the portal's role, which owns nothing."""
    roles = run_sql("SELECT rolname FROM pg_roles").split()
    if "portal" not in roles:
        run_sql("CREATE ROLE portal LOGIN")
    # By default PostgreSQL logs failed statements, which can contain the secret links from emails.
    run_sql("ALTER ROLE portal SET log_min_error_statement = panic")
    if "portal-owner" not in roles:
        # A restore needs these privileges to create a new database and to end the portal's connections to the old one.
        run_sql('CREATE ROLE "portal-owner" LOGIN CREATEDB IN ROLE portal')
    if "portal" not in run_sql("SELECT datname FROM pg_database").split():
        run_sql("CREATE DATABASE portal OWNER \"portal-owner\" TEMPLATE template0 ENCODING 'UTF8' LOCALE 'C.UTF-8'")


def write_environment(host: str, mail: dict[str, str], admitting_body: str) -> None:
    """Write the portal's environment file with new secret keys, unless the file already exists."""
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
        "ADMITTING_BODY": admitting_body,
        **mail,
    }
    lines = "".join(f"{name}={shlex.quote(value)}\n" for name, value in variables.items())
    temporary = ENVIRONMENT_FILE.with_suffix(".new")
    temporary.touch(0o640)
    shutil.chown(temporary, "root", "portal")
    temporary.write_text(f"# All variables: {CURRENT}/.env.example. After a change: portal reload\n{lines}")
    temporary.rename(ENVIRONMENT_FILE)


def _migrate_and_load_cluster(cluster: Path | None) -> None:
    """Run the migrations, collect the static files and load the initial data from the TOML file `cluster`.

    Without a file, the built-in initial data is loaded if the database has no cluster yet, unless any run had
    --new. Existing data is kept.
    """
    say("Preparing the database …")
    run("portal", "migrate", "--verbosity", "0")
    run("portal", "collectstatic", "--no-input", "--verbosity", "0")
    if cluster:
        # The user `portal` may be unable to read the original file, so it gets a copy.
        with tempfile.TemporaryDirectory() as folder:
            Path(folder).chmod(0o755)
            run("portal", "load-cluster", copy_cluster_file(cluster, Path(folder)))
    elif not STARTS_EMPTY.exists() and not _has_cluster():
        run("portal", "seed-cluster")


def copy_cluster_file(cluster: Path, folder: Path) -> Path:
    """Copy the cluster file and the vocabulary file that it names into `folder`, and return the path of the first."""
    # `load-cluster` says what is wrong with a broken or missing file.
    with suppress(OSError, ValueError):
        vocabulary = tomllib.loads(cluster.read_text(encoding="utf-8-sig")).get("vocabulary")
        if isinstance(vocabulary, str):
            shutil.copyfile(cluster.with_name(vocabulary), folder / vocabulary)
    return shutil.copyfile(cluster, folder / cluster.name)


def put_behind_nginx(host: str, coordinator: str, self_signed: bool) -> None:
    """Set up the nginx site and its TLS certificate, which comes from Let's Encrypt unless `self_signed` is true.

    `coordinator` is the contact email address for Let's Encrypt. The site always starts with a self-signed certificate,
    because Let's Encrypt can verify the host name only once nginx is running.
    """
    chain = CERTIFICATE / "fullchain.pem"
    key = CERTIFICATE / "privkey.pem"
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
        symlink_atomically(Path("/etc/nginx/sites-enabled", SITE.name), SITE)
        SITE.write_text(site)
    run("nginx", "-t")
    run("service", "nginx", "reload")
    has_lets_encrypt_certificate = chain.resolve().parent.name == host
    if not self_signed and not has_lets_encrypt_certificate:
        say("Asking Let’s Encrypt for a certificate …")
        request_certificate(host, coordinator, chain, key)


def request_certificate(host: str, coordinator: str, chain: Path, key: Path) -> None:
    """Replace the self-signed certificate with one from Let's Encrypt, or print advice if that fails.

    Certbot's own timer renews the certificate.
    """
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
        symlink_atomically(file, Path("/etc/letsencrypt/live", host, file.name))
    run("service", "nginx", "reload")


def _create_coordinator_and_exit(options: Namespace) -> None:
    """End the installation: in a portal without staff, create the coordinator and print her log-in link. Then exit.

    First print the results of the health checks or, without systemd, the commands that start the portal.
    """
    findings = subprocess.run(["portal", "doctor"], stdout=subprocess.PIPE, text=True).stdout
    if options.no_systemd:
        say(f"Start these processes, and keep them running:\n{manual_start_commands()}")
        say("Let “portal backup” and “portal offsite copy” run each night. “portal doctor” says how the portal is.")
    else:
        say(findings.rstrip())
    if "run “portal offsite setup”" in findings:
        say("\nThe backups would be lost with this server. To keep copies elsewhere, run: portal offsite setup")
    say(f"\nThe portal is at https://{options.host}/")
    # A later run often repeats the first command, whose coordinator may have handed over since.
    sys.exit(subprocess.run(["portal", "create-coordinator", "--if-no-staff", options.coordinator]).returncode)
