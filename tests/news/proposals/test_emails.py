"""Tests of the emails to a proposal's author."""

import pytest

from cluster_portal.mail.models import OutgoingMail
from news.models import Post
from news.tasks import EMAILED_POST_AGE_MAX, mail_new_posts
from tests.support import factories
from tests.support.news.access import represent


@pytest.mark.django_db
def test_the_author_hears_once_of_a_post_that_grew_old_while_no_worker_ran():
    member = factories.member()
    post = factories.event(member=member, author=represent(member, "ona"), is_from_member=True)
    Post.objects.update(published_at=post.published_at - EMAILED_POST_AGE_MAX, mailed_at=None)
    mail_new_posts()
    OutgoingMail.objects.all().recall()
    mail_new_posts()
    assert OutgoingMail.objects.values_list("kind", "to").get() == ("proposal_published", "ona@example.org")
