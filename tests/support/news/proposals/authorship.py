"""An author's proposals with their queued emails."""

from django.utils import timezone

from cluster_portal.mail.models import Content, OutgoingMail
from news.proposals.emails import notify_author_of_publication, notify_author_of_return
from tests.support import factories
from tests.support.news.proposals.factories import picture, proposal


def queued(topic, person):
    content = Content.objects.create(subject="Tema", text="Tekstas")
    return OutgoingMail.objects.create(
        key=topic, topic=topic, series=topic, to=person.email, content=content, due_at=timezone.now()
    )


def write(member, author):
    """Give the author a returned proposal with a picture and a published one, each with its email in the queue."""
    returned = proposal(member, author, picture=picture(), returned_at=timezone.now(), note="Trūksta kainos.")
    post = factories.call(f"{member.pk}-{author.pk}", member=member, author=author, is_from_member=True)
    notify_author_of_return(returned, returned.note)
    notify_author_of_publication(post)
