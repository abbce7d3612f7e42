"""The files attached to posts, such as minutes, slides or the terms of a bid."""

from pathlib import PurePath

from django.contrib.postgres.search import SearchQueryField, SearchVectorField
from django.db import models
from django.db.models import F, Func
from django.db.models.functions import Greatest
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.uploads.kept import KeptFile
from cluster_portal.country.lt.search import Found, text_array_expression


class DocumentQuerySet(models.QuerySet):
    def newest_first(self) -> DocumentQuerySet:
        """Order the files by the time from which readers could open them, which is annotated as `shared_at`.

        Minutes are often attached to a post that was published weeks before, and a scheduled post has its files early.
        """
        return self.annotate(shared_at=Greatest("uploaded_at", "post__published_at")).order_by("-shared_at", "-pk")

    def named(self, words: list[str]) -> DocumentQuerySet:
        """Return the files whose names contain all the search words. An empty list matches no files.

        Words are compared as in the search for posts and members, and any punctuation in a name separates them.
        """
        if not words:
            return self.none()
        words_of_name = Func(F("name"), function="words_of", output_field=SearchVectorField())
        query = Func(text_array_expression(words), function="member_query", output_field=SearchQueryField())
        return self.filter(Found(words_of_name, query))


class Document(KeptFile):
    """A file attached to a post. Everybody who may read the post may download it."""

    post = models.ForeignKey("news.Post", models.CASCADE, related_name="documents", verbose_name=_("news post"))

    objects = DocumentQuerySet.as_manager()

    class Meta:
        verbose_name = _("file")
        verbose_name_plural = _("files")
        ordering = ["pk"]

    def get_absolute_url(self) -> str:
        return reverse("news:file", args=[self.pk])

    @property
    def title(self) -> str:
        """Return the file's name without its extension, for rows that show `file_type` beside it."""
        return PurePath(self.name).stem

    @property
    def file_type(self) -> str:
        """Return the type as people know it, such as "PDF". An upload's extension is corrected to match its content."""
        return PurePath(self.name).suffix.removeprefix(".").upper()
