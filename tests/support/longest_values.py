"""Values of exactly the length that a field allows, made of inflected Lithuanian."""

from random import Random

from cluster_portal.identity.models import Identity
from members.models.organisation import TAG_LENGTH
from members.organisation.forms import TAGS_MAX
from tests.support.members.phrases import SHORT_NOUNS

NOUNS = [*SHORT_NOUNS, "gamyba", "įrangai", "staklėmis", "ąžuolo", "plokštėse", "džiovyklą", "šildytuvus", "sūriams"]


def limit(model, name: str) -> int:
    return model._meta.get_field(name).max_length


def text(random: Random, length: int) -> str:
    """Return nouns in lists with „ir“. The text ends in a letter, so that no form trims it."""
    words = ""
    while len(words) < length:
        words += random.choice(NOUNS) + random.choice([" ir ", " ir ", " "])
    return words[: length - 1].capitalize() + "ų"


def texts(random: Random, model, *names: str) -> dict[str, str]:
    return {name: text(random, limit(model, name)) for name in names}


def phrases(random: Random) -> list[str]:
    """Return as many offers or needs as a member may have."""
    return [text(random, TAG_LENGTH) for _ in range(TAGS_MAX)]


def email(name: str, length: int = 254) -> str:
    """Return an address whose length is mostly in its domain, because mail servers limit the part before it."""
    return f"{name}@{'pastas.' * length}"[: length - len("s.example.org")] + "s.example.org"


def website(length: int) -> str:
    return "https://ąžuolas.example.org/".ljust(length, "a")


def name_the_cluster(random: Random) -> None:
    """Give the cluster the longest names and the longest sender's address."""
    names = ("name_lt", "name_genitive_lt", "name_en", "short_name_lt", "short_name_en", "sender_name")
    Identity.objects.update(
        **texts(random, Identity, *names, "official_name_lt", "official_name_en"), sender_address=email("klasteris")
    )
