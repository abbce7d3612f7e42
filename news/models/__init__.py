"""The models of the news: posts with their files, proposals, registrations for events, and answers to calls."""

from django.db.models import Model

from news.models.answer import CallAnswer, CallPartner, TextWriter
from news.models.document import Document
from news.models.post import Picture, Post
from news.models.post_queries import TEXTS, PostQuerySet
from news.models.proposal import Proposal
from news.models.registration import Registration

# pghistory creates the model of the posts' history and adds it to this module.
PostEvent: type[Model]

__all__ = [
    "TEXTS",
    "CallAnswer",
    "CallPartner",
    "Document",
    "Picture",
    "Post",
    "PostQuerySet",
    "Proposal",
    "Registration",
    "TextWriter",
]
