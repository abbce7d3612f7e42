"""The page under "My organisation" on which a main representative gives the member's figures."""

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from cluster_portal.base.forms import unsent
from cluster_portal.base.forms.unsent import preserves_unsent_input
from members.figures.forms import FiguresForm
from members.figures.totals import format_figure
from members.figures.years import details_by_member, open_request_or_latest_figures
from members.models import Member, YearlyFigures
from members.organisation.views import member_editor_required
from members.organisation.yearly_confirmation import may_act_as_owner
from members.permissions import logged_in_user_or_403

HINTS = {
    "employees": gettext_lazy("The average number in the year."),
    "turnover": gettext_lazy("Sales revenue without VAT."),
    "exports": gettext_lazy("The part of the turnover that came from abroad."),
    "research": gettext_lazy("Spending on research and development."),
    "size_class": gettext_lazy("As in your SME declaration, counting partner and linked enterprises."),
    "activity_code": gettext_lazy("For example, 25.11 or 251100."),
}


def answer_url(member: Member, year: int) -> str:
    return f"{reverse('organisation-figures', args=[member.slug])}?year={year}"


@preserves_unsent_input
@member_editor_required
def organisation_figures(request: HttpRequest, member: Member) -> HttpResponse:
    """Show or save the member's figures for the year in the query parameter `year`, or else for the foremost one.

    The page exists only for the years that the desk has asked about or has entered figures for.
    """
    if not may_act_as_owner(request, logged_in_user_or_403(request), member):
        raise PermissionDenied
    foremost = open_request_or_latest_figures(member)
    if foremost is None:
        raise Http404
    by_year = {str(figures.year): figures for figures in member.yearly_figures.order_by("-year")}
    typed_before = unsent.recover_unsent_input(request)
    submitted = typed_before or request.POST or None
    year = request.GET.get("year") or str(foremost.year)
    if submitted:
        # The form names its year, because the desk may have asked about a later one while the page was open.
        year = submitted.get("year", year)
    if year not in by_year:
        raise Http404
    figures = by_year[year]
    figures.earlier_details = details_by_member(member.yearly_figures.filter(year__lt=figures.year))[member.pk]
    form = FiguresForm(submitted, figures)
    if request.method == "POST" and form.is_valid():
        form.save_answer()
        messages.success(request, _("Thank you, your answer has been saved. You can correct it here at any time."))
        return redirect(answer_url(member, figures.year))
    _add_hints(form, by_year.get(str(figures.year - 1)))
    context = {
        "member": member,
        "figures": figures,
        "form": form,
        "other_years": [other.year for other in by_year.values() if other != figures],
        "unsent": typed_before is not None,
    }
    return render(request, "members/figures/answer.html", context)


def _add_hints(form: FiguresForm, previous: YearlyFigures | None) -> None:
    for name, hint in HINTS.items():
        text = str(hint)
        if previous and name in previous.known:
            values = {"year": previous.year, "figure": format_figure(previous.known[name])}
            text += " " + _("In %(year)s: %(figure)s.") % values
        form[name].help_text = text
