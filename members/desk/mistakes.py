"""Removing an organisation from the register that was entered by mistake and was never a member.

Its record is kept for the history, with a status that `Member.objects` excludes. No list or figure can therefore count
it.
"""

from collections.abc import Callable

from django import forms
from django.db import transaction
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.desk.steps import Preview
from members.certificates import revoke_certificate
from members.desk.steps.base import NOT_TOLD
from members.fees import register_corrections
from members.fees.desk.membership import TouchesFees
from members.models import Departure, Member, MembershipStep, RecordChange, User
from members.people import access
from members.people.invitations import revoke_invitation

# Other apps add functions to these lists in `contents.py`. Each function receives the member.
# An obstacle returns the reason why the member cannot be removed as a mistake, or an empty string.
OBSTACLES: list[Callable[[Member], str]] = []
# An effect returns the preview's sentences about the app's records.
EFFECTS: list[Callable[[Member], list[str]]] = []
# A detacher removes the member from the app's records.
DETACHERS: list[Callable[[Member], None]] = []


class EnteredByMistake(TouchesFees):
    """The step that removes a wrongly entered member from the register.

    The caller must lock the tables of members and roles before loading the record.
    """

    title = gettext_lazy("Entered by mistake")
    button = gettext_lazy("Remove it from the register")
    done = gettext_lazy("The organisation has been removed from the register. Its history is kept.")
    is_final = True

    prompts = {"reason": gettext_lazy("Give the reason: it stays on record.")}

    reason = forms.CharField(label=gettext_lazy("Reason"), max_length=500)

    @classmethod
    def obstacle(cls, member: Member) -> str:
        """Return why the member cannot be removed as a mistake, or an empty string if it can."""
        if member.is_founder:
            return _("A founder cannot be removed as a mistake. If it has left, end its membership instead.")
        if member.is_coordinator:
            return _("The member coordinates the cluster: appoint another coordinator first.")
        for obstacle in OBSTACLES:
            reason = obstacle(member)
            if reason:
                return reason
        return ""

    def obstacles(self) -> list[str]:
        found = super().obstacles() or self.describe_hidden_fees(self.record)
        return found or register_corrections.describe_blocking_payments(self.record)

    def preview(self) -> Preview:
        member = self.record
        sentences = [
            _("Use this only for an organisation that was never a member. If it has left, end its membership instead."),
            _("It disappears from the directory, the search, all lists and downloads, and the figures of every year."),
        ]
        if member.company_code:
            message = _("The company code %(code)s is free again, for a new member, an import or an application.")
            sentences.append(message % {"code": member.company_code})
        people = User.objects.filter(representations__member=member).distinct()
        if people:
            message = _("These people no longer represent it, and keep their accounts: %(people)s.")
            sentences.append(message % {"people": ", ".join(map(str, people))})
        sentences.append(_("Its invitations and waiting requests end, and its contact person is erased."))
        if member.photos.exists():
            sentences.append(_("Its photographs are deleted."))
        for certificate in member.certificates.filter(revoked_at=None):
            sentences.append(_("Certificate no. %(number)s will be revoked.") % {"number": certificate.number})
        sentences += access.describe_access_loss(access.access_loss_for_membership(member, leaves=True))
        for effects in EFFECTS:
            sentences += effects(member)
        sentences += register_corrections.describe_waiving(member)
        sentences.append(str(NOT_TOLD))
        sentences.append(_("Its history is kept, with your name and the reason. This cannot be undone."))
        return Preview(sentences)

    @transaction.atomic
    def take(self, by: User) -> str:
        """Remove a wrongly entered member from the register, and return the success message.

        Its row stays, with the status "mistake". Its open requests are closed, its certificates are revoked, its fees
        are waived, its photographs are deleted and its people lose access.
        """
        member = self.record
        reason = self.cleaned_data["reason"]
        MembershipStep.objects.create(
            member=member, kind=MembershipStep.Kind.MISTAKE, day=timezone.localdate(), reason=reason, by=by
        )
        _close_open_requests(member, by)
        for certificate in member.certificates.filter(revoked_at=None):
            revoke_certificate(certificate, by)
        access.apply_access_loss(access.access_loss_for_membership(member, leaves=True))
        member.representatives.all().delete()
        member.photos.all().delete()
        register_corrections.waive_all_member_fees(member)
        _mark_as_mistake(member)
        for detach in DETACHERS:
            detach(member)
        return str(self.done)


def _close_open_requests(member: Member, by: User) -> None:
    """Revoke the member's open invitations, and refuse its pending requests for access, changes or leaving.

    An unanswered yearly request to confirm the member's data is deleted.
    """
    for invitation in member.memberinvitations.filter(accepted_at=None, revoked_at=None):
        revoke_invitation(invitation, by)
    member.memberaccessrequests.filter(answered_at=None).update(role="", answered_by=by, answered_at=timezone.now())
    for request in (RecordChange.waiting_of(member), Departure.waiting_of(member)):
        if request:
            request.decide(request.Outcome.REFUSED, by)
            request.save()
    member.confirmations.filter(confirmed_at=None).delete()


def _mark_as_mistake(member: Member) -> None:
    """Set the status to "mistake" and clear the member's codes and contact persons.

    The codes remain in the history. The contact persons are cleared because a later erasure of personal data would not
    find this record.
    """
    member.status = Member.Status.MISTAKE
    member.company_code = ""
    member.vat_code = ""
    member.contact_name = ""
    member.contact_email = ""
    member.contact_phone = ""
    member.public_contact = ""
    member.save()
