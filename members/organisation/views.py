"""The pages of “My organisation”, where members' people keep their entries, and announce that the member leaves."""

from collections.abc import Callable
from datetime import date, timedelta
from functools import wraps
from typing import ClassVar

from django import forms
from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.db import transaction
from django.db.models import F, Q, Value
from django.db.models.functions import Concat
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_POST, require_safe

from cluster_portal.base.database import lock_table
from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.prompts import Prompts
from cluster_portal.base.forms.unsent import keeps_typed
from cluster_portal.mail.models import BadAddress
from members import emails
from members.directory import member_page
from members.directory.exchange import commonest
from members.directory.tags import shown_tags
from members.models import Departure, Member, RecordChange, Tag
from members.models.tags import tag_key
from members.organisation import missing
from members.organisation.confirming import confirm
from members.organisation.forms import ProfileForm, RecordForm
from members.organisation.history import revisions
from members.organisation.logo import scale_logo
from members.permissions import founder_of, is_owner, keeps_organisation, keeps_ownership, organisations_of, signed_in

View = Callable[[HttpRequest, Member], HttpResponse]
SUGGESTED = 8  # tags
TEXTS = (
    "name",
    "legal_name",
    "summary_lt",
    "summary_en",
    "description_lt",
    "description_en",
    "offers",
    "seeks",
    "website",
    "address",
    "reason",
)


def for_its_people(view: View) -> Callable[..., HttpResponse]:
    """Give the view the member of its address, which the person may edit; 403 for everybody else.

    What is sent is taken in one transaction, in which nobody else changes members: two who save at once come one after
    the other. Not by the row: an import holds the table and comes to the row later. The right is looked at again then;
    who has lost it meanwhile is shown what was typed.
    """

    @wraps(view)
    @transaction.atomic
    def answer(request: HttpRequest, slug: str) -> HttpResponse:
        member = organisations_of(request.user).filter(addresses=slug).first()  # a former one, too
        if member and request.method != "POST":
            return view(request, member)
        if member:
            scale_logo(request)
            lock_table(Member)
            if keeps_organisation(signed_in(request), member):
                return view(request, Member.objects.get(pk=member.pk))
        return refused(request, slug)

    return answer


def refused(request: HttpRequest, slug: str) -> HttpResponse:
    """Why the person may not edit the member of this address, and what was typed; PermissionDenied where there is
    nothing to tell.
    """
    theirs = Member.objects.filter(addresses=slug, representatives__user=signed_in(request))
    former = theirs.filter(status=Member.Status.FORMER).first()
    if request.method != "POST" and former is None:
        raise PermissionDenied
    labels = {field.name: str(capfirst(field.verbose_name)) for field in Member._meta.concrete_fields}
    typed = [(labels.get(name, ""), text) for name in TEXTS if (text := request.POST.get(name, "").strip())]
    return render(request, "members/not_yours.html", {"former": former, "typed": typed}, status=403)


@require_safe
def my_organisation(request: HttpRequest) -> HttpResponse:
    """To the page of the first member that this person edits, where a list leads to the others; a voter to the
    founder's in the directory.
    """
    if member := organisations_of(request.user).first():
        return redirect("edit-organisation", member.slug)
    if founder := founder_of(request.user):
        return redirect(founder)
    raise PermissionDenied


@keeps_typed
@for_its_people
def edit_organisation(request: HttpRequest, member: Member) -> HttpResponse:
    """The texts and contacts of a member's page, saved at once or shown as they would stand; what else
    there is to do.
    """
    typed_before = unsent.typed(request)
    form = ProfileForm(typed_before or request.POST or None, instance=member)
    if request.method == "POST" and form.is_valid():
        if "_preview" in request.POST:
            return preview(request, form)
        form.save()
        confirm(member, signed_in(request))
        if edits := form.edits():
            Member.objects.filter(pk=member.pk).update(edited_at=timezone.now())
            emails.member_edited(member, signed_in(request), edits)
        messages.success(request, _("The page of your organisation has been saved."))
        return redirect("edit-organisation", member.slug)
    # The form writes what was typed into the member; the rest of the page shows what is stored.
    member = Member.objects.select_related("municipality").get(pk=member.pk)
    waiting = RecordChange.waiting_of(member)
    parts = missing.parts(member, waiting)
    context = {
        "form": form,
        "member": member,
        "organisations": organisations_of(request.user),
        "certificate": next((one for one in member.certificates.filter(revoked_at=None) if one.is_valid), None),
        "unsent": typed_before is not None,
        "waiting": waiting,
        "departure": Departure.waiting_of(member),
        "is_owner": is_owner(signed_in(request), member),
        "to_confirm": Member.objects.public().lacking("confirmation").filter(pk=member.pk).exists(),
        "missing": [(words, address) for is_there, words, address in parts if not is_there],
        "there": sum(is_there for is_there, _words, _address in parts),
        "parts": len(parts),
        "received": member.received_messages.filter(day__gt=timezone.localdate() - timedelta(days=365)).count(),
        "unreachable": BadAddress.objects.filter(address__in=member.representatives.values("user__email")),
    }
    return render(request, "members/my_organisation.html", context)


def preview(request: HttpRequest, form: ProfileForm) -> HttpResponse:
    """The public page with what the valid form says: saved, shown and rolled back."""
    with transaction.atomic():
        response = member_page.preview(request, form.save().slug)
        transaction.set_rollback(True)
    return response


@keeps_typed
@for_its_people
def organisation_record(request: HttpRequest, member: Member) -> HttpResponse:
    """What the coordinator answers for: its people ask for a change, and see what waits."""
    waiting, typed_before = RecordChange.waiting_of(member), unsent.typed(request)
    files = request.FILES if request.method == "POST" else None
    form = RecordForm(typed_before or request.POST or None, files, member=member, waiting=waiting)
    if request.method == "POST" and form.is_valid():
        if form.ask(signed_in(request)):
            messages.success(request, _("Sent to the coordinator. We will email you the answer."))
        else:
            messages.info(request, _("The record already says this, so there is nothing to approve."))
        return redirect("organisation-record", member.slug)
    context = {
        "form": form,
        "member": Member.objects.get(pk=member.pk),
        "unsent": typed_before is not None,
        "waiting": waiting,
    }
    return render(request, "members/organisation_record.html", context)


@require_POST
@for_its_people
def withdraw_change(request: HttpRequest, member: Member) -> HttpResponse:
    if waiting := RecordChange.waiting_of(member):
        waiting.withdraw(signed_in(request))
        messages.success(request, _("Withdrawn: the record stays as it is."))
    else:
        messages.info(
            request, _("No answer is needed: the coordinator has answered, or the request has been withdrawn.")
        )
    return redirect("organisation-record", member.slug)


@require_safe
def suggest_tags(request: HttpRequest) -> JsonResponse:
    """Names of tags in the page's language: with a word that begins with `q`, in whatever language that is; without `q`
    the commonest that members offer, or seek.
    """
    typed = request.GET.get("q", "").strip()
    if typed:
        begins = Q(names__key__startswith=F("typed")) | Q(names__key__contains=Concat(Value(" "), F("typed")))
        tags = Tag.objects.alias(typed=tag_key(typed)).filter(begins).distinct()[:SUGGESTED]
        names = [str(tag) for tag in tags]
    else:
        side = "seeks" if request.GET.get("side") == "seeks" else "offers"
        names = [
            tag.name for tag in shown_tags(commonest(Member.objects.public().values_list(side, flat=True))[:SUGGESTED])
        ]
    return JsonResponse({"names": names})


@require_safe
@for_its_people
def organisation_history(request: HttpRequest, member: Member) -> HttpResponse:
    """Who changed what on the member's page and when, and what the coordinator answered."""
    answered = member.recordchanges.exclude(outcome=RecordChange.Outcome.WAITING).select_related(
        "asked_by", "decided_by"
    )
    context = {"member": member, "editions": revisions(member), "answered": answered[:20], "steps": member.steps.all()}
    return render(request, "members/organisation_history.html", context)


class DepartureForm(Prompts, forms.ModelForm):
    prompts: ClassVar = {
        "day": gettext_lazy("Choose the day from which your organisation is no longer a member."),
        "reason": gettext_lazy("Write why your organisation leaves: the coordinator records it."),
    }

    class Meta:
        model = Departure
        fields = ("day", "reason")
        labels = {"day": gettext_lazy("From which day"), "reason": gettext_lazy("Reason")}
        widgets = {"day": forms.DateInput(format="%Y-%m-%d", attrs={"type": "date"})}

    def clean_day(self) -> date:
        day, today = self.cleaned_data["day"], timezone.localdate()
        if not today <= day <= today + Departure.AHEAD:
            raise forms.ValidationError(_("Choose today or a day within the next year."))
        return day


@keeps_typed
@for_its_people
def leave_cluster(request: HttpRequest, member: Member) -> HttpResponse:
    person, waiting = signed_in(request), Departure.waiting_of(member)
    if not (keeps_ownership if request.method == "POST" else is_owner)(person, member):
        raise PermissionDenied
    typed_before = unsent.typed(request)
    sent = request.POST if request.method == "POST" else None
    form = DepartureForm(typed_before or sent, instance=Departure(member=member, asked_by=person))
    if request.method == "POST" and (waiting or form.is_valid()):
        if not waiting:
            emails.departure(form.save())
            messages.success(
                request, _("The coordinator has been told. Until the membership ends you can withdraw this.")
            )
        return redirect("leave-cluster", member.slug)
    context = {"form": form, "member": member, "waiting": waiting, "unsent": typed_before is not None}
    return render(request, "members/leave_cluster.html", context)


@require_POST
@for_its_people
def stay_in_cluster(request: HttpRequest, member: Member) -> HttpResponse:
    person, waiting = signed_in(request), Departure.waiting_of(member)
    if not keeps_ownership(person, member):
        raise PermissionDenied
    if waiting:
        waiting.withdraw(person)
        emails.departure(waiting)
        messages.success(request, _("Withdrawn: your organisation stays in the cluster."))
    return redirect("edit-organisation", member.slug)
