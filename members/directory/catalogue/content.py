"""What the catalogue says, as data for `templates/reports/catalogue.typ`. The public pages show all of it too."""

from collections import defaultdict

from django.conf import settings
from django.urls import reverse
from django.utils import formats, timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext, npgettext

from cluster_portal.base.locality import is_local_trial
from cluster_portal.base.templatetags.lucide import lucide
from cluster_portal.base.text.bilingual import current_language, text_language
from cluster_portal.base.text.plain import html_to_text_lines
from cluster_portal.base.text.shortening import shorten
from cluster_portal.base.text.typed_lists import listed
from cluster_portal.country.lt.sorting import sort_key
from cluster_portal.identity.current import identity
from cluster_portal.reports.documents import qr_code_svg
from cluster_portal.reports.illustrated import render_illustrated_pdf
from cluster_portal.reports.typesetting import Frame
from members.directory.cards import Card, ChosenTags, build_member_cards
from members.directory.filters import labelled_values
from members.directory.member_page import shorten_url_for_display
from members.directory.query import TITLES, DirectoryQuery
from members.directory.tags import ShownTag, capitalised, translate_tags, without_redundant_tags
from members.models import Member

TITLE = gettext_lazy("Catalogue of members")
COVER_FROM = 10  # A search that finds fewer members gets a letterhead instead of the cover and the index.
GROUPS_NEEDED = 3  # With fewer groups, the index lists the offers instead.
SHARE_IN_GROUPS = 0.8  # It also does if the groups have a smaller share of the offers.
FIGURE_FROM = 3  # The cover does not boast of a smaller number.
PHOTOGRAPHS_UP_TO = 60  # A longer catalogue has no photographs, so that it fits into an email.
COVER_TEXT_LENGTH = 240
# These sizes give about 250 dots per inch, and the cover's is the width of a stored photograph.
LOGO = Frame(260, 140, is_photograph=False)
PHOTOGRAPH = Frame(500, 300, is_photograph=True)
COVER = Frame(1440, 590, is_photograph=True)
ICONS = ("globe", "mail", "phone", "user", "badge-check")


def render_catalogue(wanted: DirectoryQuery) -> bytes:
    """Render the members that `wanted` finds as a PDF in the current language."""
    cluster = identity()
    found = wanted.members.select_related("municipality__county").prefetch_related("photos")
    members = list(found.defer("search_vector"))
    offers = [_shown_offers(member, wanted) for member in members]
    cards = build_member_cards(members, wanted.words, ChosenTags(seeks=wanted.chosen_tags("seeks")))
    offer_index = _index_of_offers(offers)
    selection = _describe_selection(wanted, members)
    has_cover = not selection or len(members) >= COVER_FROM
    url = _public_url(reverse("members:list"))
    about = "headline" if cluster.headline else "introduction"
    phone = cluster.contact_phone and cluster.contact_phone.as_international
    words: dict[str, object] = {
        "title": str(TITLE),
        "selection": selection,
        "sentence": shorten(" ".join(getattr(cluster, about).split()), COVER_TEXT_LENGTH),
        "sentence_language": text_language(cluster, about),
        "date": formats.date_format(timezone.localdate()),
        "figures": _key_figures(members, len(offer_index)),
        "contacts": [line for line in (cluster.contact_person, cluster.contact_email, phone) if line],
        "shown_url": shorten_url_for_display(url),
        "members": list(map(_member_words, cards, offers, strict=True)),
        "groups": _index_of_groups(members, wanted),
        "offers": offer_index,
        "labels": {
            "index": _("Who does what"),
            "members": _("Members"),
            "offers": _("Offers"),
            "needs": _("Looking for"),
            "page": _("Page"),
            "members_and_pages": _("Members and pages"),
            "contacts": _("Contacts"),
            "live": _("The current list"),
        },
    }
    targets = [_pictures_and_links(member, with_photograph=len(members) <= PHOTOGRAPHS_UP_TO) for member in members]
    pictures = {target["logo"]: LOGO for target in targets} | {target["photograph"]: PHOTOGRAPH for target in targets}
    cover_picture = str(cluster.picture) if has_cover else ""
    pictures[cover_picture] = COVER
    return render_illustrated_pdf(
        "catalogue.typ",
        words,
        pictures={name: frame for name, frame in pictures.items() if name},
        has_cover=has_cover,
        cover_picture=cover_picture,
        targets=targets,
        url=url,
        qr=qr_code_svg(url),
        icons={icon: lucide(icon, xmlns="http://www.w3.org/2000/svg") for icon in ICONS},
    )


def _public_url(path: str) -> str:
    """Return the URL of a page, or "" in a trial that no reader could reach."""
    return "" if is_local_trial() else settings.SITE_URL + path


def _describe_selection(wanted: DirectoryQuery, members: list[Member]) -> str:
    """Name the search and the filters, or return "" for the whole directory.

    Anybody can write a link. So only the words that found the members are quoted, without whatever else was typed,
    and a tag counts only if one of the members has it.
    """
    parts = []
    if wanted.words:
        parts.append(_("Search: “%(words)s”") % {"words": " ".join(wanted.words)})
    for name in wanted.LISTS:
        values = getattr(wanted, name)
        if name in ("offers", "seeks"):
            values = sorted(wanted.chosen_tags(name) & {tag for member in members for tag in getattr(member, name)})
        if labels := [choice.name for choice in labelled_values(wanted, name, values)]:
            parts.append(f"{TITLES[name]}: {listed(dict.fromkeys(labels))}")
    return shorten(" · ".join(parts), COVER_TEXT_LENGTH)


def _shown_offers(member: Member, wanted: DirectoryQuery) -> list[ShownTag]:
    tags = without_redundant_tags(translate_tags(member.offers, wanted.english_tag_names))
    # Without its value, two wordings with one English name are equal, and share a line of the index.
    return [ShownTag("", capitalised(tag.name), tag.language or current_language(), tag.note) for tag in tags]


def _member_words(card: Card, offers: list[ShownTag]) -> dict[str, object]:
    member = card.member
    facts = []
    # A foreign member has no municipality.
    if place := member.municipality or member.address:
        facts.append(str(place))
    if member.employees:
        employees = ngettext("%(count)s employee", "%(count)s employees", member.employees)
        facts.append(employees % {"count": member.employees})
    if member.is_unmarked_example:
        facts.append(_("Example"))
    return {
        "name": member.name,
        "initials": member.initials,
        "facts": facts,
        "summary": member.summary or member.beginning,
        "language": text_language(member, "summary" if member.summary else "description"),
        # A member that was found because it needs the thing must not pass for its supplier.
        "needs": html_to_text_lines(card.seeks),
        "offers": [offer._asdict() for offer in offers],
        "certificates": member.certifications,
        "contacts": {
            "globe": shorten_url_for_display(member.website),
            "mail": member.email,
            "phone": member.phone.as_international if member.phone else "",
            "user": member.public_contact,
        },
    }


def _pictures_and_links(member: Member, *, with_photograph: bool) -> dict[str, str]:
    """Return the member's file names and URLs. They are kept apart from its texts, in which long words get breaks."""
    photograph = ""
    if with_photograph and (photos := member.photos.all()):
        photograph = str(photos[0].small or photos[0].file)
    return {
        "logo": str(member.logo),
        "photograph": photograph,
        "page": _public_url(member.get_absolute_url()),
        "globe": member.website,
        "mail": f"mailto:{member.email}",
    }


def _index_of_groups(members: list[Member], wanted: DirectoryQuery) -> list[dict[str, object]]:
    """Return the groups with their members' positions, or nothing if the list of offers describes them better."""
    index: list[dict[str, object]] = []
    grouped: set[str] = set()
    for group in wanted.groups.values():
        in_group = set(group.offers)
        grouped |= in_group
        if positions := [position for position, member in enumerate(members) if in_group.intersection(member.offers)]:
            index.append({"name": group.name, "members": positions})
    offers = [name for member in members for name in member.offers]
    is_other_trade = sum(name in grouped for name in offers) < SHARE_IN_GROUPS * len(offers)
    if wanted.group or is_other_trade or len(index) < GROUPS_NEEDED:
        return []
    # Otherwise a member whose offers are in no group would seem to do nothing.
    if others := [position for position, member in enumerate(members) if not grouped.issuperset(member.offers)]:
        index.append({"name": _("Other"), "members": others})
    return index


def _index_of_offers(offered: list[list[ShownTag]]) -> list[dict[str, object]]:
    """Return all offers in alphabetical order, each with its members' positions."""
    positions = defaultdict(list)
    for position, offers in enumerate(offered):
        for offer in offers:
            positions[offer].append(position)
    in_order = sorted(positions, key=lambda offer: sort_key(offer.name))
    return [{**offer._asdict(), "members": positions[offer]} for offer in in_order]


def _key_figures(members: list[Member], offers: int) -> list[tuple[int, str]]:
    places = len({member.municipality_id for member in members} - {None})
    certified = sum(bool(member.certifications) for member in members)
    others = [
        (offers, npgettext("key figure", "product or service", "products and services", offers)),
        (certified, npgettext("key figure", "member with certificates", "members with certificates", certified)),
        (places, npgettext("key figure", "municipality", "municipalities", places)),
    ]
    figures = [(len(members), npgettext("key figure", "member", "members", len(members)))]
    return figures + [(number, label) for number, label in others if number >= FIGURE_FROM]
