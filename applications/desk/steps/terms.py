"""Steps between approval and admission: telling the applicant what remains, and what follows from its answer."""

from copy import copy
from datetime import timedelta
from typing import Any

from django import forms
from django.core.files.base import ContentFile
from django.utils import timezone, translation
from django.utils.translation import gettext, gettext_noop
from django.utils.translation import gettext_lazy as _

from applications import emails
from applications.desk.applicant_checks import similar_former_members
from applications.desk.steps.base import ApplicationStep
from applications.desk.terms import PapersForm
from applications.form.terms import signed_papers_field
from applications.models import AdmissionTerms, Application, TermsFile
from applications.models.terms import WORDS_LENGTH_MAX
from applications.terms import Phase, Progress, applications_told_old_account, needs_fee, needs_papers
from applications.workflow import joining, terms
from cluster_portal.base.dates import short_date
from cluster_portal.base.forms.date_picker import DatePickerField
from cluster_portal.base.forms.textarea import textarea_field
from cluster_portal.base.lazy_text import LazyText
from cluster_portal.base.money import CENT, AmountField
from cluster_portal.base.uploads.attachments import CheckedFile
from cluster_portal.base.uploads.documents import RemovedFilesField
from cluster_portal.desk.permissions import Account
from cluster_portal.desk.steps import Preview
from cluster_portal.mail.outbox import MailPreview
from members.fees.permissions import sees_fees
from members.models import FeeSettings, User

READ_AS_TYPED = _("The applicant reads exactly these words.")


class SendTerms(ApplicationStep, PapersForm):
    verb = terms.send_terms
    title = _("Tell the applicant what remains")
    button = _("Send to the applicant")
    done = _("The applicant is being told what remains.")
    field_order = ("reason", "asks_fee", "amount", "asks_papers", "answer_by", "words")
    prompts = {
        "reason": _("Write the reason; the applicant will read it."),
        "answer_by": _("Enter the last day for the answer."),
    }

    reason = textarea_field(_("Why are you asking again?"), READ_AS_TYPED, WORDS_LENGTH_MAX, rows=3)
    asks_fee, asks_papers = forms.fields_for_model(AdmissionTerms, ["asks_fee", "asks_papers"]).values()
    answer_by = DatePickerField(label=_("The last day"), validators=[joining.validate_answer_deadline])
    words = textarea_field(_("Explanation (optional)"), READ_AS_TYPED, WORDS_LENGTH_MAX, required=False)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        application = self.record
        progress = Progress(application)
        if progress.was_told:
            self.initial["words"] = application.terms_words
            self.initial["asks_fee"] = progress.awaits_fee
            # Where no fee was asked for, only the papers can be the reason.
            self.initial["asks_papers"] = progress.awaits_papers or not (progress.awaits_fee or progress.says_paid)
        else:
            del self.fields["reason"]
            with translation.override(application.applicant.language):
                self.initial["words"] = AdmissionTerms.current().instructions
            self.initial["asks_fee"] = not progress.says_paid
            self.initial["asks_papers"] = not progress.has_papers
        days = joining.DAYS_TO_ANSWER
        if needs_fee(application):
            days = FeeSettings.objects.get().days_to_pay
        else:
            del self.fields["asks_fee"]
        self.initial["answer_by"] = timezone.localdate() + timedelta(days=days)
        hint = gettext("Check it against your rules. The decision was taken on %(when)s.")
        self.fields["answer_by"].help_text = hint % {"when": short_date(timezone.localdate(application.decided_at))}
        if progress.was_told and progress.includes_papers:
            self.offer_papers(application.papers_to_sign)
        elif needs_papers(application):
            self.offer_papers(application.papers_to_sign or TermsFile.objects.all())
        else:
            del self.fields["asks_papers"]
            del self.fields["new_papers"]
        if applications_told_old_account().contains(application):
            self._announce_new_account()

    def _announce_new_account(self) -> None:
        """Fill in the reason, and keep the last day unless it has come."""
        reason = _("Our bank details have changed. If you have paid already, do not pay again.")
        with translation.override(self.record.applicant.language):
            self.initial["reason"] = str(reason)
        if self.record.answer_by and self.record.answer_by > timezone.localdate():
            self.initial["answer_by"] = self.record.answer_by

    def adapt_to(self, user: Account) -> None:
        asked = Progress(self.record).asked_amount
        if asked and "asks_fee" in self.fields and sees_fees(user):
            self.fields["amount"] = AmountField(
                label=gettext("Entry fee, €"),
                help_text=gettext(
                    "This is the whole fee, including any part that is paid. It is charged at the admission."
                ),
                initial=asked,
                least=CENT,
                required=False,
            )
            self.order_fields(self.field_order)

    @classmethod
    def title_for(cls, application: Application) -> LazyText:
        return _("Ask again or set a new date") if Progress(application).was_told else cls.title

    @classmethod
    def is_usual_for(cls, application: Application) -> bool:
        return Progress(application).phase in (Phase.TO_TELL, Phase.OVERDUE)

    def clean_papers(self) -> list[CheckedFile]:
        """Return copies of the ticked files."""
        copies = []
        for paper in self.cleaned_data["papers"]:
            try:
                with paper.file.open() as stored:
                    content = ContentFile(stored.read())
            except FileNotFoundError:
                message = gettext("The file that you chose earlier is no longer kept. Choose it again.")
                raise forms.ValidationError(f"{paper}: {message}") from None
            copies.append(CheckedFile(paper.name, paper.content_type, content, paper.inner_files))
        return copies

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        if not cleaned.get("asks_fee") and not cleaned.get("asks_papers"):
            raise forms.ValidationError(gettext("Tick what the applicant must do."))
        if cleaned.get("new_papers") and not cleaned.get("asks_papers"):
            self.add_error("asks_papers", gettext("Tick this to send the files."))
        if cleaned.get("amount") and "amount" in self.changed_data:
            self.log_message = gettext_noop("The entry fee was corrected")
            if not cleaned.get("asks_fee"):
                self.add_error("asks_fee", gettext("Tick this to ask for the new amount."))
        return cleaned

    def request(self) -> terms.Request:
        return terms.Request(
            answer_by=self.shown_value("answer_by") or self.initial["answer_by"],
            asks_fee=bool(self.shown_value("asks_fee")),
            asks_papers=bool(self.shown_value("asks_papers")),
            words=self.shown_value("words") or "",
            reason=self.shown_value("reason") or "",
            amount=self.shown_value("amount"),
        )

    def preview(self) -> Preview:
        unsaved = copy(self.record)
        mail = self.request().apply_to(unsaved)
        outbox = MailPreview()
        emails.email_applicant(unsaved, mail, put=outbox)
        sentences: list[LazyText] = [
            _("The applicant is asked to do what you tick, and is reminded before the last day."),
            _("The application returns to your to-do list when that is done or overdue. You can admit at any time."),
        ]
        if "asks_fee" in self.fields:
            message = gettext(
                "A former member is similar: %(name)s. If it is the same organisation, first enter its company code or"
                " VAT code on its page, so that it pays no entry fee."
            )
            sentences += [message % {"name": former} for former in similar_former_members(self.record)]
        return Preview(sentences, letters=outbox.letters)

    def take(self, by: User) -> LazyText:
        files = [*self.cleaned_data.get("papers", []), *self.cleaned_data.get("new_papers", [])]
        self.verb(self.record, by, self.request(), files)
        return self.done


class AttachPapers(ApplicationStep):
    verb = terms.attach_papers
    title = _("Attach the signed papers")
    done = _("Saved.")

    signed = signed_papers_field()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if papers := self.record.signed_papers.values_list("pk", "name"):
            removed = RemovedFilesField(label=_("Remove files"))
            removed.choices = list(papers)
            self.fields["removed"] = removed

    @classmethod
    def title_for(cls, application: Application) -> LazyText:
        return _("Attach or remove signed papers") if application.signed_papers.exists() else cls.title

    def clean(self) -> dict[str, Any]:
        cleaned = super().clean()
        if cleaned.get("removed"):
            self.log_message = gettext_noop("A signed paper was removed")
        elif cleaned.get("signed") == []:
            self.add_error("signed", gettext("Choose a file."))
        return cleaned

    def preview(self) -> Preview:
        sentences = [_("The applicant is no longer asked for the papers. It can open them, but the voters cannot.")]
        if Progress(self.record).has_papers:
            sentences.append(_("If you remove all the files, the papers are awaited again. Nobody is emailed now."))
        return Preview(sentences)
