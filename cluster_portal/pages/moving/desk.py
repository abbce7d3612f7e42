"""The trial's page that gives the file, and the view of an empty portal that takes it."""

from functools import partial
from io import BytesIO

from django import forms
from django.conf import settings
from django.contrib import messages
from django.core.exceptions import PermissionDenied, ValidationError
from django.db.models import Exists, OuterRef, Prefetch, Q, QuerySet
from django.http import FileResponse, Http404, HttpRequest, HttpResponseBase
from django.shortcuts import redirect
from django.urls import URLPattern, path
from django.utils import timezone
from django.utils.translation import gettext
from django.utils.translation import gettext_lazy as _

from applications.models import Application, Ballot, Prospect
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.desk.admin import submitted_data
from cluster_portal.desk.models import Task
from cluster_portal.desk.permissions import is_lead_coordinator, staff_with_access
from cluster_portal.desk.site import CoordinatorSite
from cluster_portal.identity.set_up import NEEDS_COMMAND, PORTAL_IS_OPEN
from cluster_portal.pages.moving.checking import fits_one_request
from cluster_portal.pages.moving.file import (
    BYTES_MAX,
    FILE_NAME,
    TrialFile,
    moving_uploads,
    open_temporary_file,
    write_file,
)
from cluster_portal.pages.moving.loading import load, must_be_published_again, refuse_unless_empty
from cluster_portal.pages.moving.tables import build_notes_of_people, lasting_steps, select_records
from members.models import Departure, Fee, FeeSettings, Member, MembershipStep, Payment, Transfer, User, YearlyFigures
from members.people.trial_people import roles_added_by_hand
from members.permissions import logged_in_user_or_403
from news.models import CallAnswer, Post, Registration

TITLE = _("Move to a server")
# The session keeps the ticks, because the coordinator may correct something and download the file again.
LAST_CHOICE = "move-ticks"


class MembersField(forms.ModelMultipleChoiceField):
    def label_from_instance(self, obj: Member) -> str:
        """Name the member with the addresses that will get its emails, because they may be a tester's."""
        addresses = [obj.contact_email, obj.email]
        if hasattr(obj, "billing"):
            addresses.append(obj.billing.email)
        return " · ".join(filter(None, dict.fromkeys([obj.name, *addresses])))


class PeopleField(forms.ModelMultipleChoiceField):
    def label_from_instance(self, obj: User) -> str:
        roles = [f"{role.member}: {role.get_role_display()}" for role in obj.representations.all()]
        return " · ".join(filter(None, [obj.get_full_name(), obj.email, *roles]))


def _made_by_admission(member_field: str) -> Exists:
    # A real member gets an application too, by a readmission or a merge. It is older than that application.
    return Exists(Application.objects.filter(member=OuterRef(member_field), created_at__lte=OuterRef("created_at")))


def _proposed_ticks() -> dict[str, set[int]]:
    posts = Post.objects.filter(_made_by_admission("member") | Q(member__status=Member.Status.MISTAKE))
    return {
        "members": {member.pk for member in Member.objects.filter(_made_by_admission("pk"))},
        "people": set(),
        "posts": {post.pk for post in posts},
    }


class TestsForm(Prompts, forms.Form):
    members = MembersField(
        Member.objects.unmerged().select_related("billing").order_by(_made_by_admission("pk").desc(), "sort_key"),
        label=_("Tick the members that were only tests"),
        help_text=_(
            "They stay behind, with all posts about them. Check the others’ addresses: they will get real emails, and"
            " a contact person can read what is for members only."
        ),
        widget=forms.CheckboxSelectMultiple,
        required=False,
    )
    people = PeopleField(
        User.objects.filter(pk__in=roles_added_by_hand().values("user")).prefetch_related(
            Prefetch("representations", roles_added_by_hand())
        ),
        label=_("Tick the people who were only tests"),
        help_text=_(
            "The others move as a note on their member, with their roles. On the server, a task reminds you to give"
            " them these roles again."
        ),
        widget=forms.CheckboxSelectMultiple,
        required=False,
    )
    posts = forms.ModelMultipleChoiceField(
        Post.objects.all(),
        label=_("Tick the posts and pages that were only tests"),
        widget=forms.CheckboxSelectMultiple,
        required=False,
    )

    def clean_members(self) -> QuerySet[Member]:
        members = self.cleaned_data["members"]
        if members.filter(is_coordinator=True).exists() or not Member.objects.founders().exclude(pk__in=members):
            raise ValidationError(gettext("The coordinating member and at least one founder must move."))
        return members


def may_move(request: HttpRequest) -> bool:
    return settings.TRIAL and is_lead_coordinator(request.user)


def move_out(site: CoordinatorSite, request: HttpRequest) -> HttpResponseBase:
    if not settings.TRIAL:
        raise Http404
    if not may_move(request):
        raise PermissionDenied
    ticks = _proposed_ticks()
    for name, earlier in request.session.get(LAST_CHOICE, {}).items():
        ticks[name] = ticks[name].difference(earlier["proposed"]).union(earlier["ticked"])
    form = TestsForm(submitted_data(request), initial={name: list(keys) for name, keys in ticks.items()})
    if not form.is_valid():
        status = 422 if form.errors else 200
        return site.show(request, "admin/move.html", TITLE, status, form=form, **_describe_move())
    request.session[LAST_CHOICE] = {
        name: {"proposed": list(keys), "ticked": [record.pk for record in form.cleaned_data[name]]}
        for name, keys in _proposed_ticks().items()
    }
    records = select_records(form.cleaned_data["members"], form.cleaned_data["posts"])
    records += build_notes_of_people(records, form.cleaned_data["people"])
    for upload in moving_uploads(records):
        if not upload.storage.exists(str(upload)):
            message = gettext("A file of “%(name)s” is missing. Upload it again, or remove it.")
            messages.error(request, message % {"name": upload.instance})
            return redirect(request.path)
    file = open_temporary_file()
    write_file(records, file)
    file.seek(0)
    name = FILE_NAME.format(timezone.localtime())
    Transfer.objects.create(
        person=logged_in_user_or_403(request),
        what=Transfer.What.MEMBERS,
        file=name,
        rows=sum(isinstance(record, Member) for record in records),
    )
    return FileResponse(file, as_attachment=True, filename=name)


def _describe_move() -> dict[str, object]:
    records = select_records(Member.objects.none(), Post.objects.none())
    staying = {
        _("Applications"): Application.objects.count(),
        _("Prospects"): Prospect.objects.count(),
        _("Ballots"): Ballot.objects.count(),
        _("Calculated fees"): Fee.objects.exclude(kind=Fee.Reason.DEBT).count(),
        _("Payments"): Payment.objects.count(),
        _("Yearly figures"): YearlyFigures.objects.count(),
        _("Registrations"): Registration.objects.count(),
        _("Members’ answers"): CallAnswer.objects.standing().count(),
        _("Tasks"): Task.objects.count(),
        _("Scheduled departures"): Departure.objects.waiting().count(),
    }
    endings = lasting_steps().filter(kind=MembershipStep.Kind.END)
    has_changed_status = ~Q(status=Member.Status.ACTIVE) | Q(steps__in=endings)
    stored_uploads = [upload for upload in moving_uploads(records) if upload.storage.exists(str(upload))]
    return {
        "staying": {label: count for label, count in staying.items() if count},
        "staff": staff_with_access(),
        "debts": Fee.objects.filter(kind=Fee.Reason.DEBT, amount__gt=0).select_related("member"),
        "fee_settings": FeeSettings.current(),
        "founders": Member.objects.founders(),
        "changed_members": Member.objects.unmerged().filter(has_changed_status).distinct(),
        "drafts": [post for post in Post.objects.all() if must_be_published_again(post)],
        "fits_one_request": fits_one_request(records, sum(upload.size for upload in stored_uploads)),
        "needs_command": NEEDS_COMMAND,
        "megabytes_max": BYTES_MAX // 1024**2,
    }


def move_in(request: HttpRequest) -> HttpResponseBase:
    """Load the file from the set-up page. While the portal is empty, the desk's start page leads back there."""
    if not request.user.is_superuser:
        raise PermissionDenied
    if request.method != "POST":
        return redirect("admin:index")
    try:
        refuse_unless_empty()
        file = TrialFile(request.FILES.get("file", BytesIO()))
        if not fits_one_request(file.records, file.upload_bytes):
            raise ValidationError(NEEDS_COMMAND)
        summary = load(file, logged_in_user_or_403(request))
    except ValidationError as refusal:
        messages.error(request, " ".join([gettext("Nothing was saved."), *refusal.messages]))
    else:
        messages.success(request, f"{PORTAL_IS_OPEN} {summary}")
    return redirect("admin:index")


def urls(site: CoordinatorSite) -> list[URLPattern]:
    return [
        path("move/", site.admin_view(partial(move_out, site)), name="move-out"),
        path("move/in/", site.admin_view(move_in), name="move-in"),
    ]
