"""Tests of the texts that the coordinator sends to a prospect from her own mailbox."""

from datetime import timedelta
from urllib.parse import unquote, urlsplit

import pytest
from django.utils import timezone

from applications.prospects.invitations import prepare_invitations
from cluster_portal.mail.models import OutgoingMail
from members.models import Area
from tests.support import factories
from tests.support.clock import in_days

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(
    ("language", "joining", "notice", "refusal"),
    [
        ("lt", "/kaip-prisijungti/", "/asmens-duomenys/", "atsakykite „ne“"),
        ("en", "/en/how-to-join/", "/en/personal-data/", "reply “no”"),
    ],
)
def test_each_text_has_the_source_the_notice_and_the_way_to_refuse(
    client, settings, language, joining, notice, refusal
):
    event = factories.event(admits_guests=True)
    to_apply, to_event = prepare_invitations(factories.prospect(language=language, met_at="R&D <dienos>"))
    assert settings.SITE_URL + joining in to_apply.text
    assert f"/{event.slug}/" in to_event.text
    for invitation in (to_apply, to_event):
        for words in ("R&D <dienos>", f"{settings.SITE_URL}{notice}#galimi-nariai", refusal):
            assert words in invitation.text
    assert 'id="galimi-nariai"' in client.get(notice).text


def test_typed_text_cannot_add_a_recipient_to_the_link():
    [invitation] = prepare_invitations(
        factories.prospect(email="a?cc=b+c@example.org", met_at="A&bcc=d@example.org #1")
    )
    link = urlsplit(invitation.mailto_url)
    fields = dict(map(unquote, field.split("=")) for field in link.query.split("&"))
    assert unquote(link.path) == "a?cc=b+c@example.org"
    assert fields == {"subject": invitation.subject, "body": invitation.text.replace("\n", "\r\n")}


def test_the_event_is_the_next_one_for_which_a_guest_can_register():
    soon = timezone.now() + timedelta(days=2)
    factories.event("be-sveciu", admits_guests=False, starts_at=soon)
    factories.event("juodrastis", admits_guests=True, starts_at=soon, status="draft")
    factories.event("atsauktas", admits_guests=True, starts_at=soon, cancelled_at=timezone.now())
    factories.event("pavelavus", admits_guests=True, starts_at=soon, last_day=in_days(-1))
    factories.event("grupei", admits_guests=True, starts_at=soon, invited_area=Area.objects.first())
    factories.event("velesnis", admits_guests=True, starts_at=soon + timedelta(days=20))
    event = factories.event(admits_guests=True)
    assert [invitation.event for invitation in prepare_invitations(factories.prospect())] == [None, event]


def test_only_an_open_prospect_is_offered_invitations_and_the_portal_sends_none(desk, applicant):
    def offers_invitation(**fields) -> bool:
        prospect = factories.prospect(**fields)
        return "atsakykite" in desk.get(f"/admin/applications/prospect/{prospect.pk}/").text

    assert offers_invitation(email="a@example.org")
    assert offers_invitation()
    assert not offers_invitation(email="b@example.org", has_declined=True)
    assert not OutgoingMail.objects.exists()
    assert not offers_invitation(email="c@example.org", application=factories.submitted(applicant))
