"""The files of posts: minutes, slides, the terms of a bid."""

from django.db import models
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.uploads.kept import KeptFile


class Document(KeptFile):
    """Whoever sees its post may have it."""

    post = models.ForeignKey("news.Post", models.CASCADE, related_name="documents", verbose_name=_("news post"))
    content_type = models.CharField(_("kind"), max_length=100)  # those of office documents are long

    class Meta:
        verbose_name = _("file")
        verbose_name_plural = _("files")
        ordering = ["pk"]

    def get_absolute_url(self) -> str:
        return reverse("news:file", args=[self.pk])
