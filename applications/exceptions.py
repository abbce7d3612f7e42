"""Exceptions that the workflow raises to refuse an action. Each has a translated message for the user."""

from django.utils.translation import gettext as _

from cluster_portal.desk.steps import StepRefused


class Refused(StepRefused):
    """The workflow refused the action and changed nothing."""

    def __init__(self, message: str) -> None:
        super().__init__(message)
        self.message = message


class WrongStatus(Refused):
    """The action is not allowed in the application's current status, usually because the page was stale."""

    def __init__(self, status_label: str) -> None:
        super().__init__(
            _("The status of the application has changed: it is now “%(status)s”. Nothing was changed.")
            % {"status": status_label}
        )


class Incomplete(Refused):
    """The application lacks required data. `missing` maps field names to error messages."""

    def __init__(self, missing: dict[str, str]) -> None:
        """Report an incomplete application. `missing` maps the names of empty required fields to error messages."""
        super().__init__(" ".join([_("The applicant must first complete the application."), *missing.values()]))
        self.missing = missing


class AlreadyKnown(Refused):
    """The organisation is already a member or already has an open application."""


class NotEntitled(Refused):
    """The user is not allowed to perform the action."""


class VotingClosed(Refused):
    """The vote arrived after the ballot closed."""

    def __init__(self, message: str = "") -> None:
        super().__init__(message or _("Voting on this application is closed. Your vote was not recorded."))


class LinkSpent(Refused):
    """The emailed vote link has already been used or belongs to another person."""

    def __init__(self) -> None:
        super().__init__(_("This link has been used already. Log in to see or change your organisation’s vote."))
