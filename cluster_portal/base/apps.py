from django.apps import AppConfig
from django.core import checks

from cluster_portal.base.checks import check_catalogues


class BaseConfig(AppConfig):
    name = "cluster_portal.base"

    def ready(self) -> None:
        checks.register(check_catalogues, checks.Tags.translation)
