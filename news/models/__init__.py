"""Posts and their files; the events and calls that some of them announce, and who answers."""

from typing import Any

from news.models.answer import CallAnswer
from news.models.document import Document
from news.models.post import TEXTS, Picture, Post, PostQuerySet
from news.models.registration import Registration

PostEvent: Any  # the history of posts, made by pghistory

__all__ = ["TEXTS", "CallAnswer", "Document", "Picture", "Post", "PostQuerySet", "Registration"]
