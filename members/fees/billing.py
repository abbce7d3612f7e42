"""A member's billing email and its class of fee: the forms that change them, and what follows a person's changes."""

from typing import ClassVar

from django.db.models import QuerySet
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.base.history import acting_user_pk
from cluster_portal.base.saving import save_fields
from members.change_origin import was_made_at_desk
from members.fees.permissions import sees_fees
from members.models import Billing, BillingEvent, Member, Representative, User
from members.people.access import AccessLoss
from members.people.email_addresses import users_with_address
from members.people.moving import AddressedTable
from members.people.represented import listed_access_address
from members.permissions import is_owner

ENTER_EMAIL = _("Enter an email address, such as name@example.org.")


def billing_details_of(member: Member) -> Billing:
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


class BillingEmails(AddressedTable[Billing]):
    """The billing emails, which follow an account to its new email address."""

    model = Billing

    def organisations_at(self, user: User, address: str) -> list[str]:
        """Include the members in which the user has no role."""
        return [billing.member.name for billing in self.rows_at(address)]

    def own_rows(self, user: User, address: str) -> QuerySet[Billing]:
        """Leave out members in which the user has no role."""
        return self.rows_at(address).filter(member__in=user.representations.values("member"))


def describe_billing_email_clearing(loss: AccessLoss) -> list[str]:
    billing = billing_details_of(loss.member)
    if not _should_clear_billing_email(billing, loss):
        return []
    message = _("The billing email of “%(member)s” is cleared, because it is this person’s or was entered by them.")
    return [_append_email_if_permitted(message % {"member": loss.member}, billing, loss)]


def describe_billing_email_to_check(loss: AccessLoss) -> list[str]:
    """Return the sentence that asks to check the billing email, if it stays but may be the person's."""
    billing = billing_details_of(loss.member)
    is_replaced_contact = loss.person is None and billing.email.lower() in loss.addresses
    if (
        not billing.email
        or _should_clear_billing_email(billing, loss)
        or not (is_replaced_contact or _is_leaving_or_losing_owner_role(loss))
    ):
        return []
    message = _("The billing email of “%(member)s” stays. Check that it is not this person’s own.")
    return [_append_email_if_permitted(message % {"member": loss.member}, billing, loss)]


def _append_email_if_permitted(sentence: str, billing: Billing, loss: AccessLoss) -> str:
    if loss.reader and (sees_fees(loss.reader) or is_owner(loss.reader, loss.member)):
        sentence += " " + _("The address is %(email)s.") % {"email": billing.email}
    return sentence


def clear_leavers_billing_email(loss: AccessLoss) -> None:
    """Clear the billing email if it goes with the person.

    The address of a contact person who is replaced but has not left stays, because it may be the accounting office's.
    A former member may still owe.
    """
    if loss.is_whole_membership:
        return
    billing = billing_details_of(loss.member)
    if _should_clear_billing_email(billing, loss):
        save_fields(billing, email="")


def _should_clear_billing_email(billing: Billing, loss: AccessLoss) -> bool:
    is_leaving = loss.contact_has_left or _is_leaving_or_losing_owner_role(loss)
    return bool(billing.email) and is_leaving and _is_email_tied_to_person(billing, loss)


def _is_leaving_or_losing_owner_role(loss: AccessLoss) -> bool:
    """Return whether a person with an account leaves the member, or is no longer its main representative."""
    return loss.person is not None and (not loss.keeps_access or Representative.Role.OWNER in loss.roles)


def _is_email_tied_to_person(billing: Billing, loss: AccessLoss) -> bool:
    """Return whether the billing email is the person's, or was entered by them and may thus be a private address."""
    if billing.email.lower() in loss.addresses:
        return True
    if loss.person is None or _billing_email_author_pk(loss.member) != loss.person.pk:
        return False
    is_colleagues = users_with_address(billing.email).filter(representations__member=loss.member).exists()
    if loss.future_addresses is not None:
        return not is_colleagues and billing.email.lower() not in loss.future_addresses
    return not is_colleagues and billing.email.lower() != listed_access_address(loss.member).lower()


def _billing_email_author_pk(member: Member) -> int | None:
    """Return the primary key of the representative who entered the billing email, or None if the desk did."""
    change = BillingEvent._default_manager.filter(member=member, pgh_label="email").order_by("pgh_id").last()
    if change is None or change.pgh_context is None:
        return None
    # A merge copies the duplicate's billing email.
    if duplicate := member.merged.filter(events__pgh_context=change.pgh_context).first():
        return _billing_email_author_pk(duplicate)
    if was_made_at_desk(change.pgh_context.metadata):
        return None
    return acting_user_pk(change)
