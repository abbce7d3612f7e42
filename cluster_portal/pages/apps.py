from django.apps import AppConfig


class PagesConfig(AppConfig):
    """The app with the pages that combine content from several apps, such as the home page and the search."""

    name = "cluster_portal.pages"

    def ready(self) -> None:
        """Set up the portal's Celery app, and register what the apps contribute to the shared pages."""
        # These modules need the models, which are not loaded yet when this file is imported.
        import cluster_portal.celery
        import cluster_portal.contents

        cluster_portal.contents.register_all()
