"""Handing the desk over to a successor, and removing the access of a predecessor or an administrator.

Handing over takes no right away, and nobody removes their own access. A mistyped address therefore locks nobody out,
and the last administrator stays. The caller of a step must lock the table of roles.
"""

from typing import Any

from allauth.account.models import EmailAddress
from django import forms
from django.db.models import QuerySet
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop

from cluster_portal.base.saving import save_fields
from cluster_portal.base.text.bilingual import current_language
from cluster_portal.base.text.cleaning import clean_email_address
from cluster_portal.desk.models import Snooze, Task
from cluster_portal.desk.navigation import Link
from cluster_portal.desk.permissions import DeskArea, is_lead_coordinator, works_on
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.identity.current import identity
from cluster_portal.mail.outbox import MailPreview
from members.models import Member, User
from members.people import emails
from members.people.contact_persons import open_invitations
from members.people.email_addresses import users_with_address
from members.people.mail_kinds import name_and_email


def may_remove_access(by: User, person: User) -> bool:
    """Return whether `by` may remove the person from the desk. Only an administrator may remove another one."""
    return is_lead_coordinator(by) and person != by and (by.is_superuser or not person.is_superuser)


def removal_needs_preview(person: User) -> bool:
    """Return whether the person is an administrator or a party to a handover, whom only `RemoveAccess` removes."""
    return person.is_superuser or person.successor_id is not None or person.predecessors.exists()


class ColleagueStep(Step[User]):
    """The base of the steps that start and end on the page "Colleagues"."""

    def back_url(self) -> str:
        return reverse("admin:colleagues")

    def extra_context(self) -> dict[str, Any]:
        return {"back_link": Link(_("Colleagues"), self.back_url())}

    def open_tasks(self) -> QuerySet[Task]:
        return Task.objects.open().filter(assignee=self.record)

    def describe_what_stays(self) -> list[str]:
        """Return sentences about what the step leaves as it is, although it may name the person."""
        sentences = [_("Scheduled news, reminders and votes go on as planned.")]
        cluster = identity()
        contacts = [str(one) for one in (cluster.contact_person, cluster.contact_email, cluster.contact_phone) if one]
        if contacts:
            message = _("The cluster’s public contact stays: %(contact)s. You can change it under Settings.")
            sentences.append(message % {"contact": ", ".join(contacts)})
        held = self.record.representations.select_related("member")
        if roles := [f"{role.member} ({role.get_role_display()})" for role in held]:
            message = _("%(person)s still represents: %(roles)s. You can change that on the member’s page.")
            sentences.append(message % {"person": self.record, "roles": ", ".join(roles)})
        return sentences


class HandOver(ColleagueStep):
    """Give a successor the rights and the open tasks of the lead coordinator who takes the step, its `record`."""

    title = gettext_lazy("Hand over")
    log_message = gettext_noop("Handed the desk over to a successor.")
    prompts = {
        "email": gettext_lazy("Enter an email address, for example, vardas@example.org."),
        "email_again": gettext_lazy("Enter the same address in both fields."),
    }

    email = forms.EmailField(
        label=gettext_lazy("Your successor’s email address"),
        max_length=254,
        help_text=gettext_lazy("Your successor does not need an account yet."),
        widget=forms.EmailInput(attrs={"autocomplete": "off"}),
    )
    email_again = forms.EmailField(
        label=gettext_lazy("The same address again"),
        help_text=gettext_lazy("Whoever reads this mailbox gets all your rights, and can remove your access."),
        widget=forms.EmailInput(attrs={"autocomplete": "off"}),
    )

    @classmethod
    def obstacle(cls, record: User) -> str:
        """Refuse a second handover, so that a wrong address does not keep its rights unnoticed."""
        if record.successor_at_desk is None:
            return ""
        message = _(
            "You have already handed over to %(person)s. To choose somebody else, first remove this person’s access"
            " under “Colleagues”."
        )
        return message % {"person": name_and_email(record.successor_at_desk)}

    def clean_email(self) -> str:
        address = clean_email_address(self.cleaned_data["email"]).lower()
        person = users_with_address(address).first()
        if person == self.record:
            raise forms.ValidationError(_("This is your own address. Enter your successor’s."))
        if person and not person.is_active:
            raise forms.ValidationError(
                _("The account with this address is closed: open it first, on the person’s page.")
            )
        return address

    def clean_email_again(self) -> str:
        address = clean_email_address(self.cleaned_data["email_again"]).lower()
        if address != self.cleaned_data.get("email", address):
            raise forms.ValidationError(str(self.prompts["email_again"]))
        return address

    def _successor_with_rights(self, address: str) -> User:
        """Return the account with this address, or a new one, with the successor's rights. Nothing is saved."""
        person = users_with_address(address).first()
        if person is None:
            person = User(email=address, language=current_language())
            person.set_unusable_password()
        person.is_staff = True
        person.is_superuser = person.is_superuser or self.record.is_superuser
        person.desk_areas = DeskArea.values
        person.desk_until = None
        return person

    def preview(self) -> Preview:
        if self.record.is_superuser:
            sentences = [_("Your successor becomes an administrator of the portal at once.")]
        else:
            sentences = [_("Your successor can at once work on everything and invite colleagues, as you can.")]
        sentences.append(
            _(
                "You keep your access until your successor logs in and removes it. Until then you can undo this:"
                " remove your successor’s access under “Colleagues”."
            )
        )
        if identity().asks_second_factor:
            sentences.append(_("To open the desk, your successor needs two-factor authentication of their own."))
        if count := self.open_tasks().count():
            sentences.append(_("Your open tasks (%(count)s) pass to your successor.") % {"count": count})
        if Snooze.objects.filter(person=self.record).exists():
            sentences.append(_("The to-do items that you have hidden stay hidden from your successor too."))
        if count := _count_valid_invitations(self.record):
            sentences.append(_("The unanswered invitations (%(count)s) stay valid.") % {"count": count})
        address = self.cleaned_data["email"] if self.is_valid() else _("(the address that you enter)")
        mails = MailPreview()
        emails.email_handover(self._successor_with_rights(address), self.record, put=mails)
        return Preview([*sentences, *self.describe_what_stays()], letters=mails.letters)

    def take(self, by: User) -> str:
        """Save the successor, pass the work on, and email the successor and the other staff."""
        successor = self._successor_with_rights(self.cleaned_data["email"])
        if successor.pk:
            # Somebody who gets the desk back no longer has a successor.
            successor.successor = None
            successor.save(update_fields=["is_staff", "is_superuser", "desk_areas", "desk_until", "successor"])
        else:
            successor.save()
            EmailAddress.objects.create(user=successor, email=successor.email, primary=True)
        self.record.predecessors.filter(is_staff=False).update(successor=successor)
        save_fields(self.record, successor=successor)
        self.open_tasks().update(assignee=successor)
        _copy_snoozes(self.record, successor)
        emails.email_handover(successor, by)
        message = _("Handed over to %(person)s. You keep your access until your successor removes it.")
        return message % {"person": name_and_email(successor)}


class RemoveAccess(ColleagueStep):
    """End a person's work at the desk. That completes a handover for a predecessor, and undoes it for a successor."""

    title = gettext_lazy("Remove access")

    def __init__(self, *args: Any, record: User, asked_by: User) -> None:
        self.asked_by = asked_by
        super().__init__(*args, record=record)

    def obstacles(self) -> list[str]:
        if not self.record.is_staff:
            return [_("This person does not work at the desk.")]
        if self.record == self.asked_by:
            return [_("You cannot remove your own access. Hand over, and your successor will remove it.")]
        if not may_remove_access(self.asked_by, self.record):
            return [_("Only an administrator can remove another administrator’s access.")]
        return []

    def preview(self) -> Preview:
        person = self.record
        message = _("%(person)s loses all rights at the desk at once. The account and its history stay.")
        sentences = [message % {"person": name_and_email(person)}]
        if self.asked_by.successor_id == person.pk and not person.successor_at_desk:
            sentences.append(_("This undoes your handover."))
        if person.successor_at_desk not in (None, self.asked_by):
            message = _("This person has handed over to %(person)s, whose access stays.")
            sentences.append(message % {"person": person.successor})
        if count := self.open_tasks().count():
            sentences.append(_("This person’s open tasks (%(count)s) pass to you.") % {"count": count})
        if count := _count_valid_invitations(person):
            if person.successor and works_on(person.successor, DeskArea.MEMBERS):
                message = _("The unanswered invitations (%(count)s) stay valid.")
            else:
                message = _("The unanswered invitations that this person sent from the desk (%(count)s) stop working.")
            sentences.append(message % {"count": count})
        mails = MailPreview()
        emails.email_desk_access_removed(person, self.asked_by, put=mails)
        return Preview([*sentences, *self.describe_what_stays()], letters=mails.letters)

    def take(self, by: User) -> str:
        """Take the person's rights away, pass their work to `by`, and tell them."""
        person = self.record
        save_fields(person, is_staff=False, is_superuser=False)
        person.predecessors.filter(is_staff=True).update(successor=person.successor_at_desk)
        # The invitations of those who have already left rested on this person's rights.
        person.predecessors.update(successor=by)
        self.open_tasks().update(assignee=by)
        if person.successor == by:
            _copy_snoozes(person, by)
        emails.email_desk_access_removed(person, by)
        return _("No longer works at the desk: %(person)s.") % {"person": person}


def _copy_snoozes(predecessor: User, successor: User) -> None:
    """Hide from the successor what the predecessor has hidden. An item that the successor has hidden stays as it is."""
    snoozes = Snooze.objects.filter(person=predecessor).values("source", "record", "until", "snoozed_at")
    Snooze.objects.bulk_create([Snooze(person=successor, **snooze) for snooze in snoozes], ignore_conflicts=True)


def _count_valid_invitations(sender: User) -> int:
    return open_invitations().filter(invited_by=sender).exclude(organisation__status=Member.Status.FORMER).count()
