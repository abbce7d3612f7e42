"""Tests of applying without interests, whether the cluster has none or the applicant chooses none."""

import re

from django.urls import reverse

from applications.form.sections import section_url
from applications.workflow import admission, balloting, joining, voting
from cluster_portal.mail.models import OutgoingMail
from members.models import Area
from tests.support import factories

MENTION = re.compile(r"interes\w+ klasteryje|id_areas|žodyn", re.IGNORECASE)


def test_an_applicant_is_admitted_without_a_word_about_interests(client, applicant, coordinator, founders):
    def visit(user, url):
        client.force_login(user)
        response = client.get(url)
        assert response.status_code == 200, url
        assert MENTION.findall(response.text) == [], url

    Area.objects.all().delete()
    application = factories.application(applicant, summary_lt="")
    activity = section_url(application, "activity")
    visit(applicant, activity)
    saved = client.post(activity, {"summary_lt": "Kepame duoną.", "offers": "duona", "motivation": "Norime."})
    assert saved.url == section_url(application, "review")
    visit(applicant, saved.url)

    application = balloting.open_voting(joining.submit(application, applicant), coordinator)
    visit(founders[0].voter, reverse("ballots:detail", args=[application.pk]))
    for founder in founders[:3]:
        voting.cast_vote(application, founder.voter, "for")
    admission.admit(application, coordinator)

    application.refresh_from_db()
    assert application.member is not None
    assert application.member.offers == ["duona"]
    visit(applicant, application.member.get_absolute_url())
    assert [mail.subject for mail in OutgoingMail.objects.all() if MENTION.search(mail.text)] == []


def test_an_applicant_need_not_join_the_clusters_only_working_group(client, applicant):
    Area.objects.exclude(pk__in=Area.objects.all()[:1]).delete()
    draft = factories.application(applicant)
    client.force_login(applicant)
    saved = client.post(section_url(draft, "activity"), {"summary_lt": "Kepame duoną.", "motivation": "Norime."})
    assert saved.status_code == 302
    assert not joining.submit(draft, applicant).areas.exists()
