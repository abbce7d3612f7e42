"""The steps that send payment notices, and a notice's PDF at the desk."""

from dataclasses import dataclass
from datetime import date
from decimal import Decimal
from hashlib import sha256

from django.contrib import messages
from django.http import HttpRequest, HttpResponseBase
from django.shortcuts import get_object_or_404
from django.utils.formats import date_format
from django.utils.functional import cached_property
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.base.money import ZERO, euros
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.required import require_not_none
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.permissions import Account, DeskArea, works_on
from cluster_portal.desk.steps import Preview
from members.fees import notices
from members.fees.applicants import find_paying_applicants
from members.fees.collectable import fees_on_hold, fees_with_old_account
from members.fees.desk.base import FeeStep, YearStep
from members.fees.issuing import current_or_draft_notice, last_day_to_pay
from members.fees.mail.lookups import fee_emails_of_members
from members.fees.mail.recipients import Payer, payer_of, payers_by_member
from members.fees.notice_pdf import pdf_response
from members.fees.statements.questions import may_have_paid_warnings, open_question_warnings
from members.models import Fee, FeeSettings, Member, PaymentNotice, User

# A longer list of members is folded, so that the button stays in sight.
UNFOLDED_MEMBERS_MAX = 8


@dataclass(frozen=True)
class MemberFeesToSend:
    """The fees for which one member is about to get notices."""

    payer: Payer
    fees: list[Fee]

    @property
    def left_to_pay(self) -> Decimal:
        return sum((fee.left for fee in self.fees), ZERO)


def _describe_last_day(day: date) -> str:
    return _("Last day to pay: %(day)s") % {"day": date_format(day, "DATE_FORMAT")}


class SendNotices(YearStep):
    """Send the first notice of every fee of the year that has none."""

    title = gettext_lazy("Send the payment notices")
    button = gettext_lazy("Send payment notices")
    stale = gettext_lazy("The fees or their settings have just changed, so nothing was sent. Check the page again.")
    template = "admin/members/fee/send_notices.html"
    # “Add an address” leads back to the step whose URL has this name after "fees-".
    origin = "notices"

    @cached_property
    def fees_to_send(self) -> list[Fee]:
        """Return the year's fees that have no notice yet, in the order of their members' names."""
        return list(
            notices.fees_awaiting_first_notice(self.year).select_related("member").order_by("member__sort_key", "pk")
        )

    @cached_property
    def fees_by_member(self) -> list[MemberFeesToSend]:
        fees = notices.group_fees_by_member(self.fees_to_send)
        payer_by_member = payers_by_member(fees.keys())
        return [MemberFeesToSend(payer_by_member[member_pk], own_fees) for member_pk, own_fees in fees.items()]

    def state(self) -> str:
        amounts = [(fee.pk, fee.amount, fee.paid) for fee in self.fees_to_send]
        account = self.record
        number = peek_next_number(PaymentNotice, "sequence", year=self.year)
        return sha256(repr([amounts, number, account.payee, account.iban, account.days_to_pay]).encode()).hexdigest()

    def obstacles(self) -> list[str]:
        if self.fees_to_send:
            return []
        return self._describe_members_on_hold() or [_("Every unpaid fee of this year already has a notice.")]

    def _describe_members_on_hold(self) -> list[str]:
        on_hold = fees_on_hold().unsent().filter(year=self.year)
        members = list(Member.objects.filter(pk__in=on_hold.values("member")))
        if not members:
            return []
        message = _("No notice is sent for fees that a confirmed departure will drop or lower: %(members)s.")
        return [message % {"members": notices.format_short_member_list(members)}]

    def _describe_earlier_debts(self) -> list[str]:
        members = Member.objects.filter(pk__in=[fee.member_id for fee in self.fees_to_send])
        debtors = members.filter(pk__in=Fee.objects.unpaid().filter(year__lt=self.year).values("member"))
        if not debtors:
            return []
        message = _("These members still owe for an earlier year, which the new notices do not include: %(members)s.")
        return [message % {"members": ", ".join(map(str, debtors))}]

    def preview(self) -> Preview:
        count = len(self.fees_to_send)
        total = sum((fee.left for fee in self.fees_to_send), ZERO)
        issued = ngettext(
            "%(count)d notice is issued, for %(total)s in all.",
            "%(count)d notices are issued, for %(total)s in all.",
            count,
        )
        sentences = [
            issued % {"count": count, "total": euros(total)},
            self._describe_account(),
            _describe_last_day(last_day_to_pay()),
        ]
        sentences += self._describe_delivery() + self._describe_members_on_hold() + self._describe_earlier_debts()
        return Preview(sentences + may_have_paid_warnings(self.fees_to_send))

    def _describe_account(self) -> str:
        return _("Payee: %(payee)s, %(iban)s") % {"payee": self.record.payee, "iban": self.record.iban_in_groups}

    def _describe_delivery(self) -> list[str]:
        sentences = []
        unreached = [dispatch.payer.member for dispatch in self.fees_by_member if not dispatch.payer.recipients]
        if len(unreached) < len(self.fees_by_member):
            sentences.append(_("Each member gets one email with a PDF."))
        if unreached:
            message = _("Nobody gets notices by email at: %(members)s. Their notices are issued for you to pass on.")
            sentences.append(message % {"members": notices.format_short_member_list(unreached)})
        return sentences

    def extra_context(self) -> dict[str, object]:
        """Give the template each member's fees and recipients, and the email of the first member that gets one."""
        reached = [dispatch for dispatch in self.fees_by_member if dispatch.payer.recipients]
        letters = []
        if reached:
            letters = notices.preview_new_notice_emails(reached[0].payer, self.fees_to_send)
        return {
            "also": [self.year],
            "dispatches": self.fees_by_member,
            "is_unfolded": len(self.fees_by_member) <= UNFOLDED_MEMBERS_MAX,
            "recipients": [recipient for dispatch in reached for recipient in dispatch.payer.recipients],
            "letters": letters[:1],
            "is_sample": len(reached) > 1,
        }

    def take(self, by: User) -> str:
        sent = self.send(by)
        if sent.unreached:
            self.message_level = messages.WARNING
        return sent.message

    def send(self, by: User) -> notices.SentNotices:
        return notices.send_notices(self.fees_to_send, by)


class ReplaceNotices(SendNotices):
    """Send new notices for the fees of all years whose notices name an old payee or IBAN."""

    title = gettext_lazy("Send notices with the new bank details")
    button = gettext_lazy("Send new notices")
    template = "admin/members/fee/replace_notices.html"
    origin = "new-notices"

    def adapt_to(self, user: Account) -> None:
        self.applicants = find_paying_applicants()
        self.may_open_applications = works_on(user, DeskArea.APPLICATIONS)

    @cached_property
    def fees_to_send(self) -> list[Fee]:
        return list(fees_with_old_account().select_related("member").order_by("member__sort_key", "year", "pk"))

    def obstacles(self) -> list[str]:
        if self.fees_to_send:
            return []
        return [_("No unpaid notice names old bank details.")]

    def preview(self) -> Preview:
        replaced = ngettext(
            "%(count)d unpaid notice is replaced by a new one. Its last day to pay stays.",
            "%(count)d unpaid notices are replaced by new ones. Their last days to pay stay.",
            len(self.fees_to_send),
        )
        sentences = [replaced % {"count": len(self.fees_to_send)}, self._describe_account(), *self._describe_delivery()]
        return Preview(sentences + may_have_paid_warnings(self.fees_to_send))

    def extra_context(self) -> dict[str, object]:
        return {**super().extra_context(), "also": []}

    def send(self, by: User) -> notices.SentNotices:
        return notices.replace_notices_with_old_account(by)


class SendOneNotice(FeeStep):
    """Send a fee's first notice, or its current notice again."""

    title = gettext_lazy("Send the payment notice")
    stale = gettext_lazy("This fee or its notice’s number has just changed, so nothing more was sent. Check it again.")
    template = "admin/members/fee/emailing.html"

    @cached_property
    def payer(self) -> Payer:
        """Return the fee's member together with the recipients of its emails about fees."""
        return payer_of(self.record.member_id)

    @classmethod
    def title_for(cls, fee: Fee) -> str:
        if fee.state != Fee.Standing.UNSENT:
            return _("Send the notice again")
        if not payer_of(fee.member_id).recipients:
            return _("Issue the payment notice")
        return str(cls.title)

    def state(self) -> str:
        """Add the number of the member's fee emails to the fingerprint, so that a double press sends only one more.

        The next notice's number is added too, because the preview may show it.
        """
        number = peek_next_number(PaymentNotice, "sequence", year=self.record.year)
        return f"{super().state()} {fee_emails_of_members([self.record.member_id]).count()} {number}"

    def obstacles(self) -> list[str]:
        """Refuse if the fee is paid or on hold, or if sending again would neither email nor issue anything."""
        fee = self.record
        if not fee.left or not FeeSettings.objects.exists():
            return [_("Nothing is left to pay, so no notice is needed.")]
        if hold := notices.describe_why_fee_on_hold(fee):
            return [hold]
        is_sent = fee.state != Fee.Standing.UNSENT
        if is_sent and not self.payer.recipients and current_or_draft_notice(fee) == fee.notice:
            return [notices.describe_members_without_email([fee.member])]
        return []

    def preview(self) -> Preview:
        fee = self.record
        if fee.state == Fee.Standing.UNSENT:
            sentences = [
                _("A notice for %(amount)s is issued.") % {"amount": euros(fee.left)},
                _describe_last_day(last_day_to_pay(fee.deferred_until)),
            ]
        else:
            sentences = [self._describe_resending(), _describe_last_day(require_not_none(fee.last_day))]
        if not self.payer.recipients:
            sentences.append(_("No email address is known for this member. Download the notice and pass it on."))
        sentences += open_question_warnings(fee.member_id)
        return Preview(sentences, recipients=self.payer.recipients)

    def _describe_resending(self) -> str:
        notice = current_or_draft_notice(self.record)
        if notice.pk:
            return _("Notice %(number)s is sent again.") % {"number": notice.number}
        message = _("The amount left or other details have changed, so a new notice for %(amount)s is issued.")
        return message % {"amount": euros(notice.to_pay)}

    def extra_context(self) -> dict[str, object]:
        fee = self.record
        if self.obstacles():
            return {}
        if fee.state == Fee.Standing.UNSENT:
            return {"letters": notices.preview_new_notice_emails(self.payer, [fee])}
        return {"letters": notices.render_notice_emails(self.payer, [current_or_draft_notice(fee)])}

    def take(self, by: User) -> str:
        if self.record.state == Fee.Standing.UNSENT:
            sent = notices.send_notices([self.record], by)
        else:
            sent = notices.resend_notice(self.record, by)
        if sent.unreached:
            self.message_level = messages.WARNING
        return sent.message


def notice_pdf(fee_admin: DeskAdmin, request: HttpRequest, pk: int) -> HttpResponseBase:
    """Serve a notice's PDF in the language of the member's first recipient, for whom the coordinator may fetch it."""
    notice = get_object_or_404(PaymentNotice.objects.select_related("fee"), pk=pk, fee__in=Fee.objects.all())
    payer = payer_of(notice.fee.member_id)
    language = payer.recipients[0].language if payer.recipients else payer.member.language
    return pdf_response(notice, language)
