"""Tests of the download, the erasure and the retention period of proposals and of the authorship of posts."""

from datetime import timedelta

import pytest
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from cluster_portal.mail.models import OutgoingMail
from cluster_portal.operations.backup.files import referenced_file_paths
from cluster_portal.operations.retention import RULES
from members.privacy.erasure import anonymise, describe_erasure_effects
from news.models import Picture, Post, Proposal
from news.tasks import mail_new_posts
from tests.support import factories
from tests.support.forms import filled_in
from tests.support.members.privacy import ADDRESS, NAME, downloaded, named_in
from tests.support.news.access import represent
from tests.support.news.answers import answer, logged_in
from tests.support.news.proposals.authorship import queued, write
from tests.support.news.proposals.factories import picture, proposal

pytestmark = pytest.mark.django_db


@pytest.fixture
def ona(alfa):
    author = represent(alfa, "ona")
    write(alfa, author)
    return author


def test_the_author_downloads_what_she_wrote_and_the_main_representative_only_that_it_exists(alfa, ona):
    hers = downloaded(logged_in("ona"))[0]["person"]
    [row] = hers["proposals"]
    assert (row["title"], row["note"]) == ("Naujos lazerio staklės", "Trūksta kainos.")
    assert (row["picture_file"], row["picture_alt_lt"]) == (Picture.objects.get().name, "Staklės")
    assert [post["title_lt"] for post in hers["proposed_posts"]] == ["Stendas"]

    factories.call("juodrastis", title_lt="Juodraštis", status="draft", member=alfa, author=ona, is_from_member=True)
    represent(alfa, "vadovas", "owner")
    his = downloaded(logged_in("vadovas"))[0]
    [organisation] = his["organisations"]
    assert [set(row) for row in organisation["proposals"]] == [{"sent_at", "kind", "returned_at"}]
    assert [post["title_lt"] for post in organisation["proposed_posts"]] == ["Stendas"]
    assert his["person"]["proposals"] == his["person"]["proposed_posts"] == []


def test_an_erasure_deletes_her_proposals_and_leaves_the_post_to_the_member(alfa, ona):
    colleagues = proposal(alfa, represent(alfa, "jonas"))
    announced = " ".join(describe_erasure_effects(ona))
    assert "1 dar nepaskelbtas šio asmens pasiūlytas įrašas" in announced
    assert "lieka kaip nario įrašai" in announced
    anonymise(ona)
    assert (list(Proposal.objects.all()), Picture.objects.count()) == ([colleagues], 0)
    assert list(Post.objects.values_list("member", "is_from_member", "author")) == [(alfa.pk, True, None)]
    assert set(OutgoingMail.objects.values_list("status", "content")) == {("discarded", None)}


def test_no_table_names_the_author_after_her_erasure_whatever_the_desk_has_decided(desk, alfa):
    """Her name is in everything that she typed and was not published. Every column is searched, sealed ones too."""
    author = represent(alfa, ADDRESS.partition("@")[0], first_name="Žygimantė", last_name=NAME)
    returned = proposal(alfa, author, title=f"Kalba {NAME}", body=ADDRESS, picture=picture(NAME))
    desk.post(reverse("admin:news_post_proposal_return", args=[returned.pk]), {"note": f"Ačiū, {NAME}."})
    review = reverse("admin:news_post_proposal", args=[proposal(alfa, author, "call").pk])
    desk.post(review, filled_in(desk.get(review), "seen"))
    mail_new_posts()
    represent(factories.member("Beta"), "beta")
    answer(Post.objects.get(), "beta", "Galime padėti.")
    assert OutgoingMail.objects.filter(to=ADDRESS).count() == 3
    assert {"news_proposal", "news_picture", "mail_content"} <= named_in()

    anonymise(author)
    assert named_in() == set()
    assert "Alfa" in Client().get(Post.objects.get().get_absolute_url()).text


def test_backups_and_the_move_of_files_include_the_picture(ona):
    shown = Proposal.objects.get().picture
    assert referenced_file_paths() == {f"media/{shown.name}", f"media/{shown.small.name}"}


def test_what_nobody_has_touched_for_the_period_is_erased(alfa):
    author = represent(alfa, "ona")
    now = timezone.now()
    long_ago = now - timedelta(days=102)
    proposal(alfa, author, title="Waiting", sent_at=long_ago)
    proposal(alfa, author, title="Returned", sent_at=long_ago, returned_at=long_ago, note="Ne.")
    proposal(alfa, author, title="Just returned", sent_at=long_ago, returned_at=now, note="Ne.")
    proposal(alfa, author, title="Just sent")
    hers = {"member": alfa, "author": author, "is_from_member": True}
    closed = factories.call("closed", published_at=long_ago, answer_by=long_ago.date(), **hers)
    factories.event("old", published_at=long_ago, **hers)
    still_open = factories.call("open", published_at=long_ago, **hers)
    factories.event("new", **hers)
    old_mail = queued(f"proposal:{closed.topic}", author)
    OutgoingMail.objects.filter(pk=old_mail.pk).update(created_at=long_ago)
    new_mail = queued(f"proposal:{still_open.topic}", author)

    rule, period = RULES["proposals"], timedelta(days=100)
    assert (rule.count(period), rule.erase(period), rule.count(period)) == (4, 4, 0)
    assert {one.title for one in Proposal.objects.all()} == {"Just returned", "Just sent"}
    assert {post.slug for post in Post.objects.filter(author=author)} == {"open", "new"}
    assert Post.objects.filter(member=alfa, is_from_member=True).count() == 4
    assert list(OutgoingMail.objects.filter(to=author.email)) == [new_mail]
