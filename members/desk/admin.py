"""The register of members at the desk: the list, a member's record, and the steps that lead on from it."""

from functools import partial
from io import BytesIO
from typing import Any

from django import forms
from django.contrib import admin, messages
from django.contrib.admin.options import IncorrectLookupParameters
from django.contrib.admin.utils import unquote
from django.core.exceptions import PermissionDenied
from django.db import models
from django.db.models import Q
from django.http import FileResponse, Http404, HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import get_object_or_404, redirect
from django.urls import URLPattern, path, reverse
from django.utils.decorators import method_decorator
from django.utils.html import format_html
from django.utils.safestring import SafeString
from django.utils.translation import gettext, ngettext
from django.utils.translation import gettext_lazy as _

from cluster_portal.base.concurrency import refused_while_busy
from cluster_portal.base.database import lock_table
from cluster_portal.base.dates import short_date
from cluster_portal.base.history import HistoryEntry
from cluster_portal.country.lt.search import array, query_words, searched
from cluster_portal.desk.admin import DeskAdmin, parse_pk
from members.desk import merging
from members.desk.certificates import CertificateSteps
from members.desk.entering import EntryForm
from members.desk.filters import (
    AreaFilter,
    JoinedFilter,
    LackingFilter,
    LeftFilter,
    MemberOnFilter,
    MunicipalityFilter,
    OffersFilter,
    SeeksFilter,
)
from members.desk.mistakes import EnteredByMistake
from members.desk.record_changes import ChangeAnswer
from members.desk.renaming import Rename
from members.desk.representatives import RepresentativeInline, tell_consequences
from members.desk.steps import STEPS, legal_steps
from members.directory.highlight import former_name
from members.directory.views import EXPORTS
from members.files.downloads import DownloadForm, chosen_filters
from members.mailings import new_mailing
from members.models import Member, MemberInvitation, Representative, Transfer
from members.organisation.forms import MemberForm
from members.organisation.history import revisions
from members.organisation.logo import scale_logo
from members.people.access_list import everybody_with_access, losses_on_removal, why_without_access
from members.people.access_pages import revoke
from members.people.contact_persons import invite_contacts, outdated, to_invite, unrepresented, with_contact
from members.people.shutting_out import contact_replaced
from members.permissions import signed_in


@admin.register(Member)
class MemberAdmin(CertificateSteps):
    """Members come by admission or import; here they are corrected, suspended or marked as former."""

    section = "members"
    takes_notes = True
    form = MemberForm
    list_title, add_title, change_title = _("Members"), _("Enter a member"), _("The member’s record")
    list_display = ["called", "number", "kind", "municipality", "status", "is_founder", "joined"]
    list_filter = [
        "status",
        LackingFilter,
        "kind",
        "is_founder",
        ("areas", AreaFilter),
        "municipality__county",
        ("municipality", MunicipalityFilter),
        OffersFilter,
        SeeksFilter,
        MemberOnFilter,
        JoinedFilter,
        LeftFilter,
    ]
    list_select_related = ["municipality"]
    search_fields = ["name", "legal_name", "company_code", "search_name"]
    search_help_text = _("Search by name, code, contact person, or what they do, offer and look for")
    fieldsets = [
        (None, {"fields": ["legal_name", "status", "kind", "company_code", "municipality", "joined_on"]}),
        (_("Public contacts"), {"fields": ["website", "email", "phone", "address", "takes_messages"]}),
        (_("Contact person"), {"fields": ["contact_name", "contact_email", "contact_phone"]}),
        (_("What it does"), {"fields": ["summary_lt", "summary_en", "offers", "seeks", "areas", "logo"]}),
        (
            _("More about it"),
            {
                "classes": ["collapse"],
                "fields": [
                    "description_lt",
                    "description_en",
                    "vat_code",
                    "founded",
                    "employees",
                    "number",
                    "slug",
                    "confirmed_on",
                    "is_founder",
                    "is_coordinator",
                    "is_example",
                ],
            },
        ),
    ]
    readonly_fields = [
        "legal_name",
        "slug",
        "number",
        "status",
        "confirmed_on",
        "is_founder",
        "is_coordinator",
        "is_example",
    ]
    formfield_overrides = {
        **DeskAdmin.formfield_overrides,
        models.ManyToManyField: {"widget": forms.CheckboxSelectMultiple},
    }
    inlines = [RepresentativeInline]
    actions = ["write"]

    def lookups(self, request: HttpRequest) -> set[str]:
        """Those of the reports as well."""
        return super().lookups(request) | {"steps__kind", "summary_en__gt", "id__in"}

    @admin.action(description=_("Write to their representatives …"))
    def write(self, request: HttpRequest, members: models.QuerySet) -> HttpResponse:
        """To a new email for the representatives of the chosen members."""
        return redirect("admin:members_mailing_change", new_mailing(members, signed_in(request)).pk)

    def lock(self, object_id: str | None) -> None:
        """The whole table, in which a company code, an address and the coordinator are there once; then that of roles.
        Nobody withdraws meanwhile what is being answered.
        """
        lock_table(Member)
        lock_table(Representative)

    @admin.display(description=_("name"), ordering="name")
    def called(self, member: Member) -> str | SafeString:
        """Its name, and the former one by which a search found it."""
        former = former_name(member, getattr(member, "words", []))
        return format_html("{} <small>{} {}</small>", member, gettext("formerly"), former) if former else str(member)

    @admin.display(description=_("joined on"), ordering="joined_on")
    def joined(self, member: Member) -> str:
        return short_date(member.joined_on)

    def has_add_permission(self, request: HttpRequest, obj: Any = None) -> bool:
        """No page but the list offers it: a member is not made in passing, where one is chosen."""
        return False

    def add_view(self, request: HttpRequest, form_url: str = "", extra_context: Any = None) -> HttpResponse:
        """A member that was admitted elsewhere."""
        if request.method == "POST":
            self.lock(None)
        form = EntryForm(request.POST if request.method == "POST" else None)
        if form.is_valid() and form.is_another():
            member = form.enter(signed_in(request))
            messages.success(request, gettext("Entered: %(member)s.") % {"member": member})
            return redirect("admin:members_member_change", member.pk)
        return self.show(request, "admin/members/member/add.html", self.add_title, form=form)

    def view_on_site(self, member: Member) -> str | None:
        return member.get_absolute_url() if member.status == Member.Status.ACTIVE else None

    def has_change_permission(self, request: HttpRequest, obj: Member | None = None) -> bool:
        """A record that was merged into another, or entered by mistake, can only be read."""
        is_closed = obj is not None and obj.status in (Member.Status.MERGED, Member.Status.MISTAKE)
        return super().has_change_permission(request, obj) and not is_closed

    def get_queryset(self, request: HttpRequest) -> models.QuerySet[Member]:
        """The list shows what was entered by mistake only when it is filtered by that status."""
        if request.GET.get("status__exact") == Member.Status.MISTAKE:
            return Member.with_mistakes.all()
        return super().get_queryset(request)

    def get_object(self, request: HttpRequest, object_id: str, from_field: str | None = None) -> Member | None:
        """A record that was entered by mistake keeps its page, to which the log leads."""
        found = super().get_object(request, object_id, from_field)
        return found or Member.with_mistakes.filter(pk=parse_pk(Member, object_id)).first()

    def get_search_results(self, request: HttpRequest, queryset: Any, search_term: str) -> tuple[Any, bool]:
        """As the directory searches, former members too; and by any part of a name, or of the contact person's name or
        email.
        """
        if request.GET.get("status__exact") != Member.Status.MERGED:
            queryset = queryset.unmerged()
        text, _too_long = searched(search_term)
        if not text:
            return queryset, False
        words = query_words(text)
        if not words:
            return queryset.none(), False
        queryset = queryset.annotate(words=array(words))
        with_words = Member.with_mistakes.search_words(words).order_by().values("pk")
        sought = Member.with_mistakes.sought(text).order_by().values("pk")
        found = queryset.filter(Q(pk__in=sought) | Q(pk__in=with_words))
        if found.exists():
            return found, False
        with_words = Member.objects.search_words(Member.objects.corrected(words)).order_by().values("pk")
        return queryset.filter(pk__in=with_words), False

    def get_urls(self) -> list[URLPattern]:
        wrap = self.admin_site.admin_view
        return [
            path("export/", wrap(self.export), name="members_member_export"),
            path("invite/", wrap(self.invite_view), name="members_member_invite"),
            path("invitation/<int:pk>/revoke/", wrap(self.revoke_invitation_view), name="members_member_revoke"),
            path("<int:pk>/end/", wrap(partial(self.membership_view, kind="end")), name="members_member_end"),
            path("<int:pk>/step/<slug:kind>/", wrap(self.membership_view), name="members_member_step"),
            path(
                "<int:pk>/record-change/",
                wrap(partial(self.step_view, step=ChangeAnswer)),
                name="members_member_record_change",
            ),
            path("<int:pk>/rename/", wrap(partial(self.step_view, step=Rename)), name="members_member_rename"),
            path("<int:pk>/merge/", wrap(self.merge_view), name="members_member_merge"),
            path("<int:pk>/mistake/", wrap(self.mistake_view), name="members_member_mistake"),
            *super().get_urls(),
        ]

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        return super().changelist_view(request, {**to_invite(), **(extra_context or {})})

    def invite_view(self, request: HttpRequest) -> HttpResponse:
        """POST invites the contact person of one member, or of those that have no main representative; a GET (after a
        log-in) does nothing.
        """
        key = parse_pk(Member, request.POST.get("member", ""))
        if request.method == "POST":
            members = unrepresented().filter(pk=key) if key else unrepresented()
            count = invite_contacts(members, signed_in(request))
            said = ngettext("%(count)d invitation is being sent.", "%(count)d invitations are being sent.", count)
            messages.success(request, said % {"count": count})
        return redirect("admin:members_member_change", key) if key else redirect("admin:members_member_changelist")

    def revoke_invitation_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        invitation = get_object_or_404(MemberInvitation, pk=pk)
        revoke(request, invitation)
        return redirect("admin:members_member_change", invitation.organisation_id)

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """The record with its legal next steps. Who was changing what has been merged meanwhile is sent to the one that
        stays.
        """
        member = self.get_object(request, unquote(object_id))
        if request.method == "POST" and member and member.merged_into and super().has_change_permission(request):
            words = gettext(
                "Nothing was changed: “%(old)s” has meanwhile been merged into this record. Enter your change here."
            )
            messages.warning(request, words % {"old": member})
            return redirect("admin:members_member_change", member.merged_into.pk)
        is_mistake = member is not None and member.status == Member.Status.MISTAKE
        if request.method == "POST" and is_mistake and (typed := self.removed_meanwhile(request)):
            return typed
        steps = legal_steps(member) if member and self.has_change_permission(request, member) else []
        invited = with_contact(unrepresented()).filter(pk__in=[member.pk] if member else [])
        context = {"steps": steps, "with_address": invited, **(extra_context or {})}
        if member:
            with_access = everybody_with_access(member)
            context["with_access"] = with_access
            context["losses"] = losses_on_removal(member, with_access)
            context["without_access"] = why_without_access(member)
        return super().change_view(request, object_id, form_url, context)

    def changeform_view(self, request: HttpRequest, *arguments: Any, **options: Any) -> HttpResponse:
        scale_logo(request)
        return super().changeform_view(request, *arguments, **options)

    def save_model(self, request: HttpRequest, obj: Member, form: Any, change: bool) -> None:
        """An invitation to an address that was corrected opens nothing any more."""
        super().save_model(request, obj, form, change)
        if "contact_email" in form.changed_data:
            for invitation in outdated({obj.pk: form.initial["contact_email"]}):
                revoke(request, invitation)

    def save_related(self, request: HttpRequest, form: Any, formsets: Any, change: bool) -> None:
        """The roles are saved first, because the earlier contact person may have just been given one."""
        super().save_related(request, form, formsets, change)
        for formset in formsets:
            tell_consequences(request, formset.consequences)
        if "contact_email" in form.changed_data:
            done = contact_replaced(form.instance, form.initial["contact_email"], form.initial["contact_name"])
            tell_consequences(request, done)

    def history_of(self, record: Member) -> list[HistoryEntry]:
        return revisions(record)

    def membership_view(self, request: HttpRequest, pk: int, kind: str) -> HttpResponse:
        if kind not in STEPS:
            raise Http404
        return self.step_view(request, pk, STEPS[kind])

    def mistake_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """A second press of the button leads to the record, which says that the step has been taken."""
        if request.method == "POST":
            self.lock(str(pk))
        if Member.with_mistakes.filter(pk=pk, status=Member.Status.MISTAKE).exists():
            return redirect("admin:members_member_change", pk)
        return self.step_view(request, pk, EnteredByMistake)

    def merge_view(self, request: HttpRequest, pk: int) -> HttpResponse:
        """Asks which record is the same organisation's; the step then makes one of the two."""
        if request.method == "POST":
            self.lock(str(pk))
        member = self.get_editable_or_404(request, pk)
        key = parse_pk(Member, request.GET.get("other", ""))
        other = Member.objects.unmerged().exclude(pk=pk).filter(pk=key).first() if key else None
        if other is None:
            typed = request.GET.get("q", "")
            others = Member.objects.unmerged().exclude(pk=pk).select_related("municipality")
            found = self.get_search_results(request, others, typed)[0] if typed else merging.similar(others, member)
            members = found[:20]
            template = "admin/members/member/merge_search.html"
            return self.show(request, template, merging.Merge.title, record=member, typed=typed, members=members)
        is_other_way = merging.obstacles(member, other) and not merging.obstacles(other, member)
        if is_other_way and request.method != "POST":
            return redirect(f"{reverse('admin:members_member_merge', args=[other.pk])}?other={pk}")
        return self.step_view(request, pk, merging.Merge)

    @method_decorator(refused_while_busy)
    def export(self, request: HttpRequest) -> HttpResponseBase:
        """Exactly the list that the coordinator sees (same search and filters) as a file, or its people. It is recorded
        who took what.
        """
        if not self.has_view_permission(request):
            raise PermissionDenied
        try:
            page = self.get_changelist_instance(request)
        except IncorrectLookupParameters:
            return redirect("admin:members_member_changelist")
        members, chosen = page.get_queryset(request), chosen_filters(page)
        form = DownloadForm(request.POST if request.method == "POST" else None)
        if form.is_valid():
            with EXPORTS.slot():
                content, name, rows = form.make(members)
            what = form.cleaned_data["what"]
            Transfer.objects.create(person=signed_in(request), what=what, file=name, rows=rows, details=chosen)
            return FileResponse(BytesIO(content), as_attachment=True, filename=name)
        back = f"{reverse('admin:members_member_changelist')}?{request.GET.urlencode()}"
        return self.show(
            request,
            "admin/members/member/download.html",
            _("Download this list"),
            form=form,
            count=page.result_count,
            chosen=chosen,
            back=back,
        )
