"""Identifies a person who registers for an event or answers a call.

A respondent is an email address that has been verified by a log-in or by a link that was emailed to it.
"""

from collections.abc import Callable, Iterable
from typing import NamedTuple

from django.conf import settings
from django.contrib.auth.models import AnonymousUser
from django.core import signing
from django.urls import reverse

from members.models import Member, User
from members.people.represented import is_address_q, members_of_address
from news.models import Post

SALT = "news.events"


class Respondent(NamedTuple):
    """A person who responds to an event or a call, identified by their lower-case email address.

    `name` is the name that a guest entered before asking for their link.
    """

    email: str
    name: str = ""

    def account(self) -> User | None:
        return User.objects.filter(is_address_q("email", self.email), is_active=True).first()

    def logged_in_account(self, user: User | AnonymousUser) -> User | None:
        """Return the user if they are this person. An emailed link proves no account, as colleagues may share it."""
        if user.is_authenticated and user.email.lower() == self.email:
            return user
        return None

    def member(self) -> Member | None:
        return members_of_address(self.email).preferred()

    def member_with_pk(self, pk: int | None) -> Member | None:
        """Return the active member with this primary key, if this person acts for it."""
        return next((member for member in members_of_address(self.email).active if member.pk == pk), None)

    def known_name(self) -> str:
        """Return this person's name, or "". It is also found after their removal, so that their places can be freed."""
        return self._find_name(self.account(), Member.objects.public().filter(contact_email__iexact=self.email))

    def name_on_page(self, reader: User | AnonymousUser) -> str:
        """Return this person's name for a page. Its reader's own name comes from the rows that the page has loaded.

        Those do not include a member that has removed the reader.
        """
        if account := self.logged_in_account(reader):
            return self._find_name(account, members_of_address(self.email).active)
        return self.known_name()

    def _find_name(self, account: User | None, members: Iterable[Member]) -> str:
        """Return the account's name, or else the one under which one of the members lists this contact person."""
        if account and account.get_full_name():
            return account.get_full_name()
        for member in members:
            if member.contact_email.lower() == self.email.lower():
                return member.contact_name
        return ""

    def token(self, post: Post) -> str:
        """Return the signed token that identifies this person for this post.

        It does not expire, because it gives access only to this email address's own responses to this post.
        """
        return signing.Signer(salt=SALT).sign_object([post.pk, *self])

    def link(self, post: Post) -> Callable[[], str]:
        """Return a function that builds this person's signed URL for registering for the event or answering the call.

        The URL is built later so that it is in the language of the email that contains it.
        """
        return lambda: settings.SITE_URL + reverse("events:link", args=[self.token(post)])


def respondent_for_user(user: User | AnonymousUser) -> Respondent | None:
    if not user.is_authenticated:
        return None
    return Respondent(user.email.lower())


def read_token(token: str) -> tuple[int, Respondent]:
    """Return the post's primary key and the respondent from a signed token. Raise BadSignature if it is invalid."""
    post_pk, *person = signing.Signer(salt=SALT).unsign_object(token)
    return post_pk, Respondent(*person)
