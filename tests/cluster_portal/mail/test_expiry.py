"""Tests that an email is not sent after its code or link has expired."""

from datetime import timedelta
from importlib import import_module

import pytest
from allauth.core.context import request_context
from django.apps import apps
from django.db.models import F

from cluster_portal.mail import delivery, outbox
from cluster_portal.mail.kinds import KINDS
from cluster_portal.mail.models import Content, OutgoingMail
from cluster_portal.mail.words import default_wording
from members.accounts.adapter import AccountAdapter
from members.models import MemberInvitation
from members.people import emails
from news.mail.confirmations import ask_to_confirm_subscription
from tests.support import factories
from tests.support.mail.sink import queued, state

pytestmark = pytest.mark.django_db
LINK = "https://example.org/"


def about_account(template, **context):
    return lambda person: AccountAdapter().send_mail(template, person.email, context)


def invite(person):
    invitation = MemberInvitation(
        pk=1, organisation=factories.member(), email=person.email, invited_by=person, role="editor"
    )
    emails.email_invitation(invitation, None, "an-invitations-secret")


EXPIRING = {
    "log-in": (about_account("account/email/login_code", code="ABC"), timedelta(minutes=10)),
    "enquiry": (lambda person: emails.email_code_to_message_author(person.email, "ABC"), timedelta(hours=1)),
    "address": (about_account("account/email/email_confirmation", activate_url=LINK), timedelta(days=3)),
    "password": (about_account("account/email/password_reset_key", password_reset_url=LINK), timedelta(days=3)),
    "stopped change": (about_account("members/emails/change_stopped", password_reset_url=LINK), timedelta(days=3)),
    "second factor": (lambda person: emails.email_second_factor_reset_link(person, person, "/"), timedelta(days=3)),
    "subscription": (lambda person: ask_to_confirm_subscription(person.email, "lt"), timedelta(days=7)),
    "invitation": (invite, timedelta(days=7)),
}


def grow_older(by):
    OutgoingMail.objects.update(created_at=F("created_at") - by)


@pytest.mark.parametrize("is_upgraded", [False, True])
@pytest.mark.parametrize(("write", "valid_for"), EXPIRING.values(), ids=EXPIRING)
def test_a_code_is_tried_until_it_expires_and_never_afterwards(sink, coordinator, rf, write, valid_for, is_upgraded):
    with request_context(rf.get("/")):
        write(coordinator)
    mails = OutgoingMail.objects.all()
    if is_upgraded:
        mails.update(valid_for=None)
        import_module("cluster_portal.mail.migrations.0005_valid_for").set_valid_for(apps, None)
    grow_older(valid_for - timedelta(minutes=5))
    sink.at_data = "451 Later"
    delivery.deliver_due()
    assert outbox.resend(mails) == 1
    grow_older(timedelta(minutes=5))
    sink.at_data = "250 OK"
    assert (outbox.resend(mails), delivery.deliver_due(), Content.objects.count()) == (0, 0, 0)
    assert mails.get().status == ("discarded" if mails.get().urgent else "failed")


def test_a_code_that_expires_during_a_run_is_not_sent(sink):
    mail = queued(urgent=True, valid_for=timedelta(minutes=10))
    delivery.deliver_due(once_connected=lambda: grow_older(timedelta(minutes=10)))
    assert (state(mail)[0], sink.received) == ("discarded", [])


@pytest.mark.parametrize("status", ["failed", "uncertain"])
def test_the_desk_does_not_send_an_expired_email_again_and_says_why(client, coordinator, status):
    mail = queued(status=status, valid_for=timedelta())
    client.force_login(coordinator)
    client.post("/admin/mail/outgoingmail/resend/", {"mails": mail.pk, "confirmed": "1"})
    assert state(mail)[0] == status
    assert "nebegalioja" in client.get(f"/admin/mail/outgoingmail/{mail.pk}/change/").text


def test_every_kind_that_may_carry_a_code_says_how_long_it_is_valid():
    lasting = {
        kind.template
        for kind in KINDS.values()
        if kind.valid_for is None
        and (kind.urgent or kind.placeholder("code") or " is valid " in default_wording(kind, "en").text)
    }
    # Nothing in these expires.
    assert lasting == {"account/email/unknown_account", "mail/emails/test", "news/emails/confirm_registration"}
