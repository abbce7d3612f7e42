"""The environment variables that `make run` gives the portal, and that manage.py picks up from it."""

import importlib.util
import os
import secrets

from cluster_portal.base.admitting_body import FOUNDERS
from cluster_portal.base.environment import OFF, ON
from cluster_portal.base.folders import COMMAND, ENV_FILE, is_running
from cluster_portal.local_services.backing import BackingServices
from cluster_portal.local_services.folder import (
    LocalServiceError,
    default_data_dir,
    read_state,
    update_state,
)
from cluster_portal.local_services.postgres import RUNTIME_ROLE, database_url
from cluster_portal.local_services.programs import PROGRAMS
from cluster_portal.local_services.trial import holds_trial

DEFAULT_PORT = "8000"
SERVICES = {"DATABASE_URL": "database", "REDIS_URL": "broker"}


def read_dotenv() -> None:
    """Load the .env file as the Django settings do, without overriding variables that are already set."""
    # django-environ is missing if the dependencies have not been installed yet.
    if ENV_FILE.exists() and importlib.util.find_spec("environ"):
        import environ

        environ.Env.read_env(ENV_FILE)


def build_local_environment(services: BackingServices, port: int) -> dict[str, str]:
    """Return the environment variables for a local portal that uses this database and Redis and serves on `port`.

    By default the portal is a demo with production settings. SECRET_KEY, ALLOWED_HOSTS, SITE_URL, DEMO and
    ADMITTING_BODY keep their values if this process has them set. The default secret key is generated once and saved in
    the data folder. The default admitting body is that of the last successful start.
    """
    state = read_state(services.data_dir)
    secret_key = state.get("secret_key") or secrets.token_urlsafe(48)
    update_state(services.data_dir, secret_key=secret_key)
    variables = {
        "SECRET_KEY": secret_key,
        "ALLOWED_HOSTS": "localhost,127.0.0.1,[::1]",
        "SITE_URL": f"http://127.0.0.1:{port}",
        "DEMO": "1",
        "ADMITTING_BODY": state.get("environment", {}).get("ADMITTING_BODY", FOUNDERS),
        "DATABASE_OWNER_URL": "",
    }
    variables = {name: os.environ.get(name) or value for name, value in variables.items()}
    variables["TRIAL"] = "0"
    if holds_trial(services.data_dir):
        # The demo's published passwords must never open a cluster's own data.
        variables |= {"TRIAL": "1", "DEMO": "0"}
    variables["DATABASE_URL"] = services.database_url
    is_local_database = services.database_url == database_url(services.data_dir)
    if is_local_database:
        variables["DATABASE_OWNER_URL"] = services.database_url
        variables["DATABASE_URL"] = database_url(services.data_dir, RUNTIME_ROLE)
    return {
        **variables,
        "REDIS_URL": services.redis_url,
        "DATA_DIR": str(services.data_dir),
        "DJANGO_SETTINGS_MODULE": "cluster_portal.settings",
    }


def use_local_environment() -> None:
    """Fill in missing environment variables from the running `make run`, so that manage.py uses its database.

    If nothing is configured, all variables are copied. If DEBUG is on, only the missing service URLs are copied. Any
    other configuration is left for the settings to validate, even if it is incomplete. Raise LocalServiceError if a
    local service is needed but is not running.
    """
    read_dotenv()
    missing = [name for name in SERVICES if not os.environ.get(name)]
    if not missing:
        return
    is_unconfigured = len(missing) == len(SERVICES) and not os.environ.get("SECRET_KEY")
    debug = os.environ.get("DEBUG", "").lower()
    if debug in OFF:
        return
    if not is_unconfigured and debug not in ON:
        return
    data_dir = default_data_dir()
    environment = read_state(data_dir).get("environment")
    if not environment or not is_running(data_dir):
        raise LocalServiceError(
            f"The local {SERVICES[missing[0]]} is not running: "
            f"start it with “{COMMAND} run” in another terminal, or set {missing[0]}. "
            "If you started it with DATA_DIR, set the same DATA_DIR here. "
            "For servers of your own, see “Without make” in CONTRIBUTING.md."
        )
    if "DATABASE_URL" in missing:
        missing.append("DATABASE_OWNER_URL")
    names = list(environment) if is_unconfigured else missing
    for name in names:
        if name in environment and not os.environ.get(name):
            os.environ[name] = environment[name]
    # Backups need a pg_dump and pg_restore of the same version as the server.
    os.environ["PATH"] = f"{os.environ.get('PATH', os.defpath)}{os.pathsep}{PROGRAMS}"
