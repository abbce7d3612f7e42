"""The steps that the coordinator takes with an application, each a verb of the workflow: pages, addresses and buttons
are made of them.
"""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import TYPE_CHECKING, Any, ClassVar

from django import forms
from django.conf import settings
from django.utils import formats, timezone
from django.utils.functional import cached_property
from django.utils.translation import gettext, pgettext
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.dossier import Event, history
from applications.models import Application, Ballot, ClosingReason, Colleague, DecisionRule, Section, Status, Vote
from applications.models.application import TIME_TO_REOPEN
from applications.models.ballot import TIME_TO_OBJECT_TO_RECORDED, FoundersVote
from applications.workflow import admission, balloting, closing, joining, voting
from applications.workflow.transitions import Verb
from cluster_portal.base.dates import day_until_now
from cluster_portal.base.required import required
from cluster_portal.base.uploads.attachments import CheckedFileField, checked_files, size_limit
from cluster_portal.desk.admin import parse_pk
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import Announcement, BadAddress
from cluster_portal.mail.outbox import Letter, MailPreview, without_repeats
from cluster_portal.mail.words import Words, current, faults
from members.mailings import people_by_member
from members.models import Member
from members.reach import Reach, reach_among
from news.announcement import announcement
from news.audiences import subscribers
from news.emails import send_post
from news.models import Post

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise


class ApplicationStep(Step):
    """What the valid form holds are the arguments of the verb, by name."""

    verb: ClassVar[Verb[Any, ..., Any]]
    title_in: "ClassVar[Mapping[str, StrOrPromise]]" = {}  # where it differs, by the application's status
    is_rare: ClassVar[bool] = False  # stands among the others, which are closed
    watches_votes: ClassVar[bool] = False  # whether a vote that comes while its page is open makes that page stale
    usual_in: ClassVar[tuple[Status, ...]] = ()  # where it is what the coordinator does next

    @classmethod
    def title_for(cls, application: Application) -> "StrOrPromise":
        return cls.title_in.get(application.status, cls.title)

    @classmethod
    def obstacle(cls, record: Application) -> str:
        refusal = cls.verb.refusal(record)
        return refusal.message if refusal else ""

    @cached_property
    def happened(self) -> list[Event]:
        """Without reminders: they change nothing, and the clock may send one at any moment."""
        reminded = str(required(balloting.remind_voters.history_line).words)
        return [event for event in history(self.record, with_votes=self.watches_votes) if event.what != reminded]

    def state(self) -> str:
        """How many things have happened to the application, so that a page knows what is new."""
        return str(len(self.happened))

    def why_stale(self) -> str:
        seen = parse_pk(Application, self.data.get("seen", ""))
        news = self.happened[seen:] if seen else []
        words = _(
            "While this page was open, the application changed: “%(what)s”. Your action was not carried out. If it"
            " still applies, confirm it again."
        )
        return words % {"what": "; ".join(": ".join(filter(None, (one.what, one.text))) for one in news)}

    def take(self, by: Any) -> "StrOrPromise":
        self.verb(self.record, by, **self.cleaned_data)
        return self.done


# What several steps ask or say


def words_field(
    label: "StrOrPromise", help_text: "StrOrPromise", max_length: int = 5000, rows: int = 6, **options: Any
) -> forms.CharField:
    widget = forms.Textarea(attrs={"rows": rows})
    return forms.CharField(label=label, help_text=help_text, max_length=max_length, widget=widget, **options)


def day_field(**options: Any) -> forms.DateField:
    return forms.DateField(widget=forms.DateInput(attrs={"type": "date"}, format="%Y-%m-%d"), **options)


def without_voter(founders: list[Member]) -> list[str]:
    """A sentence on the founders for which nobody can vote, if there are any: no email reaches them."""
    have_one = {role.member for role in emails.voters(founders)}
    lacking = [str(founder) for founder in founders if founder not in have_one]
    sentence = gettext(
        "These founders have no voter: %(founders)s. Appoint one, or record their votes cast on paper or at a meeting."
    )
    return [sentence % {"founders": ", ".join(lacking)}] if lacking else []


class RequestInformation(ApplicationStep):
    verb = joining.request_information
    title = _("Ask the applicant")
    title_in = {Status.INFORMATION_REQUESTED: _("Ask again or set a new date")}
    button = _("Send the question")
    done = _("The question was sent to the applicant.")

    prompts = {
        "question": _("Write what the applicant should clarify."),
        "answer_by": _("Enter the last day for the answer."),
    }

    question = words_field(_("What should the applicant clarify?"), _("The applicant reads exactly these words."))

    section = forms.ChoiceField(
        label=_("Which section is it about?"),
        help_text=_("The applicant sees the question there, above the fields."),
        choices=[("", _("The whole application")), *Section.choices],
        required=False,
    )
    answer_by = day_field(
        label=_("Until when may the applicant answer?"),
        help_text=_(
            "Reminders are sent one week before and again one day before. If you set no date, the applicant has two"
            " weeks."
        ),
        required=False,
        validators=[joining.validate_answer_date],
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial.setdefault("question", self.record.information_request)
        self.initial.setdefault("section", self.record.question_section)
        self.initial.setdefault("answer_by", timezone.localdate() + timedelta(days=joining.DAYS_TO_ANSWER))

    def preview(self) -> Preview:
        return Preview(
            [
                _("The applicant gets this question in place of the earlier one.")
                if self.record.status == Status.INFORMATION_REQUESTED
                else _(
                    "The status becomes “information requested”; the applicant can change the application and answer."
                ),
                _("Voting can be opened once the answer has arrived."),
            ],
            emails.applicant(self.record),
        )


class RecordAnswer(ApplicationStep):
    verb = joining.record_answer
    title = _("Record the applicant’s answer")
    button = _("Record the answer")
    done = _("The answer is recorded; you can open the vote.")

    prompts = {"answer": _("Write what the applicant answered.")}

    answer = words_field(_("What did the applicant answer by email or phone?"), _("The founders read it too."))

    def preview(self) -> Preview:
        return Preview([_("The status becomes “%(status)s” again.") % {"status": Status.SUBMITTED.label}])


class Reject(ApplicationStep):
    verb = closing.reject
    usual_in = (Status.REJECTED,)
    is_final = True
    title = _("Reject the application")
    title_in = {Status.REJECTED: _("Tell the applicant of the rejection")}
    button = _("Send the decision to the applicant")
    done = _("The applicant is being notified of the decision.")

    prompts = {"reason": _("Write the reason; the applicant will read it.")}

    reason = words_field(_("Reason"), _("The applicant reads exactly these words."))

    def preview(self) -> Preview:
        decided = _("The founders have decided against the application. Once the applicant knows, it cannot be undone.")
        return Preview(
            [
                decided
                if self.record.status == Status.REJECTED
                else _("The application will be rejected. This cannot be undone."),
                _("The applicant is notified of the decision and your reason."),
            ],
            emails.applicant(self.record),
        )


class Close(ApplicationStep):
    verb = closing.close
    title = _("Close without a decision")
    button = _("Close the application")
    done = _("The application is closed.")
    from_address = ("reason",)

    prompts = {"reason": _("Choose why the application is closed.")}

    reason = forms.ChoiceField(
        label=_("Why is it closed?"), choices=ClosingReason.choices, widget=forms.RadioSelect(attrs={"class": "radio"})
    )
    words = words_field(_("Explanation (optional)"), _("The applicant reads exactly these words."), required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field = self.fields["reason"]
        if isinstance(field, forms.ChoiceField):
            field.choices = [(reason.value, reason.label) for reason in closing.reasons_to_close(self.record)]

    def preview(self) -> Preview:
        day = formats.date_format(timezone.localdate() + TIME_TO_REOPEN, "DATE_FORMAT")
        others = Application.objects.open().of_same_organisation(self.record)
        learns = _(
            "Somebody else has applied for the same organisation. If you close this one as a duplicate, its applicant "
            "learns that there is another application."
        )
        return Preview(
            [
                _("The application ends without a decision, and the organisation may apply again."),
                _("The applicant gets an email with the reason and your explanation. No email is sent for spam."),
                *([learns] if others.exclude(applicant=self.record.applicant).exists() else []),
                _("You can reopen it until %(day)s.") % {"day": day},
            ]
        )


class WithdrawForApplicant(ApplicationStep):
    verb = joining.withdraw_for_applicant
    is_final = True
    is_rare = True
    title = _("Withdraw for the applicant")
    button = _("Withdraw the application")
    done = _("The application is withdrawn; the applicant is being notified.")

    prompts = {
        "requested_on": _("Enter the date of the applicant’s letter or email."),
        "reference": _("Enter where the applicant’s letter or email can be found."),
    }

    requested_on = day_field(label=_("Date of the applicant’s letter or email"), validators=[day_until_now])
    reference = forms.CharField(
        label=_("Where can it be found?"),
        help_text=_("For example, “email to the coordinator”. The applicant reads it too."),
        max_length=200,
    )

    def preview(self) -> Preview:
        application = self.record
        voters = emails.people_of(application.ballot.entitled.all()) if application.status == Status.VOTING else []
        return Preview(
            [
                _("The application will be withdrawn. This cannot be undone; the organisation may apply again."),
                *([_("The vote ends without a decision.")] if voters else []),
            ],
            without_repeats([*emails.applicant(application), *voters]),
        )


class Reopen(ApplicationStep):
    verb = closing.reopen
    title = _("Reopen the application")
    button = _("Reopen it")
    done = _("The application is open again.")

    def preview(self) -> Preview:
        """Raises what is in the way."""
        application = self.record
        closing.refuse_reopening(application)
        status = closing.status_before(application)
        sentences = [_("The status becomes “%(status)s” again.") % {"status": status.label}]
        if status == Status.INFORMATION_REQUESTED:
            day = formats.date_format(timezone.localdate() + timedelta(days=joining.DAYS_TO_ANSWER), "DATE_FORMAT")
            sentences.append(
                _("The applicant is asked the same question again and may answer until %(day)s.") % {"day": day}
            )
        elif application.closing_reason == ClosingReason.SPAM:
            return Preview([*sentences, _("The applicant was not told that it was closed, and gets no email now.")])
        return Preview(sentences, emails.applicant(application))


class OpenVoting(ApplicationStep):
    verb = balloting.open_voting
    usual_in = (Status.SUBMITTED,)
    title = _("Open the vote")
    button = _("Open the founders’ vote")
    done = _("The vote is open; the founders are being notified.")

    def preview(self) -> Preview:
        founders = list(Member.objects.founders())
        rule = DecisionRule.current()
        closes = timezone.localdate() + timedelta(days=rule.voting_days)
        return Preview(
            [
                _("These founders may vote: %(founders)s.") % {"founders": ", ".join(map(str, founders))},
                *without_voter(founders),
                *rule.in_words(len(founders)),
                _("Voting ends on %(day)s.") % {"day": formats.date_format(closes, "DATE_FORMAT")},
            ],
            emails.people_of(founders),
        )


class RemindVoters(ApplicationStep):
    verb = balloting.remind_voters
    title = _("Remind those who have not voted")
    button = _("Send the reminder")
    done = _("The reminder is on its way.")

    def preview(self) -> Preview:
        missing = self.record.ballot.missing
        return Preview(
            [
                _("These founders have not voted: %(founders)s.") % {"founders": ", ".join(map(str, missing))},
                *without_voter(missing),
                _("Each of their voters gets a link that opens the ballot without a password."),
            ],
            emails.people_of(missing),
        )


class ExtendVoting(ApplicationStep):
    verb = balloting.extend_voting
    usual_in: ClassVar[tuple[Status, ...]] = (Status.LAPSED,)
    title = _("Extend the vote")
    button = _("Extend the founders’ vote")
    done = _("The vote was extended; the founders are being notified.")

    prompts = {
        "days": _("Enter the number of days, from 1 to 90."),
        "reason": _("Write the reason; the founders will read it."),
    }

    days = forms.IntegerField(label=_("How many days longer?"), min_value=1, max_value=90, initial=7)
    reason = words_field(_("Reason"), _("The founders read exactly these words."), 2000, 4)

    def preview(self) -> Preview:
        ballot = self.record.ballot
        start = max(ballot.last_day, timezone.localdate())
        return Preview(
            [
                _("Founders get as many days as you enter, counted from %(day)s.")
                % {"day": formats.date_format(start, "DATE_FORMAT")},
                _("Votes already cast stay and may be changed."),
            ],
            emails.people_of(ballot.voting),
        )


class CloseVoting(ApplicationStep):
    verb = balloting.close_voting
    usual_in = (Status.VOTING,)
    title = _("Close the vote")
    button = _("Close the founders’ vote")
    done = _("The vote is closed and the minutes are written.")

    def preview(self) -> Preview:
        ballot = self.record.ballot
        outcome = Ballot.Outcome(ballot.tally(settled=True).if_closed_now)
        return Preview(
            [
                _("The votes are counted now: %(outcome)s.") % {"outcome": outcome.label},
                _("The minutes will be issued; founders will no longer be able to vote or object."),
            ],
            without_repeats([*emails.staff(), *emails.people_of(ballot.entitled.all())]),
        )


class ReopenVoting(ExtendVoting):
    verb = balloting.reopen_voting
    usual_in = ()
    is_rare = True
    title = _("Reopen the decision")
    button = _("Let the founders vote again")
    done = _("The decision is reopened; the founders are being notified.")

    days = forms.IntegerField(label=_("For how many days is the vote open?"), min_value=1, max_value=90, initial=14)

    def preview(self) -> Preview:
        approved = _(
            "The approval is no longer valid; the applicant’s page will say again that the founders are deciding."
        )
        return Preview(
            [
                approved
                if self.record.status == Status.APPROVED
                else _("The applicant has not been told of the decision against it, and will not be."),
                _(
                    "The founders vote again. The votes of the first round are set aside; they stay in the history "
                    "and its minutes."
                ),
                _("Recusals stay."),
                _("Emails about the reversed decision that have not been sent yet are discarded."),
            ],
            emails.people_of(self.record.ballot.voting),
        )


class RecordVotes(ApplicationStep):
    """The votes of a meeting, or from a paper, in one table; what founders have said themselves stands."""

    verb = voting.record_votes
    title = _("Record votes cast at a meeting or on paper")
    button = _("Record the votes")
    done = _("The votes are recorded; the founders are being notified.")
    template = "admin/applications/application/record_votes.html"
    watches_votes = True

    prompts = {
        "decided_on": _("Enter the date of the document or meeting."),
        "reference": _("Enter where the document or the minutes of the meeting can be found."),
    }

    decided_on = day_field(label=_("Date of the document or meeting"), validators=[day_until_now])
    reference = forms.CharField(
        label=_("Document reference"), help_text=_("For example, “Minutes of the meeting no. 7”."), max_length=200
    )
    scan = CheckedFileField(label=_("Scanned document (optional)"), required=False)

    early = ""  # a day that was asked about; it comes back with the answer

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["scan"].help_text = gettext(
            "PDF, picture or signed document, at most %(size)s. The coordinator and the founders can open it."
        ) % {"size": size_limit()}
        ballot = getattr(self.record, "ballot", None)  # a stale page's application may have none yet
        self.stands = ballot.stands() if ballot else []
        recordable = ballot.recordable if ballot else []
        for stand in self.stands:
            if stand.founder in recordable:
                nothing = gettext("leave it") if stand.vote else pgettext("founder", "was not there")
                self.fields[field_of(stand.founder)] = forms.ChoiceField(
                    label=str(stand.founder),
                    choices=[*Vote.Choice.choices, ("", nothing)],
                    required=False,
                    widget=forms.RadioSelect,
                )

    @classmethod
    def read(cls, files: Any) -> Any:
        return checked_files(files)

    @property
    def lines(self) -> Iterator[tuple[FoundersVote, forms.BoundField | None, str]]:
        """How each entitled founder stands, with its field, unless nothing can be recorded for it, and what is to be
        known of its emails.
        """
        addresses: dict[Member, list[str]] = {stand.founder: [] for stand in self.stands}
        for role in emails.voters(addresses):
            addresses[role.member].append(role.user.email.lower())
        bad = set(BadAddress.objects.values_list("address", flat=True))
        for stand in self.stands:
            name = field_of(stand.founder)
            if name in self.fields:
                yield stand, self[name], warning(addresses[stand.founder], bad)
            else:
                yield stand, None, ""

    def clean(self) -> dict[str, Any]:
        """With `choices`: how each founder has voted. A day before the vote was opened is asked about once."""
        super().clean()
        data = self.cleaned_data
        names = {stand.founder: field_of(stand.founder) for stand in self.stands}
        choices = {founder: data[name] for founder, name in names.items() if data.get(name)}
        if not choices:
            self.add_error(None, gettext("Choose how at least one founder voted."))
        day, opened = data.get("decided_on"), timezone.localdate(self.record.ballot.opened_at)
        if day and day < opened and self.data.get("early") != day.isoformat():
            self.early = day.isoformat()
            words = gettext(
                "The vote was opened later, on %(day)s. If founders have voted on this application before, confirm"
                " again."
            )
            self.add_error("decided_on", words % {"day": formats.date_format(opened, "DATE_FORMAT")})
        return {"choices": choices, **{name: data.get(name) for name in ("decided_on", "reference", "scan")}}

    def preview(self) -> Preview:
        ballot = self.record.ballot
        closes = formats.date_format(timezone.localtime(ballot.ends_at), "DATETIME_FORMAT")
        sentences = [
            gettext("The votes count and are marked everywhere as cast on paper or at a meeting."),
            gettext(
                "The voters of each founder get an email. They may confirm the vote, change it or object until"
                " %(moment)s."
            )
            % {"moment": closes},
        ]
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
        return Preview(sentences)


def field_of(founder: Member) -> str:
    return f"vote_{founder.pk}"


def warning(voters: list[str], bad: set[str]) -> str:
    """That nobody hears of what is recorded for a founder with voters at these addresses, or somebody may not."""
    if not voters:
        return gettext("It has no voter, so nobody will hear of the vote or be able to object.")
    refusing = [address for address in voters if address in bad]
    return gettext("%(address)s does not accept email.") % {"address": ", ".join(refusing)} if refusing else ""


class Admit(ApplicationStep):
    """Asks for the words of the announcement, for this admission only, and where all founders recused themselves for
    the decision that admits. `ApplicationStep.take` gives what `clean` returns to the verb.
    """

    verb = admission.admit
    usual_in = (Status.APPROVED, Status.LAPSED)
    title = _("Admit to the cluster")
    button = _("Admit as a member")
    done = _("Admitted: the member’s page and the news post are public, the emails are on their way.")
    template = "admin/applications/application/admit.html"

    prompts = {"outside_decision": _("Name the decision that admits the organisation.")}

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # A stale page keeps the field that it had, with what was typed.
        if self.record.status == Status.LAPSED or self.data.get("outside_decision"):
            self.fields["outside_decision"] = forms.CharField(
                label=gettext("Decision that admits the organisation"),
                help_text=gettext(
                    "All founders have recused themselves. Name the decision taken outside the portal, for example"
                    " “Decision of the general meeting of 20 November 2026 (minutes no. 4)”. The minutes and the"
                    " member’s public page show it, so do not name people."
                ),
                max_length=200,
                widget=forms.Textarea(attrs={"rows": 1}),
            )
        self.announcement = KINDS["applications/emails/member_announcement"]
        for language, in_language in (("lt", gettext("in Lithuanian")), ("en", gettext("in English"))):
            usual = current(self.announcement, language)
            # The subject is no text input: Enter in one would admit.
            for part, label, most, rows in (
                ("subject", gettext("Subject"), 200, 1),
                ("text", gettext("Text"), 20000, 12),
            ):
                self.fields[f"{part}_{language}"] = forms.CharField(
                    label=f"{label} {in_language}",
                    required=False,
                    initial=getattr(usual, part),
                    max_length=most,
                    widget=forms.Textarea(attrs={"rows": rows, "lang": language}),
                )
        self.prompt_fields()

    @property
    def announced(self) -> list[forms.BoundField]:
        """The fields of the announcement's words."""
        return [field for field in self.visible_fields() if field.name != "outside_decision"]

    def clean(self) -> dict[str, Any]:
        """`words`, the announcement's by language, and `outside_decision`."""
        super().clean()
        words = {}
        for language, _name in settings.LANGUAGES:
            usual = current(self.announcement, language)
            subject, text = (self.cleaned_data.get(f"{part}_{language}", "") for part in ("subject", "text"))
            chosen = Words(subject or usual.subject, text.strip() or usual.text)
            for fault in faults(self.announcement, *chosen):
                self.add_error(f"text_{language}", fault)
            words[language] = chosen
        return {"words": words, "outside_decision": self.cleaned_data.get("outside_decision", "")}

    def preview(self) -> Preview:
        application, (member, post) = self.record, self.to_come
        about = {"name": application, "number": member.number, "url": member.get_absolute_url()}
        came_back = [
            gettext("It was a member before: its record, number and address stay."),
            gettext("Its former representatives no longer act for it, and it is no longer a founder."),
        ]
        return Preview(
            [
                gettext("“%(name)s” will become member no. %(number)d; its page will be %(url)s.") % about,
                *(came_back if member.pk else []),
                gettext("%(person)s becomes its main representative.") % {"person": application.applicant},
                *(
                    gettext("%(person)s becomes its editor.") % {"person": colleague.accepted_by}
                    for colleague in Colleague.objects.editors_of(application).select_related("accepted_by")
                ),
                gettext("A news post will be published in Lithuanian: “%(title)s”.") % {"title": post.title_lt},
                gettext("A news post will be published in English: “%(title)s”.") % {"title": post.title_en},
            ],
            letters=self.letters(),
        )

    def reaches(self) -> list[tuple[str, Reach]]:
        reach = reach_among(people_by_member(Member.objects.public()), Announcement.MEMBERS)
        return [(gettext("The announcement to members"), reach)]

    @cached_property
    def to_come(self) -> tuple[Member, Post]:
        """The member and the news post that the step would make, not saved."""
        member = admission.member_to_be(self.record)
        return member, announcement(member)

    def letters(self) -> list[Letter]:
        """Every email that the step would cause, with the words that are typed, or where they have a fault the usual
        ones.
        """
        admission.refuse_duplicate(self.record)
        member, post = self.to_come
        preview = MailPreview()
        words = (
            self.cleaned_data.get("words") if self.is_bound and not any(one.errors for one in self.announced) else None
        )
        emails.member_admitted(self.record, member, post, words, put=preview)
        send_post(post, subscribers(post), put=preview)
        return preview.letters


IN_ORDER: list[type[ApplicationStep]] = [
    RequestInformation,
    RecordAnswer,
    OpenVoting,
    RecordVotes,
    RemindVoters,
    ExtendVoting,
    CloseVoting,
    Admit,
    Reject,
    ReopenVoting,
    Close,
    WithdrawForApplicant,
    Reopen,
]
STEPS = {step.verb.name: step for step in IN_ORDER}


def next_steps(application: Application) -> list[type[ApplicationStep]]:
    """The steps that make sense now, in the order of their buttons: the usual one first."""
    legal = [step for step in IN_ORDER if step.verb.refusal(application) is None]
    return sorted(legal, key=lambda step: application.status not in step.usual_in)
