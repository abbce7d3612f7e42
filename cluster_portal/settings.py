"""All settings, from the environment (12-factor); `.env.example` lists the variables."""

import os
import ssl
import sys
from pathlib import Path
from urllib.parse import urlsplit

import bootstrap
import environ
from csp.constants import NONE, SELF
from django.utils.translation import gettext_lazy as _
from whitenoise.compress import Compressor

from cluster_portal.base import environment, folders
from cluster_portal.base.requests.masking import masked_event
from cluster_portal.base.uploads.storages import file_storage

BASE_DIR = folders.BASE_DIR
env = environ.Env()
env.read_env(folders.ENV_FILE)
ENVIRONMENT_FAULTS = environment.refusal(os.environ)
if ENVIRONMENT_FAULTS and sys.argv[1:2] != ["doctor"]:  # which tells of them, and of all else that is wrong
    sys.exit(f"The portal does not start: {ENVIRONMENT_FAULTS} (see .env.example).")
env.ENVIRON = environment.usable(os.environ)

DEBUG = env.bool("DEBUG", False)
DEMO = env.bool("DEMO", False)
# With it /healthz/full and /metrics answer other machines as well
HEALTH_TOKEN = env.str("HEALTH_TOKEN", "")
DATA_DIR = Path(env.str("DATA_DIR", str(folders.DATA_DIR))).absolute()

SECRET_KEY = env.str("SECRET_KEY", "only-for-debugging-on-one-machine-never-in-production-0123456789")
# Earlier ones, with which nothing new is signed: sessions and links in emails outlive a new key (docs/operations.md).
SECRET_KEY_FALLBACKS = env.list("SECRET_KEY_FALLBACKS", default=[])
# The first encrypts, all decrypt.
ENCRYPTION_KEYS = env.list("ENCRYPTION_KEYS", default=[]) or [SECRET_KEY, *SECRET_KEY_FALLBACKS]
ALLOWED_HOSTS = env.list("ALLOWED_HOSTS", default=["localhost", "127.0.0.1", "[::1]"])
CSRF_TRUSTED_ORIGINS = env.list("CSRF_TRUSTED_ORIGINS", default=[])
SITE_URL = env.str("SITE_URL", "http://127.0.0.1:8000").rstrip("/")
# The portal stands at the root of its site. Otherwise gunicorn would believe a visitor's header SCRIPT_NAME, where the
# proxy is on the same host, and the pages kept for everybody would bear its addresses.
FORCE_SCRIPT_NAME = ""
HTTPS = SITE_URL.startswith("https://")

INSTALLED_APPS = [
    "applications",
    "news",
    "members",
    "cluster_portal.mail",
    "cluster_portal.identity",
    "cluster_portal.page_cache",
    "cluster_portal.base",
    "cluster_portal.operations",
    "cluster_portal.reports",
    "cluster_portal.desk.apps.DeskConfig",
    "cluster_portal.desk.apps.DeskSiteConfig",
    "cluster_portal.pages",
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django.contrib.messages",
    "django.contrib.postgres",
    "django.contrib.sitemaps",
    "whitenoise.runserver_nostatic",
    "cluster_portal.static_files.UsedFilesConfig",
    "django.forms",
    "allauth",
    "allauth.account",
    "allauth.mfa",
    "allauth.usersessions",
    "crispy_forms",
    "crispy_bootstrap5",
    "django_htmx",
    "lucide",
    "pghistory",
    "pgtrigger",
    "phonenumber_field",
    "csp",
]

MIDDLEWARE = [
    # First: it answers whoever watches the portal, whatever host they name, and measures all other answers.
    "cluster_portal.operations.health.monitoring",
    # Before all that add to a page: a public one is kept with that.
    "cluster_portal.page_cache.pages.PageCacheMiddleware",
    "django.middleware.security.SecurityMiddleware",
    "cluster_portal.static_files.StaticFilesMiddleware",
    "cluster_portal.base.requests.middleware.PrivatePagesMiddleware",
    "cluster_portal.base.uploads.names.FileNamesMiddleware",
    "cluster_portal.base.text.cleaning.CleanTextMiddleware",
    "csp.middleware.CSPMiddleware",
    "django_permissions_policy.PermissionsPolicyMiddleware",
    "cluster_portal.base.requests.middleware.refuse_odd_requests",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.locale.LocaleMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "cluster_portal.base.requests.sessions.SessionEndMiddleware",
    "cluster_portal.desk.middleware.AdminLanguageMiddleware",
    "cluster_portal.identity.middleware.IdentityMiddleware",
    "cluster_portal.base.requests.middleware.LogInMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
    "allauth.account.middleware.AccountMiddleware",
    "django_htmx.middleware.HtmxMiddleware",
    "cluster_portal.base.requests.middleware.HistoryMiddleware",
    "cluster_portal.base.uploads.chosen.ChosenFilesMiddleware",
    "cluster_portal.base.uploads.files.NoStorageMiddleware",
]

ROOT_URLCONF = "cluster_portal.urls"
WSGI_APPLICATION = "cluster_portal.wsgi.application"
FORM_RENDERER = "django.forms.renderers.TemplatesSetting"
TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "DIRS": [BASE_DIR / "templates"],
        "APP_DIRS": True,
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
                "cluster_portal.pages.context.portal",
            ],
        },
    },
]
CRISPY_ALLOWED_TEMPLATE_PACKS = CRISPY_TEMPLATE_PACK = "bootstrap5"

# Database, broker, cache

DATABASE_URL = env.str("DATABASE_URL")
DATABASES = {"default": env.db_url_config(DATABASE_URL)}
DATABASES["default"].update(CONN_MAX_AGE=60, CONN_HEALTH_CHECKS=True)
# A server that is gone without a word is noticed by whoever waits for it
DATABASES["default"]["OPTIONS"] = {
    "connect_timeout": 5,
    "keepalives_idle": 30,
    "keepalives_interval": 10,
    "keepalives_count": 3,
    "tcp_user_timeout": 60_000,
    **DATABASES["default"].get("OPTIONS", {}),
}
# The same database as the owner of its tables, for `migrate`, `backup` and `restore` alone (base/database.py)
DATABASE_OWNER_URL = env.str("DATABASE_OWNER_URL", "")
# Seconds after which the web server cancels a statement (base/requests/timeouts.py); 0: never
STATEMENT_TIMEOUT = env.int("STATEMENT_TIMEOUT", 10)
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"

REDIS_URL = env.str("REDIS_URL")
CACHES = {
    # What allauth counts and remembers there, its limits and used codes, must hold without Redis as well.
    "default": {
        "BACKEND": "django.core.cache.backends.db.DatabaseCache",
        "LOCATION": "base_cacheentry",
        "OPTIONS": {"MAX_ENTRIES": 100_000},
    },
}
# Whether public pages are kept until what they show changes; a developer sees each edit of a template
PAGE_CACHE = env.bool("PAGE_CACHE", not DEBUG)

CELERY_BROKER_URL = REDIS_URL
# Otherwise Celery takes any certificate; `?ssl_ca_certs=` in the address names another authority
CELERY_BROKER_USE_SSL = {"ssl_cert_reqs": ssl.CERT_REQUIRED} if REDIS_URL.startswith("rediss:") else False
CELERY_TASK_DEFAULT_QUEUE = "portal"
CELERY_TASK_IGNORE_RESULT = True
CELERY_RESULT_EXPIRES = None  # with none kept, Celery needs no task of its own to delete them
# A hung or dead broker must never hold up a request: the outbox's sweep delivers what a lost wake-up did not.
CELERY_BROKER_TRANSPORT_OPTIONS = {
    "socket_connect_timeout": 1,
    "socket_timeout": 1,
    "retry_on_timeout": False,
    "max_retries": 0,
}
CELERY_TASK_PUBLISH_RETRY = False
CELERY_BROKER_CONNECTION_RETRY_ON_STARTUP = True
CELERY_BROKER_CONNECTION_MAX_RETRIES = None
# A broker that is out of memory, read-only or without room on its disk refuses what a worker writes: the worker tries
# on.
CELERY_BROKER_CHANNEL_ERROR_RETRY = True
CELERY_WORKER_PREFETCH_MULTIPLIER = 1
CELERY_TIMEZONE = "Europe/Vilnius"
CELERY_BEAT_SCHEDULER = "cluster_portal.celery:SteadyScheduler"
CELERY_BEAT_SCHEDULE = {
    task: {"task": task, "schedule": seconds}
    for seconds, tasks in {
        20: ["cluster_portal.mail.tasks.deliver"],
        60: [
            "applications.tasks.close_due_ballots",
            "cluster_portal.operations.tasks.seal_record",
            "members.tasks.end_memberships",
            "members.tasks.tell_of_voters",
            "news.tasks.mail_new_posts",
        ],
        600: [
            "applications.tasks.call_new_voters",
            "applications.tasks.remind_applicants",
            "applications.tasks.remind_voters",
            "cluster_portal.base.tasks.forget_expired",
            "members.tasks.forget_told_of_erasure",
            "members.tasks.forget_uploads",
            "news.tasks.remind_of_events",
            "news.tasks.free_places_left_over",
        ],
        3600: [
            "applications.tasks.remind_of_drafts",
            "cluster_portal.desk.tasks.forget_snoozed",
            "cluster_portal.operations.tasks.erase_what_is_old",
            "cluster_portal.operations.tasks.mail_month",
            "members.tasks.ask_for_confirmation",
            "members.tasks.end_colleagues",
            "members.tasks.forget_account_changes",
            "members.tasks.forget_log_ins",
            "members.tasks.forget_sessions",
            "news.tasks.forget_unconfirmed",
            "news.tasks.remind_of_calls",
        ],
    }.items()
    for task in tasks
}
CELERY_BEAT_SCHEDULE["cluster_portal.mail.tasks.deliver"]["kwargs"] = {"sweep": True}
# What waited for an hour is dropped: while no worker runs, the queue holds some hundred tasks and no more. The worker
# tells the time by its own clock, which may be minutes ahead of the beat's.
CELERY_TASK_ANNOTATIONS = {"*": {"expires": 3600}}

# People

AUTH_USER_MODEL = "members.User"
AUTHENTICATION_BACKENDS = [
    "django.contrib.auth.backends.ModelBackend",
    "allauth.account.auth_backends.AuthenticationBackend",
]
AUTH_PASSWORD_VALIDATORS = [
    {"NAME": "django.contrib.auth.password_validation.UserAttributeSimilarityValidator"},
    {"NAME": "django.contrib.auth.password_validation.MinimumLengthValidator", "OPTIONS": {"min_length": 12}},
    {"NAME": "members.accounts.passwords.GuessableValidator"},
]
LOGIN_URL = "account_login"
LOGIN_REDIRECT_URL = "applications:list"
ACCOUNT_ADAPTER = "members.accounts.adapter.AccountAdapter"
ACCOUNT_USER_MODEL_USERNAME_FIELD = None
ACCOUNT_LOGIN_METHODS = {"email"}
ACCOUNT_SIGNUP_FIELDS = ["email*", "password1*"]  # without a password in it allauth asks for none at the log-in either
ACCOUNT_FORMS = {
    name: f"members.accounts.forms.{form}"
    for name, form in {
        "login": "LoginForm",
        "add_email": "AddEmailForm",
        "change_password": "ChangePasswordForm",
        "set_password": "SetPasswordForm",
        "reset_password": "ResetPasswordForm",
        "reset_password_from_key": "ResetPasswordKeyForm",
        "request_login_code": "RequestLoginCodeForm",
        "confirm_login_code": "ConfirmLoginCodeForm",
        "reauthenticate": "ReauthenticateForm",
    }.items()
}
MFA_FORMS = {
    "authenticate": "members.accounts.forms.AuthenticateForm",
    "reauthenticate": "members.accounts.forms.ReauthenticateByCodeForm",
    "activate_totp": "members.accounts.forms.ActivateForm",
    "add_webauthn": "members.accounts.forms.AddPasskeyForm",
    "edit_webauthn": "members.accounts.forms.EditPasskeyForm",
    "login_webauthn": "members.accounts.forms.PasskeyLoginForm",
    "authenticate_webauthn": "members.accounts.forms.AuthenticateByPasskeyForm",
    "reauthenticate_webauthn": "members.accounts.forms.ReauthenticateByPasskeyForm",
}
ACCOUNT_EMAIL_VERIFICATION = "mandatory"
ACCOUNT_EMAIL_SUBJECT_PREFIX = ""
ACCOUNT_LOGIN_BY_CODE_ENABLED = True
ACCOUNT_LOGIN_BY_CODE_SUPPORTS_RESEND = True
ACCOUNT_LOGIN_BY_CODE_MAX_ATTEMPTS = 5
ACCOUNT_LOGIN_BY_CODE_TIMEOUT = 10 * 60  # seconds; the mail with the code says it in words
ACCOUNT_LOGOUT_REDIRECT_URL = "home"
ACCOUNT_USER_DISPLAY = str
ACCOUNT_EMAIL_NOTIFICATIONS = True
# Tries to get into an account are counted by `members/accounts/attempts.py`, and emails to strangers by `adapter.py`,
# so that nobody shuts an address's owner out; the rest by allauth.
ACCOUNT_RATE_LIMITS = {"login": None, "request_login_code": None, "reset_password": None, "confirm_email": None}
ACCOUNT_REAUTHENTICATION_REQUIRED = True
MFA_ADAPTER = "members.accounts.second_factor.SecondFactorAdapter"
MFA_SUPPORTED_TYPES = ["webauthn", "totp", "recovery_codes"]
# Every key is a passkey: the device asks its owner for a fingerprint or a PIN, so that it is two factors in one.
MFA_PASSKEY_LOGIN_ENABLED = True
MFA_WEBAUTHN_USER_VERIFICATION = "required"
# Who has a second factor may change the address too. Nobody is shut out so: without a confirmed address nobody gets in.
MFA_ALLOW_UNVERIFIED_EMAIL = True
# allauth's rate limits count by the client's address. Behind HTTPS there is always a proxy, which alone knows it.
ALLAUTH_TRUSTED_PROXY_COUNT = env.int("TRUSTED_PROXY_COUNT", 1 if HTTPS else 0)

# Languages and time

LANGUAGE_CODE = "lt"
LANGUAGES = [("lt", _("Lithuanian")), ("en", _("English"))]
LOCALE_PATHS = [folders.ROOT / "cluster_portal" / "locale"]
FORMAT_MODULE_PATH = "cluster_portal.formats"
TIME_ZONE = "Europe/Vilnius"
PHONENUMBER_DEFAULT_REGION = "LT"
# The form that keeps an extension
PHONENUMBER_DB_FORMAT = PHONENUMBER_DEFAULT_FORMAT = "INTERNATIONAL"

# Files: public ones (logos) and private ones (attachments) are kept apart

STATIC_URL = "/static/"
STATIC_ROOT = Path(env.str("STATIC_ROOT", str(DATA_DIR / "static"))).absolute()
STATICFILES_DIRS = [BASE_DIR / "static", ("bootstrap", Path(bootstrap.__path__[0]))]
# Pages name a file by its hash; a source map is for a developer's tools only.
WHITENOISE_KEEP_ONLY_HASHED_FILES = True
WHITENOISE_SKIP_COMPRESS_EXTENSIONS = [*Compressor.SKIP_COMPRESS_EXTENSIONS, "map"]
MEDIA_URL = "/media/"
STORAGE_URL = env.str("STORAGE_URL", "")
STORAGES = {
    "default": file_storage(STORAGE_URL, DATA_DIR / "media"),
    "private": file_storage(STORAGE_URL, DATA_DIR / "private"),
    "staticfiles": {
        "BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"
        if DEBUG
        else "cluster_portal.static_files.ReleaseFilesStorage"
    },
}
# Where `manage.py backup` puts its archives, and the public key of `age` for which it encrypts them
BACKUP_DIR = Path(env.str("BACKUP_DIR", "") or DATA_DIR / "backups").absolute()
BACKUP_AGE_RECIPIENT = env.str("BACKUP_AGE_RECIPIENT", "")
ATTACHMENT_MAX_BYTES = 10 * 1024 * 1024
ATTACHMENTS_MAX = 10
LOGO_MAX_BYTES = 5 * 1024 * 1024
PICTURE_MAX_BYTES = 25 * 1024 * 1024  # as phones and cameras make them
DATA_UPLOAD_MAX_MEMORY_SIZE = 2 * 1024 * 1024
# Each tick is a field, and Django's default of 1,000 is too few for the attendance of a full event.
DATA_UPLOAD_MAX_NUMBER_FIELDS = 5000
FILE_UPLOAD_MAX_MEMORY_SIZE = (
    PICTURE_MAX_BYTES + 1024 * 1024
)  # none needs room on the disk before it is refused or kept

# Mail: queued in the database, delivered only where EMAIL_URL says; without it a demo only shows it

EMAIL_URL = env.str("EMAIL_URL", "")
if EMAIL_URL:
    vars().update(env.email_url("EMAIL_URL"))
    # Which django-environ takes for STARTTLS, as servers at other ports do
    if EMAIL_URL.startswith("smtps:") and vars()["EMAIL_PORT"] in (None, 465, 2465):
        EMAIL_USE_TLS, EMAIL_USE_SSL = False, True
EMAIL_TIMEOUT = env.int("EMAIL_TIMEOUT", 30)
DEFAULT_FROM_EMAIL = env.str("DEFAULT_FROM_EMAIL", "portal@example.org")
MAIL_RATE = env.int("MAIL_RATE", 0)  # emails a minute by all workers together; 0: as fast as the server takes them
MAIL_KEEP_DAYS = env.int("MAIL_KEEP_DAYS", 180)

# Safety

CONTENT_SECURITY_POLICY = {
    "DIRECTIVES": {
        "default-src": [SELF],
        "img-src": [SELF, "data:"],
        "object-src": [NONE],
        "base-uri": [NONE],
        "form-action": [SELF],
        "frame-ancestors": [NONE],
    }
}
PERMISSIONS_POLICY: dict[str, list[str]] = {
    name: [] for name in ("camera", "geolocation", "microphone", "payment", "usb")
}
CSRF_FAILURE_VIEW = "cluster_portal.pages.errors.csrf_failure"
# A browser takes a cookie of such a name from this host alone, over https, and for all its pages.
COOKIE_PREFIX = "__Host-" if HTTPS else ""
SESSION_COOKIE_NAME = f"{COOKIE_PREFIX}sessionid"
CSRF_COOKIE_NAME = f"{COOKIE_PREFIX}csrftoken"
DEVICE_COOKIE_NAME = f"{COOKIE_PREFIX}device"
MESSAGE_STORAGE = "cluster_portal.base.requests.messages.Messages"
SESSION_COOKIE_SECURE = CSRF_COOKIE_SECURE = HTTPS
SESSION_COOKIE_AGE = 14 * 86400  # seconds from the log-in (base/requests/sessions.py)
SECURE_SSL_REDIRECT = HTTPS
SECURE_SSL_HOST = urlsplit(SITE_URL).netloc if HTTPS else None
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https") if HTTPS else None
# Of this host alone: what else there is under the domain is not ours to shut out. Browsers hold to it for so long,
# whatever becomes of the certificate.
SECURE_HSTS_SECONDS = env.int("HSTS_SECONDS", 3600) if HTTPS else 0
SILENCED_SYSTEM_CHECKS = ["security.W005", "security.W021"]  # subdomains and preload
# Reading a page must not open a session or a history context.
PGHISTORY_MIDDLEWARE_METHODS = ("POST", "PUT", "PATCH", "DELETE")
PGHISTORY_APPEND_ONLY = True

if SENTRY_DSN := env.str("SENTRY_DSN", ""):
    import sentry_sdk  # only here: without a DSN every process starts sooner

    # What people type stays here: neither the bodies of requests nor the variables of the code are sent along.
    sentry_sdk.init(
        dsn=SENTRY_DSN,
        send_default_pii=False,
        max_request_body_size="never",
        include_local_variables=False,
        before_send=masked_event,
    )

LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "formatters": {
        "line": {
            "()": "cluster_portal.base.requests.logs.LineFormatter",
            "format": "{asctime} {levelname} {name} {request_id} {message}",
            "style": "{",
        },
        "json": {"()": "cluster_portal.base.requests.logs.JsonFormatter"},
    },
    "filters": {
        "refusals": {"()": "cluster_portal.base.requests.logs.ShortRefusals"},
        "tokens": {"()": "cluster_portal.base.requests.masking.TokenFilter"},
    },
    "handlers": {
        "console": {
            "class": "logging.StreamHandler",
            "formatter": env.str("LOG_FORMAT", "line"),
            "filters": ["refusals", "tokens"],
        }
    },
    # gunicorn's own handlers would write addresses with their tokens.
    "loggers": {name: {"handlers": [], "propagate": True} for name in ("gunicorn.access", "gunicorn.error")},
    "root": {"handlers": ["console"], "level": "INFO"},
}
