"""Tests of a proposal's picture: uploading, replacing and removing it, and who may open it."""

from datetime import timedelta

import pytest
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from news.models import Picture, Proposal
from news.pictures import delete_abandoned_uploads
from news.proposals import forms
from tests.support import factories
from tests.support.clients import browser_of
from tests.support.markup import markup
from tests.support.news.proposals.proposing import LIST, NEW, NEWS, edit_url, editor_of, form_data, photo

pytestmark = pytest.mark.django_db


@pytest.fixture
def illustrated(signed_in):
    signed_in.post(NEW, {**NEWS, "picture_file": photo(), "picture_description": "Cechas"})
    return Proposal.objects.get()


def test_only_the_author_and_the_staff_for_news_can_open_the_picture(signed_in, illustrated):
    visitors = {
        "author": signed_in,
        "news staff": browser_of(factories.person(is_staff=True, desk_areas=["news"])),
        "other staff": browser_of(factories.person(is_staff=True, desk_areas=["members"])),
        "colleague": browser_of(editor_of(illustrated.member)),
        "stranger": Client(),
    }
    url = illustrated.picture.file.url
    admitted = {name for name, visitor in visitors.items() if b"WEBP" in visitor.get(url).getvalue()}
    assert admitted == {"author", "news staff"}


def test_the_picture_of_a_proposal_that_has_waited_long_is_not_abandoned(illustrated):
    Picture.objects.update(created_at=timezone.now() - timedelta(days=60))
    delete_abandoned_uploads()
    assert Proposal.objects.get().picture == illustrated.picture


def test_a_picture_is_kept_after_an_error_and_a_double_press_stores_it_once(signed_in):
    refused = signed_in.post(NEW, {**NEWS, "picture_file": photo((1600, 800))})
    assert list(refused.context["form"].errors) == ["picture_description"]
    assert not Picture.objects.exists()
    for _ in range(2):
        signed_in.post(NEW, form_data(refused, picture_description="Cechas"))
    picture = Picture.objects.get()
    assert (Proposal.objects.get().picture, picture.alt_lt) == (picture, "Cechas")
    assert picture.name.endswith("-1440x720.webp")
    assert default_storage.exists(picture.small.name)


def test_a_proposal_whose_picture_is_missing_can_be_sent_again(signed_in, illustrated):
    default_storage.delete(illustrated.picture.name)
    signed_in.post(NEW, {**NEWS, "picture_file": photo(), "picture_description": "Cechas"})
    assert Proposal.objects.count() == 2


def test_the_same_text_with_another_picture_is_another_proposal(signed_in):
    for size in ((300, 200), (200, 300)):
        signed_in.post(NEW, {**NEWS, "picture_file": photo(size), "picture_description": "Cechas"})
    names = [proposal.picture.name for proposal in Proposal.objects.all()]
    assert [name.rpartition("-")[2] for name in names] == ["300x200.webp", "200x300.webp"]


def test_a_file_that_is_no_picture_and_a_description_without_a_picture_are_refused(signed_in):
    for upload in ({"picture_file": SimpleUploadedFile("a.jpg", b"Tekstas")}, {}):
        refused = signed_in.post(NEW, {**NEWS, **upload, "picture_description": "Cechas"})
        assert list(refused.context["form"].errors) == ["picture_file"]
        assert "<details open>" in markup(refused)


def test_a_picture_can_be_described_again_replaced_and_removed(signed_in, illustrated):
    def correct(**changes):
        url = edit_url(illustrated)
        assert signed_in.post(url, form_data(signed_in.get(url), **changes)).url == LIST

    correct(picture_description="Staklės")
    assert (Picture.objects.get(), Picture.objects.get().alt_lt) == (illustrated.picture, "Staklės")
    correct(picture_file=photo())
    assert Proposal.objects.get().picture == Picture.objects.get() != illustrated.picture
    correct(remove_picture="on")
    assert not Picture.objects.exists()


def test_too_many_uploads_are_refused_but_a_text_without_a_picture_is_not(signed_in, illustrated, monkeypatch):
    monkeypatch.setattr(forms, "PICTURES_AN_HOUR", 1)
    refused = signed_in.post(NEW, {**NEWS, "picture_file": photo(), "picture_description": "Staklės"})
    assert "Bandykite po valandos" in markup(refused)
    assert signed_in.post(NEW, form_data(refused, picture_description="")).url == LIST


def test_a_second_tab_does_not_bring_back_the_old_description(signed_in, illustrated):
    url = edit_url(illustrated)
    opened = signed_in.get(url)
    signed_in.post(url, form_data(opened, picture_description="Salė"))
    warned = signed_in.post(url, form_data(opened, title="Kitas"))
    assert Picture.objects.get().alt_lt == "Salė"
    signed_in.post(url, form_data(warned))
    assert Proposal.objects.values_list("title", "picture__alt_lt").get() == ("Kitas", "Salė")
