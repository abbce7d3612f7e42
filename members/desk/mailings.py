"""The desk's pages for writing, previewing and sending an email to members."""

from typing import TYPE_CHECKING, Any, ClassVar

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.options import IncorrectLookupParameters
from django.core.exceptions import SuspiciousOperation
from django.db import models
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.urls import URLPattern, path, reverse
from django.utils.html import format_html
from django.utils.translation import gettext, gettext_noop, ngettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.forms.editing import EditForm
from cluster_portal.desk.admin import DeskAdmin
from cluster_portal.desk.filters import filter_of
from cluster_portal.desk.permissions import DeskArea
from cluster_portal.mail.kinds import EmailKind
from cluster_portal.mail.models import TEST, OutgoingMail
from cluster_portal.mail.views import framed
from cluster_portal.mail.words import faults
from members.mailings import MailingRefused, letters_to, obstacle, reach, seen, send, send_test
from members.models import Mailing, Member, Representative
from members.permissions import signed_in

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

# The typed text is validated against this kind of email, which allows no placeholders.
WITHOUT_PLACEHOLDERS = EmailKind("", "", ())
MEMBERS_SHOWN = 20


def members_context(members: models.QuerySet[Member]) -> dict[str, Any]:
    """Return template context: `members` has the first MEMBERS_SHOWN members, and `member_count` counts them all."""
    return {"members": members[:MEMBERS_SHOWN], "member_count": members.count()}


class MailingForm(EditForm):
    """The form for an email to members. It needs a subject and a text in at least one language."""

    roles = forms.MultipleChoiceField(
        label=_("To everybody with a role"),
        choices=Representative.Role.choices,
        widget=forms.CheckboxSelectMultiple,
        required=False,
        help_text=_("If none is chosen, one person of each member gets it."),
    )
    untranslated = forms.ChoiceField(
        label=_("Whoever reads the other language"), choices=Mailing.Untranslated.choices, required=False
    )

    class Meta:
        model = Mailing
        fields = ("subject_lt", "text_lt", "subject_en", "text_en", "untranslated", "roles", "duty")
        labels: ClassVar = {"subject_lt": _("Subject"), "text_lt": _("Text")}
        help_texts: ClassVar = {
            "text_lt": _("An empty line begins a new paragraph. A link is written as [words](https://…)."),
            "duty": _(
                "Only for notices that members must receive, for example, “required by the statutes”. It also goes to"
                " people who have turned off the coordinator’s emails, and says why."
            ),
        }

    def clean(self) -> dict[str, Any]:
        """Require a subject and a text together, in at least one language, and refuse placeholders such as {name}."""
        super().clean()
        cleaned = self.cleaned_data
        for language in ("lt", "en"):
            subject = cleaned.get(f"subject_{language}", "")
            text = cleaned.get(f"text_{language}", "")
            if bool(subject) != bool(text):
                missing = "text" if subject else "subject"
                self.add_error(f"{missing}_{language}", _("The email needs both a subject and a text."))
            for fault in faults(WITHOUT_PLACEHOLDERS, subject, text):
                self.add_error(f"text_{language}", fault)
        if not cleaned.get("text_lt") and not cleaned.get("text_en") and not self.errors:
            self.add_error("text_lt", _("Write the text in at least one language."))
        return cleaned


@admin.register(Mailing)
class MailingAdmin(DeskAdmin):
    """The admin for emails to members. Drafts can be edited and deleted, but sent emails cannot."""

    section = "mail"
    area = DeskArea.MEMBERS
    form = MailingForm
    list_title = _("Emails to members")
    add_title = _("New email to members")
    change_title = _("Email to members")
    list_display = ["__str__", "author", "created_at", "sent_at", "removal"]
    list_select_related = ["author"]
    search_fields = ["subject_lt", "subject_en"]
    search_help_text = _("Search by subject")
    change_form_template = "admin/members/mailing/change_form.html"
    fieldsets: ClassVar = [
        (None, {"fields": ["subject_lt", "text_lt"]}),
        (
            _("More"),
            {"fields": ["subject_en", "text_en", "untranslated", "roles", "duty"], "classes": ["collapse"]},
        ),
    ]

    @admin.display(description=_("draft"))
    def removal(self, mailing: Mailing) -> str:
        """Return a link to the page that deletes the draft, for a list column, or "" if the email has been sent."""
        if mailing.sent_at:
            return ""
        url = reverse("admin:members_mailing_delete", args=[mailing.pk])
        return format_html('<a href="{}">{}</a>', url, gettext("Delete the draft …"))

    def lookups(self, request: HttpRequest) -> set[str]:
        """Return the allowed URL filter parameters, including `sent_at__gte`, which a link in a report uses."""
        return super().lookups(request) | {"sent_at__gte"}

    def has_change_permission(self, request: HttpRequest, obj: Mailing | None = None) -> bool:
        """Make an email read-only once it has been sent."""
        return super().has_change_permission(request, obj) and (obj is None or not obj.sent_at)

    def has_delete_permission(self, request: HttpRequest, obj: Mailing | None = None) -> bool:
        """Allow deleting an email that is still a draft. Return False without `obj`, which disables bulk deletion."""
        return obj is not None and self.has_change_permission(request, obj)

    def get_urls(self) -> list[URLPattern]:
        """Add the URLs of the page that previews and sends an email, and of the rendered email within that page."""
        wrap = self.admin_site.admin_view
        return [
            path("<int:pk>/send/", wrap(self.send_view), name="members_mailing_send"),
            path("<int:pk>/letter/<slug:language>/", wrap(self.letter_view), name="members_mailing_letter"),
            *super().get_urls(),
        ]

    def save_model(self, request: HttpRequest, obj: Mailing, form: forms.ModelForm, change: bool) -> None:
        """Save the draft email. For a new draft, also set the user as its author and choose the members it goes to.

        Those members are selected by the member list's search and filters in the request's query string.
        """
        if change:
            return super().save_model(request, obj, form, change)
        obj.author = signed_in(request)
        super().save_model(request, obj, form, change)
        obj.members.set(self.members_for_new_mailing(request))

    def members_for_new_mailing(self, request: HttpRequest) -> models.QuerySet[Member]:
        """Return the members that a new email goes to, chosen by the member list's search and filters in the URL.

        Only active members are returned, unless the URL filters by status. Invalid filters select no members.
        """
        if not filter_of(request.GET):
            return Member.objects.public()
        try:
            changelist = self.admin_site.get_model_admin(Member).get_changelist_instance(request)
            members = changelist.get_queryset(request)
        except (IncorrectLookupParameters, SuspiciousOperation):
            return Member.objects.none()
        if "status__exact" in request.GET:
            return members
        return members.filter(status=Member.Status.ACTIVE)

    def add_view(
        self, request: HttpRequest, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Show the form for a new email, together with the members that it will go to."""
        context = members_context(self.members_for_new_mailing(request))
        return super().add_view(request, form_url, {**context, **(extra_context or {})})

    def response_add(self, request: HttpRequest, obj: Mailing, post_url_continue: str | None = None) -> HttpResponse:
        """Redirect to the page that previews and sends the saved draft."""
        return redirect("admin:members_mailing_send", obj.pk)

    response_change = response_add

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """Show the draft's form with the members that it goes to, or redirect if the email has been sent.

        Text that is posted for an email which was sent in the meantime is saved as a new draft.
        """
        if request.method == "POST":
            self.lock(object_id)  # Another user may be sending this email right now.
        mailing = self.get_object(request, object_id)
        if mailing and mailing.sent_at:
            target = self.save_as_new_draft(request, mailing)
            return redirect("admin:members_mailing_send", target.pk)
        context = {}
        if mailing:
            context = members_context(mailing.members.all())
        return super().change_view(request, object_id, form_url, {**context, **(extra_context or {})})

    def save_as_new_draft(self, request: HttpRequest, sent: Mailing) -> Mailing:
        """Save the posted text as a new draft to the same members, because the edited email has already been sent.

        Return the new draft and warn the user. Return `sent` if no valid form was posted.
        """
        form = MailingForm(request.POST or None, instance=Mailing(author=signed_in(request)))
        if not form.is_valid():
            return sent
        draft: Mailing = form.save()
        draft.members.set(sent.members.all())
        messages.warning(request, gettext("The email was sent while you were writing. Your text is a new draft."))
        return draft

    def send_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Show the email's preview and recipients, or its delivery status once it has been sent.

        A POST sends either a test to the current user or the email itself.
        """
        if request.method == "POST":
            self.lock(str(pk))  # Another user may be deleting this draft right now.
        mailing = self.get_object(request, str(pk))
        if mailing is None:
            raise Http404
        if not mailing.languages:
            return redirect("admin:members_mailing_change", pk)
        by = signed_in(request)
        if "test" in request.POST:
            send_test(mailing, by)
            messages.success(request, gettext("A test is on its way to %(address)s.") % {"address": by.email})
            return redirect("admin:members_mailing_send", pk)
        if request.method == "POST":
            try:
                count = send(mailing, by, request.POST.get("send", ""))
            except MailingRefused as refusal:
                messages.error(request, str(refusal))
            else:
                self.log_change(request, mailing, gettext_noop("Sent."))
                message = ngettext("%(count)d email is on its way.", "%(count)d emails are on their way.", count)
                messages.success(request, message % {"count": count})
            return redirect("admin:members_mailing_send", pk)
        template = "admin/members/mailing/send.html"
        if mailing.sent_at:
            return self.show(request, template, mailing, mailing=mailing, outcome=self.delivery_counts(mailing))
        return self.show(request, template, mailing, mailing=mailing, **self.preview_context(mailing))

    def preview_context(self, mailing: Mailing) -> dict[str, Any]:
        """Return the template context for a draft: the rendered emails, who gets them and who is left out."""
        reached = reach(mailing)
        letters = letters_to(mailing, reached.recipients)
        return {
            "obstacle": obstacle(mailing, reached.recipients),
            "letters": letters,
            "seen": seen(letters),
            "people": len(reached.recipients),
            "member_count": reached.member_count,
            "reached_count": reached.reached_count,
            "left_out": reached.left_out,
        }

    def delivery_counts(self, mailing: Mailing) -> list[tuple["StrOrPromise", str, int]]:
        """Count the mailing's emails by delivery status, as (label, status, count). Test emails are left out."""
        outgoing = OutgoingMail.objects.filter(topic=mailing.topic).exclude(kind=TEST)
        counts = dict(outgoing.order_by().values_list("status").annotate(models.Count("pk")))
        return [(label, value, counts[value]) for value, label in OutgoingMail.Status.choices if value in counts]

    def letter_view(self, request: HttpRequest, pk: int, language: str) -> HttpResponseBase:
        """Render the email in one language, for the iframe on the preview page."""
        mailing = self.get_object(request, str(pk))
        if mailing is None or not mailing.languages:
            raise Http404
        for letter in letters_to(mailing, reach(mailing).recipients):
            if letter.language == language:
                return framed(request, letter.html)
        raise Http404
