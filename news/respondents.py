"""Who answers an event or a call: an address, whose owner has proved it by a log-in or by a link that was emailed
there.
"""

from collections.abc import Callable
from typing import NamedTuple

from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.core import signing
from django.urls import reverse

from members.models import Member, User
from members.people.represented import represented_by
from news.models import Post

SALT = "news.events"


class Respondent(NamedTuple):
    """`email` is in lower case. `name` is what a guest has typed before asking for the link."""

    email: str
    name: str = ""

    def account(self) -> User | None:
        return User.objects.filter(email__iexact=self.email, is_active=True).first()

    def member(self) -> Member | None:
        """The active member that the address is a representative's of, else the one whose own or contact
        address it is.
        """
        members = represented_by(self.email)
        return members.filter(representatives__user__email__iexact=self.email).first() or members.first()

    def known_name(self) -> str:
        """What the form begins with, so that one press will do."""
        if (account := self.account()) and account.get_full_name():
            return account.get_full_name()
        member = Member.objects.public().filter(contact_email__iexact=self.email).first()
        return member.contact_name if member else ""

    def may_come(self, post: Post) -> bool:
        return post.admits_guests or self.member() is not None

    def token(self, post: Post) -> str:
        """It does not expire: it opens nothing but what this address has answered to this post."""
        return signing.Signer(salt=SALT).sign_object([post.pk, *self])

    def link(self, post: Post) -> Callable[[], str]:
        """The address of the person's own page, made in the language in which the email is written."""
        return lambda: settings.SITE_URL + reverse("events:link", args=[self.token(post)])


def logged_in(user: User | AnonymousUser) -> Respondent | None:
    return Respondent(user.email.lower()) if user.is_authenticated else None


def read_token(token: str) -> tuple[int, Respondent]:
    """The key of the post, and whose link it is. Raises BadSignature."""
    key, *person = signing.Signer(salt=SALT).unsign_object(token)
    return key, Respondent(*person)
