"""A validator that rejects the passwords that attackers try first."""

import re
from urllib.parse import urlsplit

from django.conf import settings
from django.contrib.auth.password_validation import CommonPasswordValidator
from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from cluster_portal.base.text.cleaning import fold_case_and_accents
from cluster_portal.identity.current import identity
from members.models import Member, User

# A password that contains words from `_words_in_cluster_names` needs at least this many other letters.
OTHER_LETTERS_MIN = 4
# Django's list has hardly any Lithuanian. A password of up to three of these words is common too.
LITHUANIAN_PASSWORD = re.compile(
    "(slaptazodis?|slaptas|paslaptis|kodas|raktas|prisijungimas|prisijungti|vartotojas|administratorius|admin|testas"
    "|naujas|mano|as|tu|tave|myliu|meile|labas|rytas|diena|vakaras|sveiki|aciu|nezinau|nesakysiu|niekas|nieko|lietuva"
    "|lietuvis|lietuvaite|vilnius|kaunas|klaipeda|siauliai|panevezys|zalgiris|krepsinis|futbolas|kompiuteris|internetas"
    "|darbas|imone|namai|seima|mama|mamyte|tetis|saule|saulyte|katinas|kaciukas|katyte|suniukas|zuikis|pavasaris|vasara"
    "|ruduo|ziema|vienas|du|trys){1,3}"
)


class GuessableValidator(CommonPasswordValidator):
    """Rejects common passwords, and passwords made of the names of the cluster, its founders or the site.

    Case, diacritics and surrounding digits or punctuation make no difference.
    """

    def validate(self, password: str, user: User | None = None) -> None:
        """Raise ValidationError if the password is a common one, or is made of names related to the cluster.

        Those are the names of the cluster, its founders and the site. Case, diacritics and surrounding digits or
        punctuation make no difference.
        """
        normalised = fold_case_and_accents(password)
        trimmed = re.sub(r"^[\W\d_]+|[\W\d_]+$", "", normalised)
        letters = re.sub(r"[\W\d_]", "", normalised)
        if normalised in self.passwords or trimmed in self.passwords or LITHUANIAN_PASSWORD.fullmatch(letters):
            raise ValidationError(
                _(
                    "This is one of the most common passwords, or one with digits or signs added. Choose several words"
                    " that have nothing to do with each other."
                ),
                code="password_too_common",
            )
        longest_first = sorted(_words_in_cluster_names(), key=len, reverse=True)
        other_letters = re.sub("|".join(longest_first), "", letters)
        if other_letters != letters and len(other_letters) < OTHER_LETTERS_MIN:
            raise ValidationError(
                _(
                    "This password is made of the names of the cluster, its founders or this portal, which are tried "
                    "first. Choose words that have nothing to do with them."
                ),
                code="password_of_the_cluster",
            )

    def get_help_text(self) -> str:
        return _("Several words that have nothing to do with each other, nor with the cluster, are a good password.")


def _words_in_cluster_names() -> set[str]:
    """Return the normalised words in the names of the cluster and its founders, and in the site's host name."""
    cluster = identity()
    names = [getattr(cluster, field.name) for field in cluster._meta.fields if "name" in field.name]
    names += Member.objects.filter(is_founder=True).values_list("name", flat=True)
    names.append(urlsplit(settings.SITE_URL).hostname or "")
    return set(re.findall("[a-z]{3,}", fold_case_and_accents(" ".join(names))))
