"""Posts, the events that some of them announce, and who comes."""

from typing import Any

from news.models.post import TEXTS, Picture, Post, PostQuerySet
from news.models.registration import Registration

PostEvent: Any  # the history of posts, made by pghistory

__all__ = ["TEXTS", "Picture", "Post", "PostQuerySet", "Registration"]
