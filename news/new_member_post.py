"""Writes the post that announces a new member: facts only, in both languages, with correct Lithuanian gender."""

import re
from datetime import date

from django.template.loader import render_to_string
from django.utils import formats, timezone, translation

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms.changes import get_forward_field
from cluster_portal.base.text.shortening import shorten
from cluster_portal.base.text.typed_lists import listed
from cluster_portal.country.lt.names import collapse_whitespace, gendered_word_for_member, quoted_name
from cluster_portal.identity.current import identity
from members.directory.tags import translate_tags, without_redundant_tags
from members.models import Kind, Member
from news.models import Post

# These match what CommonMark treats as markup anywhere, and at the start of a line. Nothing more is escaped, because
# the coordinator sees the backslashes when editing the text.
SIGN = re.compile(r"([\\`*_\[\]<@]|~(?=~)|(?<=~)~|:(?=//)|(?<=www)\.|&(?=#?\w+;))")
FIRST_SIGN = re.compile(r"^(\d+(?=[.)])|(?=[#>+~=-]))")


def publish_new_member_post(member: Member) -> Post:
    """Publish the post that announces the member's admission, and return it. The caller provides the transaction."""
    lock_table(Post)
    post = build_new_member_post(member)
    joined = member.joined_on or timezone.localdate()
    post.body_lt = _new_member_post_body(member, joined, "lt")
    post.body_en = _new_member_post_body(member, joined, "en")
    post.save()
    return post


def build_new_member_post(member: Member) -> Post:
    """Build the unsaved post that announces the member, without its body. The member may be unsaved too."""
    title_lt, title_en = new_member_post_titles(member)
    _name, noun = lithuanian_name_and_noun(member)
    return Post(
        slug=Post.free_slug(f"{member.slug}-tapo-{noun}"),
        title_lt=title_lt,
        title_en=title_en,
        summary_lt=member.summary_lt,
        summary_en=member.summary_en,
        status=Post.Status.PUBLISHED,
        member=member,
    )


def new_member_post_titles(member: Member) -> tuple[str, str]:
    """Return the Lithuanian and the English title of the post that announces the member."""
    cluster = identity()
    name, noun = lithuanian_name_and_noun(member)
    title_lt = f"{name} tapo {cluster.name_genitive_lt} {noun}"
    title_en = f"{collapse_whitespace(member.name)} joins the {cluster.name_en}"
    # The two names together can be longer than a title. The post's text has both of them whole.
    length = get_forward_field(Post, "title_lt").max_length or 0
    return shorten(title_lt, length), shorten(title_en, length)


def lithuanian_name_and_noun(member: Member) -> tuple[str, str]:
    """Return the member's name as written in a Lithuanian sentence, and the word "member" in the matching gender."""
    is_company = member.kind == Kind.COMPANY
    name = quoted_name(member.name, member.legal_name, is_company)
    noun = gendered_word_for_member(member.name, member.legal_name, is_company)
    return name, noun


def escape_markdown(text: str) -> str:
    """Return `text` on one line, escaped so that Markdown renders it literally."""
    return FIRST_SIGN.sub(r"\1\\", SIGN.sub(r"\\\1", collapse_whitespace(text)))


def tags_as_markdown(tags: list[str]) -> str:
    """Return a member's `tags` (what it offers or seeks) in the active language, as one line of Markdown.

    A name that exists only in the other language is wrapped in a span with a `lang` attribute.
    """
    names = []
    for tag in without_redundant_tags(translate_tags(tags)):
        name = escape_markdown(tag.name)
        if tag.language:
            # This is Markdown source and the name is escaped for that, so `format_html` would escape it twice.
            name = f'<span lang="{tag.language}">{name}</span>'
        if tag.note:
            name += f" ({escape_markdown(tag.note)})"
        names.append(name)
    return listed(names)


def _new_member_post_body(member: Member, joined: date, language: str) -> str:
    """Return the body of the post that announces the member, as Markdown in `language` ("lt" or "en")."""
    name, noun = lithuanian_name_and_noun(member)
    summary = member.summary_lt
    if language != "lt":
        name = member.name
        summary = member.summary_en
    legal_name = ""
    if member.legal_name != member.name:
        legal_name = member.legal_name
    with translation.override(language):
        context = {
            "name": escape_markdown(name),
            "noun": noun,
            "cluster": escape_markdown(identity().genitive),
            "legal_name": escape_markdown(legal_name),
            "date": formats.date_format(joined, "DATE_FORMAT"),
            "municipality": escape_markdown(member.municipality.name) if member.municipality else "",
            "summary": escape_markdown(summary),
            "summary_lt": escape_markdown(member.summary_lt),
            "areas": ", ".join(escape_markdown(area.name[:1].lower() + area.name[1:]) for area in member.areas.all()),
            "offers": tags_as_markdown(member.offers),
            "seeks": tags_as_markdown(member.seeks),
            "is_example": member.is_example,
            "url": member.get_absolute_url(),
        }
        text = render_to_string(f"news/announcement_{language}.md", context)
    return re.sub(r"\n{3,}", "\n\n", text).strip()
