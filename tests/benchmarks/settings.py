"""The portal's settings for a quick run, with uncompressed static files and a fast password hasher."""

from cluster_portal.settings import *  # noqa: F403
from cluster_portal.settings import STORAGES

STORAGES["staticfiles"] = {"BACKEND": "django.contrib.staticfiles.storage.StaticFilesStorage"}
WHITENOISE_USE_FINDERS = True
PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]
