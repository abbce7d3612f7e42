"""The post that announces an admission: facts only, in both languages, with the Lithuanian gender right."""

import re
from datetime import date

from django.template.loader import render_to_string
from django.utils import formats, timezone, translation

from cluster_portal.base.database import lock_table
from cluster_portal.country.lt.names import membership_noun, one_line, quoted_name
from cluster_portal.identity.current import identity
from members.directory.tags import shown_tags
from members.models import Kind, Member
from news.models import Post

# What CommonMark reads as a sign anywhere, and at the start of a line; no more, for the coordinator edits the text with
# its backslashes.
SIGN = re.compile(r"([\\`*_\[\]<@]|:(?=//)|(?<=www)\.|&(?=#?\w+;))")
FIRST_SIGN = re.compile(r"^(\d+(?=[.)])|(?=[#>+~=-]))")


def announce(member: Member) -> Post:
    """Publishes the post on `member`'s admission and returns it; the caller's transaction holds it too."""
    lock_table(Post)
    post = announcement(member)
    joined = member.joined_on or timezone.localdate()
    post.body_lt, post.body_en = (body(member, joined, language) for language in ("lt", "en"))
    post.save()
    return post


def announcement(member: Member) -> Post:
    """The post without its text, neither published nor saved yet; nor need `member` be."""
    title_lt, title_en = titles(member)
    return Post(
        slug=Post.free_slug(f"{member.slug}-tapo-{in_lithuanian(member)[1]}"),
        title_lt=title_lt,
        title_en=title_en,
        summary_lt=member.summary_lt,
        summary_en=member.summary_en,
        status=Post.Status.PUBLISHED,
        member=member,
    )


def titles(member: Member) -> tuple[str, str]:
    """The Lithuanian and the English title of the announcement."""
    cluster, (name, noun) = identity(), in_lithuanian(member)
    return f"{name} tapo {cluster.name_genitive_lt} {noun}", f"{one_line(member.name)} joins the {cluster.name_en}"


def in_lithuanian(member: Member) -> tuple[str, str]:
    """The member as a Lithuanian sentence writes it, and what it became in the cluster, in its gender."""
    named = member.name, member.legal_name, member.kind == Kind.COMPANY
    return quoted_name(*named), membership_noun(*named)


def escape_markdown(text: str) -> str:
    """`text` on one line, to be shown letter for letter where Markdown is rendered."""
    return FIRST_SIGN.sub(r"\1\\", SIGN.sub(r"\\\1", one_line(text)))


def listed(tags: list[str]) -> str:
    """What a member offers or seeks, as the current language calls it; marked where it has no name in that."""
    names = ((escape_markdown(tag.name), tag.language) for tag in shown_tags(tags))
    return ", ".join(f'<span lang="{language}">{name}</span>' if language else name for name, language in names)


def body(member: Member, joined: date, language: str) -> str:
    """The announcement's text as Markdown in `language` ("lt" or "en")."""
    name, noun = in_lithuanian(member)
    with translation.override(language):
        context = {
            "name": escape_markdown(name if language == "lt" else member.name),
            "noun": noun,
            "cluster": escape_markdown(identity().genitive),
            "legal_name": escape_markdown(member.legal_name) if member.legal_name != member.name else "",
            "date": formats.date_format(joined, "DATE_FORMAT"),
            "municipality": escape_markdown(member.municipality.name) if member.municipality else "",
            "summary": escape_markdown(member.summary_lt if language == "lt" else member.summary_en),
            "summary_lt": escape_markdown(member.summary_lt),
            "areas": ", ".join(escape_markdown(area.name[:1].lower() + area.name[1:]) for area in member.areas.all()),
            "offers": listed(member.offers),
            "seeks": listed(member.seeks),
            "is_example": member.is_example,
            "url": member.get_absolute_url(),
        }
        text = render_to_string(f"news/announcement_{language}.md", context)
    return re.sub(r"\n{3,}", "\n\n", text).strip()
