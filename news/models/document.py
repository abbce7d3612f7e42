"""The files attached to posts, such as minutes, slides or the terms of a bid."""

from django.db import models
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.uploads.kept import KeptFile


class Document(KeptFile):
    """A file attached to a post. Everybody who may read the post may download it."""

    post = models.ForeignKey("news.Post", models.CASCADE, related_name="documents", verbose_name=_("news post"))
    # The media types of office documents need this length.
    content_type = models.CharField(_("kind"), max_length=100)

    class Meta:
        verbose_name = _("file")
        verbose_name_plural = _("files")
        ordering = ["pk"]

    def get_absolute_url(self) -> str:
        """Return the URL that serves this attached file."""
        return reverse("news:file", args=[self.pk])
