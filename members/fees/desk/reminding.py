"""The step that reminds members of overdue fees."""

from django import forms
from django.contrib import messages
from django.utils.formats import date_format
from django.utils.functional import cached_property
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.desk.steps import Preview
from cluster_portal.mail.outbox import MailPreview
from members.fees.collectable import collectable_fees, fees_on_hold, fees_with_old_account
from members.fees.desk.base import YearStep
from members.fees.mail.emails import email_reminder
from members.fees.notices import format_short_member_list, overdue_fees_to_remind_of
from members.fees.reminders import Debtor, debtors, send_reminders
from members.fees.statements.periods import gap_warnings
from members.models import Member, User


class RemindMembers(YearStep):
    """Email the ticked members what they owe.

    The page is never refused as out of date. The balances are read again at the press, and whoever has paid is skipped.
    """

    title = gettext_lazy("Remind members of overdue fees")
    button = gettext_lazy("Send the reminders")
    template = "admin/members/fee/remind.html"
    prompts = {"members": gettext_lazy("Tick the members to remind.")}

    # Every member is a valid choice, because a ticked one may have paid while the page was open.
    members = forms.ModelMultipleChoiceField(Member.with_mistakes.all(), label=gettext_lazy("Whom to remind"))

    @cached_property
    def overdue_debtors(self) -> list[Debtor]:
        """Return the members that have overdue fees, each with the fees that its reminder names."""
        return debtors(overdue_fees_to_remind_of(self.year))

    def obstacles(self) -> list[str]:
        if self.overdue_debtors:
            return []
        if waiting := self._describe_members_with_old_notices():
            return waiting
        if fees_on_hold().overdue().filter(year__lte=self.year).exists():
            return [_("Confirmed departures will drop or lower the overdue fees, so nobody needs a reminder.")]
        return [_("No fee is overdue, so nobody needs a reminder.")]

    def _describe_members_with_old_notices(self) -> list[str]:
        late = collectable_fees().overdue().filter(member__in=fees_with_old_account().values("member"))
        members = list(Member.objects.filter(pk__in=late.values("member")))
        if not members:
            return []
        message = _(
            "Send the new notices before you remind these members, whose notices name old bank details: %(members)s."
        )
        return [message % {"members": format_short_member_list(members)}]

    def preview(self) -> Preview:
        if not any(debtor.can_be_reminded for debtor in self.overdue_debtors):
            return Preview([_("Nobody can be reminded now: these members were reminded today or have no address.")])
        sentences = [
            _("Each ticked member gets one email about the fees listed below."),
            self._describe_statement_coverage(),
            *self._describe_members_with_old_notices(),
        ]
        not_due = collectable_fees().filter(year=self.year, due_on__isnull=False)
        if not_due.exclude(member__in=[debtor.payer.member for debtor in self.overdue_debtors]).exists():
            sentences.append(_("Members that still have time to pay are not listed."))
        return Preview(sentences)

    def _describe_statement_coverage(self) -> str:
        day = self.record.statement_until
        if day is None:
            return _("No bank statement has been read. Record the latest payments before you remind.")
        message = _("Bank statements have been read up to %(day)s – record any later payments before you remind.")
        return message % {"day": date_format(day, "DATE_FORMAT")}

    def _is_ticked(self, debtor: Debtor) -> bool:
        if self.is_bound:
            return str(debtor.payer.member.pk) in self["members"].data
        return debtor.is_reminder_suggested

    def extra_context(self) -> dict[str, object]:
        """Give the template the gaps between statements, the rows of members, and one email as a sample."""
        reachable = [debtor for debtor in self.overdue_debtors if debtor.can_be_reminded]
        preview = MailPreview()
        if reachable:
            sample = next(filter(self._is_ticked, reachable), reachable[0])
            email_reminder(sample.payer, sample.fees, self.record, put=preview)
        return {
            "gaps": gap_warnings(self.record),
            "rows": [(debtor, self._is_ticked(debtor)) for debtor in self.overdue_debtors],
            "recipients": [recipient for debtor in reachable for recipient in debtor.payer.recipients],
            "letters": preview.letters[:1],
            "is_sample": len(reachable) > 1,
        }

    def take(self, by: User) -> str:
        ticked = list(self.cleaned_data["members"])
        reminded = {debtor.payer.member for debtor in send_reminders([member.pk for member in ticked])}
        sentences = []
        if reminded:
            count = len(reminded)
            message = ngettext("%(count)d reminder is on its way.", "%(count)d reminders are on their way.", count)
            sentences.append(message % {"count": count})
        else:
            self.message_level = messages.INFO
        if skipped := [member for member in ticked if member not in reminded]:
            message = _("Skipped, because they have paid, were reminded today or have no address: %(members)s.")
            sentences.append(message % {"members": format_short_member_list(skipped)})
        return " ".join(sentences)
