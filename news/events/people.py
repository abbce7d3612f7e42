"""Who answers for an event: an address, whose owner has proved it by a log-in or by a link that was emailed there."""

from collections.abc import Callable
from typing import NamedTuple

from django.conf import settings
from django.core import signing
from django.db.models import Q
from django.urls import reverse

from members.models import Member, User
from news.models import Post

SALT = "news.events"


class Registrant(NamedTuple):
    """`email` is in lower case. `name` is what a guest has typed before asking for the link."""

    email: str
    name: str = ""

    def account(self) -> User | None:
        return User.objects.filter(email__iexact=self.email, is_active=True).first()

    def member(self) -> Member | None:
        """The active member that the address is a representative's of, else the one whose own or contact address it is."""
        if not self.email:
            return None
        members, account = Member.objects.public(), self.account()
        represented = members.filter(representatives__user=account).first() if account else None
        return represented or members.filter(Q(contact_email__iexact=self.email) | Q(email__iexact=self.email)).first()

    def known_name(self) -> str:
        """What the form begins with, so that one press will do."""
        if (account := self.account()) and account.get_full_name():
            return account.get_full_name()
        member = Member.objects.public().filter(contact_email__iexact=self.email).first()
        return member.contact_name if member else ""

    def may_come(self, post: Post) -> bool:
        return post.admits_guests or self.member() is not None

    def token(self, post: Post) -> str:
        """It does not expire: it opens nothing but this address's registrations for this event."""
        return signing.Signer(salt=SALT).sign_object([post.pk, *self])

    def link(self, post: Post) -> Callable[[], str]:
        """The address of the person's own page, made in the language in which the email is written."""
        return lambda: settings.SITE_URL + reverse("events:link", args=[self.token(post)])


def read_token(token: str) -> tuple[int, Registrant]:
    """The key of the post, and whose link it is. Raises BadSignature."""
    key, *person = signing.Signer(salt=SALT).unsign_object(token)
    return key, Registrant(*person)
