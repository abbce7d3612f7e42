"""The step that records votes cast at a meeting or on paper."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.contrib import messages
from django.db.models import Model
from django.utils import formats, timezone
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.steps.ballot import describe_other_way
from applications.desk.steps.base import ApplicationStep
from applications.models import Application, Ballot, Vote
from applications.models.ballot import TIME_TO_OBJECT_TO_RECORDED, Stand
from applications.workflow import voting
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.locality import is_trial_without_email
from cluster_portal.base.uploads.attachments import CheckedFileField, format_size_limit
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.mail.models import BadAddress
from members.models import Member, User


class StepFromPaper[RecordT: Model](Step[RecordT]):
    """A step that asks for the date, the reference and the scan of the document from which votes are recorded."""

    prompts = {
        "decided_on": _("Enter the date of the document or meeting."),
        "reference": _("Enter where the document or the minutes of the meeting can be found."),
    }

    decided_on = DatePickerField(label=_("Date of the document or meeting"), validators=[day_until_now])
    reference = forms.CharField(
        label=_("Document reference"), help_text=_("For example, “Minutes of the meeting no. 7”."), max_length=200
    )
    scan = CheckedFileField(label=_("Scanned document (optional)"), required=False)


class RecordVotes(StepFromPaper[Application], ApplicationStep):
    """Record the votes from a meeting or a paper document, in one table with a row for each founder.

    A vote or recusal that a founder submitted itself cannot be overwritten.
    """

    verb = voting.record_votes
    title = _("Record votes cast at a meeting or on paper")
    button = _("Record the votes")
    done = _("The votes are recorded; the founders are being notified.")
    template = "admin/applications/application/record_votes.html"
    watches_votes = True

    # A date before the ballot's opening that the user was asked to confirm. The page sends it back in a hidden input.
    early = ""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        """Add a field for each founder for which the coordinator may enter a vote from paper or a meeting.

        Also put the upload size limit into the help text of the field for the scanned document.
        """
        super().__init__(*args, **kwargs)
        self.fields["scan"].help_text = gettext(
            "PDF, picture or e-signed document, at most %(size)s. The coordinator and the founders can open it."
        ) % {"size": format_size_limit()}
        self.stands: list[Stand] = []
        # A stale page may be submitted for an application that has no ballot.
        if hasattr(self.record, "ballot"):
            self.stands = self.record.ballot.stands()
            self.add_vote_fields(self.record.ballot.recordable)

    def add_vote_fields(self, recordable: list[Member]) -> None:
        for stand in self.stands:
            if stand.member not in recordable:
                continue
            empty_label = gettext("leave it") if stand.vote else pgettext("founder", "was not there")
            self.fields[vote_field_name(stand.member)] = forms.ChoiceField(
                label=str(stand.member),
                choices=[*Vote.Choice.choices, ("", empty_label)],
                required=False,
                widget=forms.RadioSelect,
            )

    @property
    def lines(self) -> Iterator[tuple[Stand, forms.BoundField | None, str]]:
        """Yield (current vote, form field, warning) for each founder on the ballot, as the rows of the page's table.

        The field is None if no vote can be recorded for the founder. The warning says why an email may not reach the
        founder's voters, and is otherwise empty.
        """
        voter_emails: dict[Member, list[str]] = {stand.member: [] for stand in self.stands}
        for role in emails.voting_representatives(voter_emails):
            voter_emails[role.member].append(role.user.email.lower())
        undeliverable = set(BadAddress.objects.values_list("address", flat=True))
        for stand in self.stands:
            name = vote_field_name(stand.member)
            if name in self.fields:
                yield stand, self[name], _unreachable_voters_warning(voter_emails[stand.member], undeliverable)
            else:
                yield stand, None, ""

    def clean(self) -> dict[str, Any]:
        """Require at least one vote, and return the keyword arguments for the `record_votes` workflow action.

        `choices` maps each founder to its vote. A date before the ballot's opening is rejected once, and accepted if
        the user submits it again.
        """
        super().clean()
        data = self.cleaned_data
        choices = {}
        for stand in self.stands:
            choice = data.get(vote_field_name(stand.member))
            if choice:
                choices[stand.member] = choice
        if not choices:
            self.add_error(None, gettext("Choose how at least one founder voted."))
        day = data.get("decided_on")
        opened_on = timezone.localdate(self.record.ballot.opened_at)
        if day and day < opened_on and self.data.get("early") != day.isoformat():
            self.early = day.isoformat()
            message = gettext(
                "The vote was opened later, on %(day)s. If founders have voted on this application before, confirm"
                " again."
            )
            self.add_error("decided_on", message % {"day": formats.date_format(opened_on, "DATE_FORMAT")})
        return {
            "choices": choices,
            "decided_on": data.get("decided_on"),
            "reference": data.get("reference"),
            "scan": data.get("scan"),
        }

    def preview(self) -> Preview:
        """Describe how votes entered from paper or a meeting count, and how long founders can object to them."""
        ballot = self.record.ballot
        closes = formats.date_format(timezone.localtime(ballot.ends_at), "DATETIME_FORMAT")
        sentences = [gettext("The votes count and are marked everywhere as cast on paper or at a meeting.")]
        if ballot.tally(settled=True).can_change:
            sentences.append(gettext("Those who were not there can still vote, and may change the result."))
        if is_trial_without_email():
            no_wait = gettext("In this trial you can press “Close the vote” as soon as the result is clear.")
            return Preview([*sentences, no_wait, describe_other_way()])
        sentences.append(
            gettext(
                "The voters of each founder get an email. They may confirm the vote, change it or object until"
                " %(moment)s."
            )
            % {"moment": closes}
        )
        if ballot.ends_at - timezone.now() < TIME_TO_OBJECT_TO_RECORDED:
            sentences.append(gettext("That is little time to object, so you may want to extend the vote first."))
        else:
            until = formats.date_format(
                timezone.localtime(timezone.now() + TIME_TO_OBJECT_TO_RECORDED), "DATETIME_FORMAT"
            )
            sentences.append(
                gettext(
                    "If the recorded votes decide, you can close the vote from %(moment)s; otherwise it closes at its"
                    " deadline."
                )
                % {"moment": until}
            )
        return Preview([*sentences, describe_other_way()])

    def take(self, by: User) -> str:
        """Record the votes, and warn if they leave the result to the founders that have not voted."""
        message = str(super().take(by))
        ballot = Ballot.objects.get(application=self.record)
        if not ballot.tally(settled=True).can_change:
            return message
        self.message_level = messages.WARNING
        warning = gettext(
            "Nothing is decided yet: those who have not voted (%(founders)s) can still change the result."
        )
        return message + " " + warning % {"founders": ", ".join(map(str, ballot.missing))}


def vote_field_name(founder: Member) -> str:
    return f"vote_{founder.pk}"


def _unreachable_voters_warning(voter_emails: list[str], undeliverable: set[str]) -> str:
    """Return a warning if a founder has no voters or one of their email addresses is undeliverable, or else ""."""
    if not voter_emails:
        return gettext("It has no voter, so nobody will hear of the vote or be able to object.")
    failing = [email for email in voter_emails if email in undeliverable]
    if not failing:
        return ""
    return gettext("%(address)s does not accept email.") % {"address": ", ".join(failing)}
