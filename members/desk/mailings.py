"""Writing to the members at the desk: a subject and a text, a look at it, then sending."""

from typing import Any, ClassVar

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

PLAIN = EmailKind("", "", ())  # the typed text names no placeholders
NAMED = 20  # members whose names are shown


def shown(members: models.QuerySet[Member]) -> dict[str, Any]:
    """What a page shows of the members to whom an email goes."""
    return {"members": members[:NAMED], "member_count": members.count()}


class MailingForm(EditForm):
    """A subject and a text; all else is rare. Whom it reaches is seen on the next page."""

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
        super().clean()
        typed = self.cleaned_data
        for language in ("lt", "en"):
            subject, text = typed.get(f"subject_{language}", ""), typed.get(f"text_{language}", "")
            if bool(subject) != bool(text):
                lacking = "text" if subject else "subject"
                self.add_error(f"{lacking}_{language}", _("The email needs both a subject and a text."))
            for fault in faults(PLAIN, subject, text):
                self.add_error(f"text_{language}", fault)
        if not typed.get("text_lt") and not typed.get("text_en") and not self.errors:
            self.add_error("text_lt", _("Write the text in at least one language."))
        return typed


@admin.register(Mailing)
class MailingAdmin(DeskAdmin):
    """Drafts are edited, and removed; what was sent stays as it was."""

    section, area = "mail", DeskArea.MEMBERS
    form = MailingForm
    list_title, add_title, change_title = _("Emails to members"), _("New email to members"), _("Email to members")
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
        address = reverse("admin:members_mailing_delete", args=[mailing.pk])
        return "" if mailing.sent_at else format_html('<a href="{}">{}</a>', address, gettext("Delete the draft …"))

    def lookups(self, request: HttpRequest) -> set[str]:
        """That of the report on readiness as well."""
        return super().lookups(request) | {"sent_at__gte"}

    def has_change_permission(self, request: HttpRequest, obj: Mailing | None = None) -> bool:
        return super().has_change_permission(request, obj) and (obj is None or not obj.sent_at)

    def has_delete_permission(self, request: HttpRequest, obj: Mailing | None = None) -> bool:
        return obj is not None and self.has_change_permission(request, obj)

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("<int:pk>/send/", wrap(self.send_view), name="members_mailing_send"),
            path("<int:pk>/letter/<slug:language>/", wrap(self.letter_view), name="members_mailing_letter"),
            *super().get_urls(),
        ]

    def save_model(self, request: HttpRequest, obj: Mailing, form: forms.ModelForm, change: bool) -> None:
        if change:
            return super().save_model(request, obj, form, change)
        obj.author = signed_in(request)
        super().save_model(request, obj, form, change)
        obj.members.set(self.listed(request))

    def listed(self, request: HttpRequest) -> models.QuerySet[Member]:
        """The members for whom a new email is begun: those of the list whose search and filters the address has, former
        ones only where it asks for them; without any all members, and nobody where the list does not know them.
        """
        asked = filter_of(request.GET)
        if not asked:
            return Member.objects.public()
        try:
            members = self.admin_site.get_model_admin(Member).get_changelist_instance(request).get_queryset(request)
        except (IncorrectLookupParameters, SuspiciousOperation):
            return Member.objects.none()
        return members if "status__exact" in request.GET else members.filter(status=Member.Status.ACTIVE)

    def add_view(
        self, request: HttpRequest, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        return super().add_view(request, form_url, {**shown(self.listed(request)), **(extra_context or {})})

    def response_add(self, request: HttpRequest, obj: Mailing, post_url_continue: str | None = None) -> HttpResponse:
        return redirect("admin:members_mailing_send", obj.pk)

    response_change = response_add

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        if request.method == "POST":
            self.lock(object_id)  # somebody may be sending it
        mailing = self.get_object(request, object_id)
        if mailing and mailing.sent_at:
            return redirect("admin:members_mailing_send", self.kept_apart(request, mailing).pk)
        chosen = shown(mailing.members.all()) if mailing else {}
        return super().change_view(request, object_id, form_url, {**chosen, **(extra_context or {})})

    def kept_apart(self, request: HttpRequest, sent: Mailing) -> Mailing:
        """What somebody wrote while another sent the email, as a draft of its own; the sent one where there is nothing
        to keep.
        """
        form = MailingForm(request.POST or None, instance=Mailing(author=signed_in(request)))
        if not form.is_valid():
            return sent
        draft: Mailing = form.save()
        draft.members.set(sent.members.all())
        messages.warning(request, gettext("The email was sent while you were writing. Your text is a new draft."))
        return draft

    def send_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Who gets it and who does not, how it looks; its buttons send a test, or the email. Afterwards what became of
        each.
        """
        if request.method == "POST":
            self.lock(str(pk))  # somebody may be removing the draft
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
                said = ngettext("%(count)d email is on its way.", "%(count)d emails are on their way.", count)
                messages.success(request, said % {"count": count})
            return redirect("admin:members_mailing_send", pk)
        context = {"outcome": self.outcome(mailing)} if mailing.sent_at else self.before(mailing)
        return self.show(request, "admin/members/mailing/send.html", mailing, mailing=mailing, **context)

    def before(self, mailing: Mailing) -> dict[str, Any]:
        """What the page says before it is sent."""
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

    def outcome(self, mailing: Mailing) -> list[tuple[Any, str, int]]:
        """What became of its emails: status in words, its value, how many."""
        mails = OutgoingMail.objects.filter(topic=mailing.topic).exclude(kind=TEST)
        counts = dict(mails.order_by().values_list("status").annotate(models.Count("pk")))
        return [(label, value, counts[value]) for value, label in OutgoingMail.Status.choices if value in counts]

    def letter_view(self, request: HttpRequest, pk: int, language: str) -> HttpResponseBase:
        """The email in one language, for the frame of its page."""
        mailing = self.get_object(request, str(pk))
        letters = letters_to(mailing, reach(mailing).recipients) if mailing and mailing.languages else []
        letter = next((letter for letter in letters if letter.language == language), None)
        if letter is None:
            raise Http404
        return framed(request, letter.html)
