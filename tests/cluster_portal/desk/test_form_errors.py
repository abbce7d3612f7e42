"""Test that every desk page displays all errors of its forms."""

from collections import Counter
from collections.abc import Iterator
from io import StringIO
from typing import Any
from urllib.parse import urlsplit

import pytest
from django.contrib.admin import site
from django.contrib.admin.helpers import ActionForm
from django.core.management import call_command
from django.db import connection
from django.forms import BaseForm, BaseFormSet
from django.forms.formsets import ManagementForm
from django.urls import reverse

from applications.models import AdmissionTerms, Question
from members.models import Fee, FeeSettings, Member, User
from news.models import Post
from tests.support.desk_pages import HOUSEKEEPING
from tests.support.page_parser import Page
from tests.support.savepoints import taken_back
from tests.support.urls import name_of

# Visit an application in each stage, as the stages offer different steps. One record is enough for other pages.
STAGES = {"admin:applications_application_overview": 8, "admin:question": 2}


@pytest.fixture
def refused(monkeypatch) -> list[str]:
    """Add an error to every submitted field, form and formset, and return the list that collects the messages."""
    words: list[str] = []

    def refuse(form: Any, clean: Any = BaseForm.full_clean) -> None:
        clean(form)
        # Users type nothing into these two forms.
        if form.is_bound and not isinstance(form, ManagementForm | ActionForm):
            for name in (None, *form.fields):
                words.append(f"«{type(form).__name__} {form.add_prefix(name or '')}»")
                form.add_error(name, words[-1])

    def refuse_all(forms: Any, clean: Any = BaseFormSet.full_clean) -> None:
        clean(forms)
        if forms.is_bound:
            words.append(f"«{type(forms).__name__} {forms.prefix}»")
            forms._non_form_errors.append(words[-1])

    monkeypatch.setattr(BaseForm, "full_clean", refuse)
    monkeypatch.setattr(BaseFormSet, "full_clean", refuse_all)
    return words


def first_pages(person: User) -> Iterator[str]:
    """Yield the URLs to start from: the user's account, each model's forms, and pages that need a selection."""
    yield reverse("admin:members_user_change", args=[person.pk])
    # These models have no forms of Django's, and the links of their own pages lead to all steps.
    yield reverse("admin:fees")
    yield reverse("admin:questions")
    yield reverse("admin:applications_admissionterms_changelist")
    for model in [model for model in site._registry if model not in (AdmissionTerms, Fee, FeeSettings, Question)]:
        page = f"admin:{model._meta.app_label}_{model._meta.model_name}"
        yield reverse(f"{page}_add")
        for record in model._base_manager.all()[:1]:
            yield reverse(f"{page}_change", args=[record.pk])
    kept, other = Member.objects.filter(is_founder=False)[:2]
    yield f"{reverse('admin:members_member_merge', args=[kept.pk])}?other={other.pk}"
    yield f"{reverse('admin:news_post_publish')}?post={Post.objects.earliest('pk').pk}"


def test_whatever_a_form_of_the_desk_refuses_its_page_says(db, client, refused):
    call_command("seed_demo", stdout=StringIO(), stderr=StringIO())
    connection.check_constraints()  # Otherwise the demo's rows would be checked again after every form.
    person = User.objects.get(email="coordinator@example.org")
    client.force_login(person)
    waiting = [*first_pages(person), HOUSEKEEPING]
    seen: Counter[str] = Counter()
    silent = []
    for address in waiting:
        name = name_of(urlsplit(address).path)
        if not name.startswith("admin:") or seen[name] >= STAGES.get(name, 1):
            continue
        answer = client.get(address, follow=True)
        if answer.status_code != 200 or "html" not in answer["Content-Type"]:
            # Reading a download to its end closes its file.
            answer.getvalue()
            continue
        seen[name] += 1
        page = Page(address, answer.content.decode(), "a")
        waiting += [link for link in dict.fromkeys(page.links) if link not in waiting]
        for form in page.forms:
            if form.method == "post" and name_of(urlsplit(form.address).path).startswith("admin:"):
                form.fields.pop("_preview", None)  # A browser submits only one of the buttons.
                refused.clear()
                with taken_back():
                    said = client.post(form.address, form.fields, follow=True).content.decode()
                silent += [(form.address, words) for words in refused if words not in said]
    assert silent == []
    assert {"admin:members_member_change", "admin:members_member_merge", "admin:applications_application_admit"} <= {
        *seen
    }
