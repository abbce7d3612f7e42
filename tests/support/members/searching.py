"""Looking up tags and members."""

from members.models import Member, Tag


def tag_named(name: str) -> Tag:
    return Tag.objects.get(name_lt=name)


def names_found(query: str) -> list[str]:
    return [member.name for member in Member.objects.search(query)]
