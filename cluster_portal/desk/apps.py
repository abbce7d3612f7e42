from django.apps import AppConfig
from django.contrib.admin.apps import SimpleAdminConfig
from django.templatetags.static import static
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _


class DeskConfig(AppConfig):
    """The app for the desk's own models: notes, tasks, snoozes and saved filters."""

    name = "cluster_portal.desk"


def _render_boolean_icon(value: bool) -> SafeString:
    """Render a boolean as a tick or a dash with translated alt text. There is no red cross, as "no" is not an error."""
    if value:
        icon = "img/yes.svg"
        alt_text = _("yes")
    else:
        icon = "img/no.svg"
        alt_text = _("no")
    return format_html('<img class="yes-or-no" src="{}" alt="{}">', static(icon), alt_text)


class DeskSiteConfig(SimpleAdminConfig):
    """Django's admin app, with `CoordinatorSite` as its site and without autodiscovery (see `contents.py`)."""

    default_site = "cluster_portal.desk.site.CoordinatorSite"

    def ready(self) -> None:
        # This module cannot be imported before the models are loaded.
        from django.contrib.admin.templatetags import admin_list

        super().ready()
        # Django's own icons have the alt text "True" or "False" in every language, and no setting changes that.
        vars(admin_list)["_boolean_icon"] = _render_boolean_icon
