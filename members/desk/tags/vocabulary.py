"""The desk's steps that load and remove the default vocabulary."""

from django.urls import reverse
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from cluster_portal.desk.steps import Step
from cluster_portal.identity.models import Identity
from members.models import User
from members.vocabulary.loading import load_vocabulary, remove_vocabulary, vocabulary_in_use


class VocabularyStep(Step[Identity]):
    @classmethod
    def obstacle(cls, record: Identity) -> str:
        """Protect the cluster's own vocabulary, because the desk could not load its file again."""
        if vocabulary_in_use() == "own":
            return gettext("The cluster has its own vocabulary. Only the server administrator can replace it.")
        return ""

    def back_url(self) -> str:
        return reverse("admin:members_tag_changelist")


class LoadVocabulary(VocabularyStep):
    title = _("Use the vocabulary of manufacturing")
    log_message = gettext_noop("The vocabulary of manufacturing was loaded.")
    will_do = [
        _("The portal learns the terms of work with metal, plastics, wood and electronics."),
        _("An English search then finds Lithuanian offers. If the terms fit most offers, members are grouped."),
        _("No member’s wording changes. You can remove the vocabulary again."),
    ]

    def take(self, by: User) -> str:
        load_vocabulary()
        return gettext(self.log_message)


class RemoveVocabulary(VocabularyStep):
    title = _("Stop using the vocabulary")
    log_message = gettext_noop("The vocabulary of manufacturing was removed.")
    will_do = [
        _("Unused terms are removed, offers leave its groups, and the search no longer knows broader terms."),
        _("The members’ offers and needs stay with their English names, and so do the terms that you edited."),
    ]

    def take(self, by: User) -> str:
        remove_vocabulary()
        return gettext(self.log_message)
