"""A member's billing email and its class of fee: the forms that change them, and what follows a person's changes."""

from typing import ClassVar

from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from members.models import Billing, Member
from members.people.represented import was_removed
from members.people.shutting_out import Loss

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


def forget_removed_person(loss: Loss) -> None:
    """Clear the billing email if it belongs to a representative who was removed, or whose account was closed.

    A replaced contact address stays, because it may be the accounting office's. A former member may still owe.
    """
    billing = billing_of(loss.member)
    if loss.is_whole_membership or billing.email.lower() not in loss.addresses:
        return
    if was_removed(billing.email, loss.member):
        billing.email = ""
        billing.save(update_fields=["email"])
