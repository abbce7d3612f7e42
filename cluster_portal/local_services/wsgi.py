"""The WSGI entry point of a local portal, which gunicorn loads on a second core while the database is prepared."""

import sys
from wsgiref.types import WSGIApplication

import django
from django.core.management import call_command
from django.utils.module_loading import import_string


def load_application() -> WSGIApplication:
    django.setup()
    call_command("collectstatic", interactive=False, verbosity=0)
    # The application lists the static files when it is loaded, so it comes after them.
    application = import_string("cluster_portal.wsgi.application")
    # gunicorn opens its port when this returns. The supervisor closes the input once the database is ready.
    sys.stdin.read()
    return application
