"""The format of an email's `topic`, `series` and `occasion`, and of what a mailing is `about`."""

from typing import Self

from django.db.models import CharField, F, Value
from django.db.models.functions import Cast, Concat


class Label(str):
    """A name and any further parts, joined by colons, such as "account", "member:12" or "proposal:post:7".

    Any stored string can be read as a label. Never change how one is built: keys begin with labels, so an email that
    was already sent would go again.
    """

    @classmethod
    def of(cls, name: str, *parts: str | int) -> Self:
        return cls(":".join([name, *map(str, parts)]))

    @classmethod
    def prefix(cls, name: str, *parts: str | int) -> str:
        """Return what the longer labels start with. It ends with a colon, so that "post:1" does not find "post:12"."""
        return cls.of(name, *parts, "")

    @classmethod
    def in_sql(cls, name: str, pk: F) -> Concat:
        """Return an expression that builds the label of each row in the database."""
        return Concat(Value(cls.prefix(name)), Cast(pk, CharField()))

    @property
    def name(self) -> str:
        return self.partition(":")[0]

    @property
    def pk(self) -> int:
        """The primary key at the label's end, or 0, which no record has."""
        last_part = self.rpartition(":")[2]
        if not last_part.isdecimal():
            return 0
        return int(last_part)
