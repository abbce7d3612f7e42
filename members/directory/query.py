"""What a visitor or a program asks of the directory; the page and the API read the same parameters."""

from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlencode

from django.db.models import F, Q
from django.http import QueryDict
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.text.bilingual import field_order
from cluster_portal.base.text.cleaning import clean_line
from cluster_portal.country.lt.places import Places
from cluster_portal.country.lt.search import query_words, root, searched
from members.models import Area, County, Kind, Member, Municipality, Tag
from members.models.member import MemberQuerySet
from members.models.organisation import TAG_LENGTH

PAGE_SIZE = 24
VALUES_MAX = 20
# What the page calls the parameters.
TITLES = {
    "area": gettext_lazy("Area of activity"),
    "offers": gettext_lazy("Offers"),
    "seeks": gettext_lazy("Looking for"),
    "kind": gettext_lazy("Type of organisation"),
    "role": gettext_lazy("Role in the cluster"),
    "county": gettext_lazy("Place"),
    "municipality": gettext_lazy("Municipality"),
    "sort": gettext_lazy("Sort by"),
    "view": gettext_lazy("Views"),
}
# What the page calls the values of the parameters that have a fixed choice.
CHOICES: dict[str, dict[str, Any]] = {
    "kind": dict(Kind.choices),
    "role": {"founder": gettext_lazy("Founder"), "member": gettext_lazy("Admitted member")},
    "sort": {
        "": gettext_lazy("Best match"),
        "name": gettext_lazy("By name"),
        "joined": gettext_lazy("Newest first"),
    },
    "view": {"": gettext_lazy("List"), "map": gettext_lazy("Map"), "matches": gettext_lazy("Offers and needs")},
}
IN_DATABASE: dict[str, tuple[Any, str]] = {
    "area": (Area, "slug"),
    "county": (County, "code"),
    "municipality": (Municipality, "code"),
}


@dataclass
class DirectoryQuery:
    """A state of the directory, and its `members`. Values that the directory does not know are left out and told in
    `errors`.
    """

    q: str = ""
    area: list[str] = field(default_factory=list)
    kind: list[str] = field(default_factory=list)
    county: list[str] = field(default_factory=list)
    municipality: list[str] = field(default_factory=list)
    offers: list[str] = field(default_factory=list)
    seeks: list[str] = field(default_factory=list)
    role: list[str] = field(default_factory=list)
    sort: str = ""
    view: str = ""

    LISTS = ("area", "kind", "role", "county", "municipality", "offers", "seeks")

    @classmethod
    def read(cls, params: QueryDict) -> "DirectoryQuery":
        """The state that an address asks for."""
        lists = {name: params.getlist(name) for name in cls.LISTS}
        return cls(q=params.get("q", ""), sort=params.get("sort", ""), view=params.get("view", ""), **lists)

    def __post_init__(self) -> None:
        self.errors: list[str] = []
        self.choices = dict(CHOICES)  # and those that the database has, once somebody asks for them
        self.clean_parameters()
        self.conditions = self.filter_conditions()

        self.q, too_long = searched(self.q)
        self.errors[:0] = [too_long] if too_long else []
        self.typed_words = query_words(self.q)
        # What is searched for: the words typed, or their corrections where nobody has those.
        self.words = Member.objects.corrected(self.typed_words) if self.typed_words else []
        self.found = Member.objects.public().search_words(self.words) if self.q else Member.objects.public()

        self.members = self.found.filter(*self.conditions.values())  # those that words have found: the best first
        if self.sort == "joined":
            self.members = self.members.order_by(F("joined_on").desc(nulls_last=True), "sort_key", "pk")
        elif self.sort or not self.q:
            self.members = self.members.order_by("sort_key", "pk")

    def clean_parameters(self) -> None:
        """Put the directory's own values in the place of what was typed."""
        typed = {name: [clean_line(value)[:TAG_LENGTH] for value in getattr(self, name)] for name in self.LISTS}
        typed = {name: list(dict.fromkeys(filter(None, values)))[:VALUES_MAX] for name, values in typed.items()}
        tags = Tag.meant_by([*typed["offers"], *typed["seeks"]])
        places = Places(Municipality.objects.all()) if typed["municipality"] else None
        for name, values in typed.items():
            if name in ("offers", "seeks"):  # a word that is no tag's name finds nobody
                known = {value: tags[value].name_lt if value in tags else value for value in values}
            elif name == "municipality":
                known = {value: place.code for value in values if places and (place := places.find(value))}
            else:
                known = {value: value for value in values if value in self.labels(name)}
            setattr(self, name, list(dict.fromkeys(known.values())))
            self.refuse(name, [value for value in values if value not in known])
        for name in ("sort", "view"):
            if (value := getattr(self, name)) not in CHOICES[name]:
                setattr(self, name, "")
                self.refuse(name, [value[:TAG_LENGTH]])

    def refuse(self, name: str, values: list[str]) -> None:
        refusal = _("There is no such value: “%(value)s” (%(name)s).")
        self.errors += [refusal % {"name": TITLES[name], "value": value} for value in values]

    def labels(self, name: str) -> dict[str, Any]:
        """What the page calls the values of a parameter, but for tags."""
        if name not in self.choices:
            model, key = IN_DATABASE[name]
            rows = model.objects.order_by().values_list(key, *field_order("name"))
            self.choices[name] = {value: label or other for value, label, other in rows}
        return self.choices[name]

    def filter_conditions(self) -> dict[str, Q]:
        """The filters that are set, by facet: `place` is county and municipality together."""
        areas = Member.areas.through.objects.filter(area__slug__in=self.area).values("member")
        places = Q(municipality__in=self.municipality) | Q(municipality__county__in=self.county)
        conditions = {
            "area": Q(pk__in=areas) if self.area else None,
            "kind": Q(kind__in=self.kind) if self.kind else None,
            "role": Q(is_founder="founder" in self.role) if len(self.role) == 1 else None,
            "place": places if self.municipality or self.county else None,
            "offers": Q(offers__overlap=self.offers) if self.offers else None,
            "seeks": Q(seeks__overlap=self.seeks) if self.seeks else None,
        }
        return {facet: condition for facet, condition in conditions.items() if condition is not None}

    def nearest(self) -> tuple[list[str], MemberQuerySet]:
        """Where nobody has all the words: their roots, and the public members that have some of these, the most of them
        first.
        """
        roots = [root(word) for word in self.typed_words]
        return roots, Member.objects.public().nearest(roots).filter(*self.conditions.values())

    def query_string(self, without: tuple[str, str] | None = None, **changes: Any) -> str:
        """The address's "?…" of this state, `without` one value of a list, or with other parameters changed."""
        values = {name: getattr(self, name) for name in ("q", *self.LISTS, "sort", "view")} | changes
        if without:
            name, left_out = without
            values[name] = [value for value in values[name] if value != left_out]
        query = urlencode({name: value for name, value in values.items() if value}, doseq=True)
        return f"?{query}" if query else ""
