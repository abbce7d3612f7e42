"""Tests that an application with every field at its limit gets from the form to the admission."""

from random import Random

import pytest
from django.urls import reverse

from applications.models import Application, Vote
from cluster_portal.mail.models import OutgoingMail
from members.models import Area, Member, User
from news.models import Post
from tests.support import factories
from tests.support import longest_values as longest
from tests.support.applications.desk import url

pytestmark = pytest.mark.django_db


def send(client, address: str, data: dict) -> None:
    response = client.post(address, data)
    assert response.status_code == 302, response.context["form"].errors


def test_an_application_with_every_field_at_its_limit_is_admitted(client, coordinator, founders):
    random = Random(1)
    longest.name_the_cluster(random)
    applicant = factories.person(longest.email("vadove"))
    names = longest.texts(random, User, "first_name", "last_name")
    code = {"company_code": factories.company_code(1)}
    organisation = {
        **longest.texts(random, Application, "name", "legal_name", "address"),
        "kind": "company",
        "website": longest.website(longest.limit(Application, "website")),
        "vat_code": "LT100001919017",
    }
    activity = longest.texts(random, Application, "summary_lt", "description_lt")
    motivation = longest.texts(random, Application, "motivation")
    quotation = longest.texts(random, Application, "quotation", "quotation_speaker")
    tags = {"offers": longest.phrases(random), "seeks": longest.phrases(random)}
    contact = {**longest.texts(random, Application, "contact_name"), "contact_email": longest.email("ona")}

    client.force_login(applicant)
    send(client, reverse("applications:new"), code | names)
    application = applicant.applications.get()
    typed_tags = {side: "\n".join(phrases) for side, phrases in tags.items()}
    sections: dict[str, dict] = {
        "organisation": {**organisation, "municipality": "LT-25"},
        "activity": {
            **activity,
            **motivation,
            **quotation,
            **typed_tags,
            "areas": [area.pk for area in Area.objects.all()],
        },
        "contact": contact,
    }
    for section, data in sections.items():
        send(client, reverse("applications:section", args=[application.pk, section]), data)
    send(client, reverse("applications:review", args=[application.pk]), {"consent": "on"})

    client.force_login(coordinator)
    send(client, url(application, "open_voting"), {})
    for founder in founders[:3]:
        client.force_login(founder.voter)
        vote = {"choice": "for", **longest.texts(random, Vote, "comment")}
        send(client, reverse("ballots:detail", args=[application.pk]), vote)
    client.force_login(coordinator)
    send(client, url(application, "admit"), {})

    whole = code | organisation | activity | tags | contact
    member = Member.objects.get(**code)
    assert {name: getattr(member, name) for name in whole} == whole
    assert User.objects.values(*names).get(representations__member=member) == names
    assert Application.objects.values("motivation").get(member=member) == motivation
    post = Post.objects.published().get(member=member)
    post.clean_fields()
    assert member.name in post.title_lt
    assert [text for text in quotation.values() if text not in post.body_lt] == []
    queued = set(OutgoingMail.objects.filter(status="queued").values_list("kind", "to"))
    assert {("member_welcome", applicant.email), ("member_announcement", founders[0].voter.email)} <= queued
