"""Which new passwords are refused: those that are guessed first."""

import re
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.contrib.auth.password_validation import CommonPasswordValidator
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import bare
from cluster_portal.identity.current import identity
from members.models import Member

LETTERS_OF_ITS_OWN = 4  # beside the cluster's words


class GuessableValidator(CommonPasswordValidator):
    """Refuses Django's common passwords, and names that stand on every page here; digits around them, capitals or
    diacritics make no difference.
    """

    def validate(self, password: str, user: Any = None) -> None:
        typed = bare(password)
        if not self.passwords.isdisjoint({typed, re.sub(r"^[\W\d_]+|[\W\d_]+$", "", typed)}):
            raise ValidationError(
                _(
                    "This is one of the most common passwords, or one with digits or signs added. Choose several words"
                    " that have nothing to do with each other."
                ),
                "password_too_common",
            )
        letters = re.sub(r"[\W\d_]", "", typed)
        left = re.sub("|".join(sorted(cluster_words(), key=len, reverse=True)), "", letters)
        if left != letters and len(left) < LETTERS_OF_ITS_OWN:
            raise ValidationError(
                _(
                    "This password is made of the names of the cluster, its founders or this portal, which are tried "
                    "first. Choose words that have nothing to do with them."
                ),
                "password_of_the_cluster",
            )

    def get_help_text(self) -> str:
        return _("Several words that have nothing to do with each other, nor with the cluster, are a good password.")


def cluster_words() -> set[str]:
    """The words of the cluster's and its founders' names, and of the portal's address."""
    cluster = identity()
    names = [getattr(cluster, field.name) for field in cluster._meta.fields if "name" in field.name]
    names += Member.objects.filter(is_founder=True).values_list("name", flat=True)
    return set(re.findall("[a-z]{3,}", bare(" ".join([*names, urlsplit(settings.SITE_URL).hostname or ""]))))
