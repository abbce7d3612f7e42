"""A member's billing email and its class of fee: the forms that change them, and what follows a person's changes."""

from typing import ClassVar

from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.history import user_key
from members.fees.mail.access import redirect_emails
from members.fees.permissions import sees_fees
from members.models import Billing, BillingEvent, Member, Representative
from members.people.access import Loss
from members.people.email_addresses import people_with
from members.people.represented import listed_address
from members.permissions import is_owner

ENTER_EMAIL = _("Enter an email address, such as name@example.org.")


def billing_of(member: Member) -> Billing:
    """Return the member's billing details, which are unsaved if it has none yet."""
    return Billing.objects.filter(member=member).first() or Billing(member=member)


class BillingEmailForm(EditForm):
    """The form in which a main representative says where the member's notices go."""

    prompts: ClassVar = {"email": ENTER_EMAIL}

    class Meta:
        model = Billing
        fields = ("email",)
        help_texts = {
            "email": _("Notices and reminders go only to this address. If it is empty, main representatives get them.")
        }


def change_address(old: str, new: str) -> None:
    """Let billing emails follow an account to its new email address."""
    Billing.objects.filter(email__iexact=old).update(email=new)


def preview(loss: Loss) -> list[str]:
    """Return the sentence that says that a person's loss clears the billing email, if it does."""
    billing = billing_of(loss.member)
    if not _is_cleared(billing, loss):
        return []
    message = _("The billing email of “%(member)s” is cleared, because it is this person’s or was entered by them.")
    return [_with_address(message % {"member": loss.member}, billing, loss)]


def describe_staying(loss: Loss) -> list[str]:
    """Return the sentence that asks to check the billing email, if it stays but may be the person's."""
    billing = billing_of(loss.member)
    is_replaced_contact = loss.person is None and billing.email.lower() in loss.addresses
    if not billing.email or _is_cleared(billing, loss) or not (is_replaced_contact or _concerns_billing(loss)):
        return []
    message = _("The billing email of “%(member)s” stays. Check that it is not this person’s own.")
    return [_with_address(message % {"member": loss.member}, billing, loss)]


def _with_address(sentence: str, billing: Billing, loss: Loss) -> str:
    """Add the billing email to the sentence, if its reader may see the member's fees."""
    if loss.reader and (sees_fees(loss.reader) or is_owner(loss.reader, loss.member)):
        sentence += " " + _("The address is %(email)s.") % {"email": billing.email}
    return sentence


def stop_billing_person(loss: Loss) -> None:
    """Clear the billing email if it goes with the person, and move the waiting emails to those who remain.

    A replaced contact address stays, because it may be the accounting office's. A former member may still owe.
    """
    if loss.is_whole_membership:
        return
    billing = billing_of(loss.member)
    if _is_cleared(billing, loss):
        billing.email = ""
        billing.save(update_fields=["email"])
    redirect_emails(loss.member)


def _is_cleared(billing: Billing, loss: Loss) -> bool:
    return bool(billing.email) and _concerns_billing(loss) and _goes_with_person(billing, loss)


def _concerns_billing(loss: Loss) -> bool:
    """Return whether a person with an account leaves the member, or is no longer its main representative."""
    return loss.person is not None and (not loss.keeps_access or Representative.Role.OWNER in loss.roles)


def _goes_with_person(billing: Billing, loss: Loss) -> bool:
    """Return whether the billing email is the person's, or was entered by them and may thus be a private address."""
    if billing.email.lower() in loss.addresses:
        return True
    if loss.person is None or _entered_by(loss.member) != loss.person.pk:
        return False
    is_colleagues = people_with(billing.email).filter(representations__member=loss.member).exists()
    return not is_colleagues and billing.email.lower() != listed_address(loss.member).lower()


def _entered_by(member: Member) -> int | None:
    """Return the primary key of the representative who entered the billing email, or None if the desk did."""
    change = BillingEvent._default_manager.filter(member=member, pgh_label="email").order_by("pgh_id").last()
    if change is None or change.pgh_context is None:
        return None
    # A merge copies the duplicate's billing email.
    if duplicate := member.merged.filter(events__pgh_context=change.pgh_context).first():
        return _entered_by(duplicate)
    if change.pgh_context.metadata.get("url", "").startswith(reverse("admin:index")):
        return None
    return user_key(change)
