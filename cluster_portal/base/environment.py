"""What each variable of `.env.example` may be: a value that nobody can have meant ends the start, and is named."""

import re
from collections.abc import Mapping

# What a switch is written as
ON, OFF = ("1", "true", "on", "yes", "y", "ok"), ("0", "false", "off", "no", "n")
SWITCH = "(?i:" + "|".join(ON + OFF) + ")", "1 or 0"
NUMBER = r"\d{1,9}", "a whole number"
POSITIVE = r"0*[1-9]\d{0,8}", "a whole number from 1 up"
# django-environ takes one that does for the name of another variable.
TEXT = r"[^$].*", "a text that does not begin with $"
# In passwords and names these letters are percent-encoded: @ : / ? #
PERSON = r"[^:@/?#\s]*(:[^@/?#\s]*)?@"
HOST = r"([^:@/?#\s]+|\[[0-9a-fA-F:.]+\])(:\d+)?"
POSTGRES = (
    rf"(postgres(ql)?|pgsql|psql)://({PERSON})?({HOST})?/[^/?#\s]+(\?\S*)?",
    "postgres://ROLE:PASSWORD@HOST:5432/DATABASE, the password percent-encoded",
)
WANTED = {
    "SECRET_KEY": TEXT,
    "SECRET_KEY_FALLBACKS": TEXT,
    "ENCRYPTION_KEYS": TEXT,
    "DATABASE_URL": POSTGRES,
    "DATABASE_OWNER_URL": POSTGRES,
    "REDIS_URL": (
        rf"rediss?://({PERSON})?{HOST}(/\d*)?(\?\S*)?",
        "redis://:PASSWORD@HOST:6379/0, the password percent-encoded",
    ),
    "STATEMENT_TIMEOUT": NUMBER,
    "PAGE_CACHE": SWITCH,
    "ALLOWED_HOSTS": (
        r"(\*|[\w.-]+|\[[0-9a-fA-F:.]+\])(,(\*|[\w.-]+|\[[0-9a-fA-F:.]+\]))*",
        "names of hosts without https:// and port, separated by commas without blanks",
    ),
    "SITE_URL": (rf"https?://{HOST}/?", "an address as https://klasteris.example.org"),
    "HSTS_SECONDS": NUMBER,
    "TRUSTED_PROXY_COUNT": NUMBER,
    "CSRF_TRUSTED_ORIGINS": (
        rf"https?://{HOST}(,https?://{HOST})*",
        "addresses as https://klasteris.example.org, separated by commas without blanks",
    ),
    "DEBUG": SWITCH,
    "DEMO": SWITCH,
    "EMAIL_URL": (
        rf"smtp(s|\+tls|\+ssl)?://({PERSON})?{HOST}/?",
        "smtp+tls://NAME:PASSWORD@HOST:587, name and password percent-encoded",
    ),
    "DEFAULT_FROM_EMAIL": (r"[^<>@\s]+@[^<>@\s]+|[^<>@]*<[^<>@\s]+@[^<>@\s]+>", "an email address"),
    "EMAIL_TIMEOUT": POSITIVE,
    "MAIL_RATE": NUMBER,
    "MAIL_KEEP_DAYS": POSITIVE,
    "SENTRY_DSN": (rf"https?://\w+(:\w+)?@{HOST}/(\S+/)?\d+", "https://KEY@HOST/PROJECT as Sentry shows it"),
    "STORAGE_URL": (
        rf"s3://[^:@/?#\s]+:[^@/?#\s]+@{HOST}/[\w.-]+/?(\?\S*)?",
        "s3://KEY:SECRET@HOST/BUCKET, key and secret percent-encoded",
    ),
    "BACKUP_DIR": TEXT,
    "BACKUP_AGE_RECIPIENT": (r"age1[0-9a-z]+", "a public key of age, which begins with age1"),
    "HEALTH_TOKEN": (r"[^$\s]\S{15,}", "at least 16 characters without blanks"),
    "LOG_FORMAT": ("line|json", "line or json"),
    "DATA_DIR": TEXT,
    "STATIC_ROOT": TEXT,
    "PORT": (r"0*[1-9]\d{0,4}", "a port as 8000"),
}
# What earlier versions read → what to do instead
UNREAD = {"POSTAL_ADDRESS": "write the address into the cluster’s data at the desk, and take the variable out"}
# With these the doctor goes on to look at the rest where there are no right ones; nothing answers there.
NOWHERE = {
    "SECRET_KEY": "missing",
    "DATABASE_URL": "postgres://127.0.0.1:1/missing",
    "REDIS_URL": "redis://127.0.0.1:1/0",
    "ALLOWED_HOSTS": "localhost",
}


def missing(environ: Mapping[str, str]) -> list[str]:
    """The names of those without which the portal does not start."""
    always = ["DATABASE_URL", "REDIS_URL"]
    required = always if environ.get("DEBUG", "").lower() in ON else ["SECRET_KEY", *always, "ALLOWED_HOSTS"]
    return [name for name in required if not environ.get(name)]


def wrong(environ: Mapping[str, str]) -> dict[str, str]:
    """What those must be that are something else, by name. What they are is not repeated: it may hold a password."""
    return {
        name: words
        for name, (pattern, words) in WANTED.items()
        if environ.get(name) and not re.fullmatch(pattern, environ[name])
    }


def refusal(environ: Mapping[str, str]) -> str:
    """What there is to correct, as the end of a sentence; empty where all is well."""
    absent = ", ".join(missing(environ))
    parts = [f"set {absent} in the environment"] * bool(absent)
    return "; ".join([*parts, *(f"{name} must be {words}" for name, words in wrong(environ).items())])


def usable(environ: Mapping[str, str]) -> dict[str, str]:
    """What is set and right, with an address of nowhere for what must be there; one that is set to nothing
    is not set.
    """
    right = {name: value for name, value in environ.items() if value and name not in wrong(environ)}
    return right | {name: NOWHERE[name] for name in missing(right)}
