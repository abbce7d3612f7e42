"""The coordinator's view of the mail: what became of each, the words of every kind, who wants what, who gets none."""

from datetime import timedelta
from functools import partial
from typing import Any

from django.conf import settings
from django.contrib import admin, messages
from django.contrib.admin.models import CHANGE, LogEntry
from django.db.models import QuerySet
from django.db.models.functions import Lower
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.urls import URLPattern, path, reverse
from django.utils.crypto import get_random_string
from django.utils.timezone import now
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, gettext_noop, ngettext
from django.views.decorators.http import require_POST

from cluster_portal.base.database import lock_table
from cluster_portal.base.required import required
from cluster_portal.base.restored import restored_copy
from cluster_portal.desk.admin import StaffReads
from cluster_portal.mail import outbox
from cluster_portal.mail.delivery import can_send
from cluster_portal.mail.forms import DefaultWordsForm, WordsForm
from cluster_portal.mail.kinds import KINDS, EmailKind
from cluster_portal.mail.models import BadAddress, OutgoingMail, Subscription, Wording
from cluster_portal.mail.topics import in_words
from cluster_portal.mail.views import framed, framed_faults
from cluster_portal.mail.words import default_words, example

SOON = timedelta(minutes=1)  # a test email has left by then, if a worker is there


class UndeletedFilter(admin.ChoicesFieldListFilter):
    """Leaves out what was deleted, whose row stays so that nothing queues the email again, until that is asked for."""

    def queryset(self, request: HttpRequest, queryset: QuerySet) -> QuerySet:
        found = required(super().queryset(request, queryset))
        return found if self.lookup_val else found.exclude(status=OutgoingMail.Status.DISCARDED)


class RecipientFilter(admin.SimpleListFilter):
    title, parameter_name = gettext_lazy("recipient"), "recipient"

    def lookups(self, request: HttpRequest, model_admin: admin.ModelAdmin) -> list[tuple[str, Any]]:
        return [("refuses", gettext_lazy("does not accept email"))]

    def queryset(self, request: HttpRequest, queryset: Any) -> Any:
        """An address that a server refused for good stays one until it takes an email again."""
        refusing = BadAddress.objects.values("address")
        return queryset.alias(address=Lower("to")).filter(address__in=refusing) if self.value() else queryset


@admin.register(OutgoingMail)
class OutgoingMailAdmin(StaffReads):
    """What was emailed to whom. Confidential bodies are not shown; what failed or waits is sent again or deleted."""

    section = "mail"
    list_title = change_title = gettext_lazy("Outgoing emails")
    list_display = ["subject", "recipient", "language", "status", "created_at", "sent_at"]
    list_filter = [("status", UndeletedFilter), RecipientFilter, "announcement", "language"]
    show_facets = admin.ShowFacets.ALWAYS
    search_fields = ["to", "subject", "topic"]
    search_help_text = gettext_lazy("Search by recipient or subject")
    date_hierarchy = "created_at"
    actions = ["resend", "discard"]
    change_form_template = "admin/mail/outgoingmail/change_form.html"
    fields = [
        "status",
        "recipient",
        "language",
        "subject",
        "body",
        "announcement",
        "concerns",
        "message_id",
        "attempts",
        "created_at",
        "due_at",
        "sent_at",
        "error",
    ]

    def get_queryset(self, request: HttpRequest) -> QuerySet:
        return super().get_queryset(request).select_related("content")

    def lookups(self, request: HttpRequest) -> set[str]:
        """The pages of applications and members link to their emails."""
        return super().lookups(request) | {"topic", "to__in"}

    def get_urls(self) -> list[URLPattern]:
        view = self.admin_site.admin_view
        resend, discard = (view(require_POST(partial(self.act, verb=verb))) for verb in ("resend", "discard"))
        return [
            path("resend/", resend, name="mail_outgoingmail_resend"),
            path("discard/", discard, name="mail_outgoingmail_discard"),
            path("test/", view(self.test_view), name="mail_outgoingmail_test"),
            path("<int:pk>/html/", view(self.html_view), name="mail_outgoingmail_html"),
            *super().get_urls(),
        ]

    def html_view(self, request: HttpRequest, pk: int) -> HttpResponseBase:
        """The HTML alone, for the frame of the mail's page."""
        mail = self.get_object(request, str(pk))
        if mail is None:
            raise Http404
        return framed(request, "" if mail.confidential else mail.html)

    def test_view(self, request: HttpRequest) -> HttpResponse:
        """Emails the person, and says what the outbox knows of it. For a minute the page comes again by itself while
        nothing is known: later that would only disturb whoever reads or types.
        """
        person: Any = request.user
        if request.method == "POST":
            outbox.queue_mails(
                key=f"test:{get_random_string(22)}",
                recipients=[outbox.Recipient(person.email, person.language)],
                template="mail/emails/test",
                topic="test",
            )
            return redirect("admin:mail_outgoingmail_test")
        mail = OutgoingMail.objects.filter(topic="test", to=person.email).first()
        is_on_its_way = mail is not None and mail.status in (OutgoingMail.Status.QUEUED, OutgoingMail.Status.SENDING)
        is_restored = restored_copy() is not None
        sends = can_send() and not is_restored
        is_fresh = sends and mail is not None and is_on_its_way and not mail.error and now() - mail.created_at < SOON
        response = self.show(
            request,
            "admin/mail/outgoingmail/test.html",
            _("Test email"),
            mail=mail,
            is_on_its_way=is_on_its_way,
            is_fresh=is_fresh,
            can_send=sends,
            is_restored=is_restored,
            has_server=bool(settings.EMAIL_URL),
        )
        if is_fresh:
            response["Refresh"] = "2"
        return response

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        this = OutgoingMail.objects.filter(pk=object_id) if object_id.isdecimal() else OutgoingMail.objects.none()
        context = {f"may_{verb}": self.open_to(request, this, verb).exists() for verb in ("resend", "discard")}
        untrue = this.filter(recalled=True) | this.overtaken()
        context["is_out_of_date"] = untrue.exclude(status=OutgoingMail.Status.SENT).exists()
        return super().change_view(request, object_id, form_url, {**context, **(extra_context or {})})

    @admin.action(description=gettext_lazy("Send again …"))
    def resend(self, request: HttpRequest, mails: QuerySet) -> HttpResponse:
        return self.asked(request, mails, "resend")

    @admin.action(description=gettext_lazy("Delete …"))
    def discard(self, request: HttpRequest, mails: QuerySet) -> HttpResponse:
        return self.asked(request, mails, "discard")

    def act(self, request: HttpRequest, verb: str) -> HttpResponse:
        """Ask first, do it once it is confirmed."""
        numbers = [int(number) for number in request.POST.get("mails", "").split(",") if number.isdecimal()]
        mails = OutgoingMail.objects.filter(pk__in=numbers)
        if "confirmed" not in request.POST:
            return self.asked(request, mails, verb)
        chosen = self.open_to(request, mails, verb)
        done = gettext_noop("Sent again.") if verb == "resend" else gettext_noop("Discarded.")
        LogEntry.objects.log_actions(required(request.user.pk), chosen, CHANGE, change_message=done)
        if verb == "resend":
            count = outbox.resend(chosen)
            said = ngettext("%(count)d email is on its way again.", "%(count)d emails are on their way again.", count)
        else:
            count = outbox.discard(chosen)
            said = ngettext("%(count)d email was deleted.", "%(count)d emails were deleted.", count)
        self.message_user(request, said % {"count": count}, messages.SUCCESS if count else messages.WARNING)
        return redirect("admin:mail_outgoingmail_changelist")

    def open_to(self, request: HttpRequest, mails: QuerySet, verb: str) -> QuerySet:
        """Those with which the person may do that. What waits goes out by itself; but for announcements only a
        superuser stops it: it may tell founders or the owner of an account what the coordinator's staff have done.
        """
        if verb == "resend":
            return outbox.resendable(mails)
        chosen = outbox.discardable(mails)
        if request.user.is_superuser:
            return chosen
        return chosen.exclude(status=OutgoingMail.Status.QUEUED, announcement="")

    def asked(self, request: HttpRequest, mails: QuerySet, verb: str) -> HttpResponse:
        """The page that says what will happen, and asks."""
        chosen = self.open_to(request, mails, verb)
        numbers = list(chosen.values_list("pk", flat=True))
        title = _("Send again") if verb == "resend" else _("Delete")
        return self.show(
            request,
            "admin/mail/outgoingmail/confirm.html",
            title,
            verb=verb,
            url=reverse(f"admin:mail_outgoingmail_{verb}"),
            mails=chosen.order_by("pk")[:20],
            count=len(numbers),
            more=max(len(numbers) - 20, 0),
            left_out=mails.count() - len(numbers),
            uncertain=chosen.filter(status=OutgoingMail.Status.UNCERTAIN).count(),
            numbers=",".join(map(str, numbers)),
        )

    @admin.display(description=gettext_lazy("recipient"), ordering="to")
    def recipient(self, mail: OutgoingMail) -> str:
        return mail.recipient

    @admin.display(description=gettext_lazy("concerns"))
    def concerns(self, mail: OutgoingMail) -> str:
        return in_words(mail.topic)

    @admin.display(description=gettext_lazy("text"))
    def body(self, mail: OutgoingMail) -> str:
        if mail.confidential:
            return _("Not shown: this email is for its recipient alone.")
        return mail.text if mail.content else _("No longer kept: the email is old.")


@admin.register(Subscription)
class SubscriptionAdmin(StaffReads):
    """Who chose to get an announcement, or not to."""

    section = "settings"
    purpose = gettext_lazy("Who gets the news and announcements by email")
    list_title = change_title = gettext_lazy("Subscriptions")
    list_display = ["address", "announcement", "wanted", "language", "changed_at"]
    list_filter = ["announcement", "wanted", "language"]
    search_fields = ["address"]
    search_help_text = gettext_lazy("Search by address")
    actions = ["leave"]

    @admin.action(description=gettext_lazy("End at the person’s request"))
    def leave(self, request: HttpRequest, subscriptions: QuerySet) -> None:
        count = len(subscriptions)
        for one in subscriptions:
            Subscription.objects.choose(one.address, one.announcement, False, one.language)
            self.log_done(request, one, gettext_noop("Ended at the person’s request."))
        said = ngettext("%(count)d subscription was ended.", "%(count)d subscriptions were ended.", count)
        self.message_user(request, said % {"count": count}, messages.SUCCESS if count else messages.WARNING)


@admin.register(Wording)
class WordingAdmin(StaffReads):
    """Every email of the portal with its words in both languages: edited, looked at, reset to the default."""

    section = "settings"
    purpose = gettext_lazy("What the portal writes in each of its emails")
    list_title = change_title = gettext_lazy("The texts of the emails")

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """The words are edited on a page of their own, whether they are the default ones or not; those of an email that
        the portal no longer writes can only be read.
        """
        wording = self.get_object(request, object_id)
        if wording is None or wording.template not in KINDS:
            return super().change_view(request, object_id, form_url, extra_context)
        return redirect("admin:mail_wording_edit", wording.language, wording.template)

    def get_urls(self) -> list[URLPattern]:
        pages = {"edit": self.edit_view, "preview": self.preview_view, "reset": self.reset_view}
        ours = [
            path(
                f"{name}/<str:language>/<path:template>/", self.admin_site.admin_view(view), name=f"mail_wording_{name}"
            )
            for name, view in pages.items()
        ]
        return [*ours, *super().get_urls()]

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        changed = set(Wording.objects.values_list("template", "language"))
        rows = [
            (kind, [(code, name, (kind.template, code) in changed) for code, name in settings.LANGUAGES])
            for kind in KINDS.values()
        ]
        parts = [[row for row in rows if row[0].comes_first == comes_first] for comes_first in (True, False)]
        return self.show(request, "admin/mail/wording/list.html", self.list_title, parts=parts)

    def email_kind(self, template: str, language: str) -> EmailKind:
        """The kind of mail; raises Http404 where there is none such."""
        if template not in KINDS or language not in dict(settings.LANGUAGES):
            raise Http404
        return KINDS[template]

    def edit_view(self, request: HttpRequest, language: str, template: str) -> HttpResponse:
        """The words as they are; saved, they serve from the next email on. What is typed stays when it is refused."""
        kind = self.email_kind(template, language)
        if request.method == "POST":
            lock_table(Wording)
        form = WordsForm(kind, language, request.POST if request.method == "POST" else None)
        if request.method == "POST" and form.is_valid():
            if form.words == default_words(kind, language):
                self.put_back(template, language)
            else:
                form.instance.changed_by_id = required(request.user.pk)
                form.save()
            self.message_user(request, _("Saved: the new text applies from the next email."), messages.SUCCESS)
            return redirect("admin:mail_wording_changelist")
        wording = form.instance if form.instance.pk else None
        return self.show(
            request,
            "admin/mail/wording/edit.html",
            kind.title,
            kind=kind,
            language=language,
            form=form,
            wording=wording,
        )

    def put_back(self, template: str, language: str) -> None:
        Wording.objects.filter(template=template, language=language).delete()

    def preview_view(self, request: HttpRequest, language: str, template: str) -> HttpResponseBase:
        """The email with examples for its placeholders, as typed (POST) or as it is (GET); for a frame."""
        kind = self.email_kind(template, language)
        typed = request.POST if request.method == "POST" else WordsForm(kind, language).initial
        form = WordsForm(kind, language, {name: typed.get(name, "") for name in WordsForm.Meta.fields})
        if not form.is_valid():
            return framed_faults(request, form)
        mail = example(kind, language, form.words)
        if request.GET.get("part") == "text":
            return framed(request, mail["text"], "text/plain")
        return framed(request, mail["html"])

    def reset_view(self, request: HttpRequest, language: str, template: str) -> HttpResponse:
        """Back to the default words, after asking."""
        kind = self.email_kind(template, language)
        if request.method == "POST":
            lock_table(Wording)
        wording = Wording.objects.filter(template=template, language=language).first()
        sent = request.POST if request.method == "POST" else None
        form = DefaultWordsForm(sent, state=wording.changed_at.isoformat() if wording else "")
        if form.is_valid():
            self.put_back(template, language)
            self.message_user(request, _("The default text is restored."), messages.SUCCESS)
            return redirect("admin:mail_wording_edit", language, template)
        return self.show(
            request,
            "admin/mail/wording/reset.html",
            kind.title,
            kind=kind,
            language=language,
            form=form,
            words=default_words(kind, language),
        )
