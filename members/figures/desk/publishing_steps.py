"""The desk's steps that publish and withdraw a year's totals. For a submitted form, call `lock_totals` first."""

from django import forms
from django.core.exceptions import ValidationError
from django.http import QueryDict
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from cluster_portal.desk.permissions import Account, DeskArea, works_on
from cluster_portal.desk.steps import Preview, Step
from cluster_portal.identity.models import Identity
from members.figures.disclosure import FEWEST_ANSWERS
from members.figures.outliers import describe_doubtful_answers
from members.figures.publishing import TotalReview, publish_totals, review_totals, withdraw_totals
from members.figures.reports import describe_stated_employees
from members.figures.totals import figure_label, format_figure
from members.figures.years import table_url
from members.models import PublishedTotal, User


class TotalsStep(Step[Identity]):
    template = "admin/members/figures/step.html"

    def __init__(self, data: QueryDict | None, year: int) -> None:
        """Create the step. The identity is read again, because the request's copy is from before the lock."""
        self.year = year
        self.reviews = review_totals(year)
        super().__init__(data, record=Identity.objects.get())

    def back_url(self) -> str:
        return table_url(self.year)


class PublishTotals(TotalsStep):
    """The step that shows the rounded totals, and publishes exactly those."""

    title = gettext_lazy("Publish the totals")
    stale = gettext_lazy("The totals have changed since you opened this page. Check them and confirm again.")

    def adapt_to(self, user: Account) -> None:
        """Offer the withdrawn totals, the possible corrections, and the home page to those who may edit it."""
        if restorable := self._restorable_totals():
            self.fields["restored"] = forms.MultipleChoiceField(
                label=_("Show the earlier total again"),
                help_text=_("Tick a total only if it was right. It comes back unchanged and reveals no later answer."),
                choices=[(total.name, f"{figure_label(total.name)}: {_describe_total(total)}") for total in restorable],
                widget=forms.CheckboxSelectMultiple,
                required=False,
            )
        choices = [
            (review.total.name, _describe_correction(review)) for review in self.reviews if review.is_correctable
        ]
        if choices:
            self.fields["corrected"] = forms.MultipleChoiceField(
                label=_("I confirm that this corrects a mistake"),
                help_text=_(
                    "Tick a total only if it was wrong. Whoever compares the old number with the new one can estimate"
                    " the answers that changed. A late answer is not a mistake."
                ),
                choices=choices,
                widget=forms.CheckboxSelectMultiple,
                required=False,
            )
        if _may_choose_for_home_page(user, self.year):
            self.fields["on_home_page"] = forms.BooleanField(
                label=_("Show these totals on the home page too"),
                help_text=_("It shows only employees and turnover, and only for one year."),
                required=not any(review.can_change for review in self.reviews),
            )

    def _restorable_totals(self) -> list[PublishedTotal]:
        return [review.restorable_total for review in self.reviews if review.restorable_total]

    def extra_context(self) -> dict[str, list[str]]:
        """Name the answers that may be slips, even if their members have confirmed them."""
        return {"doubtful_answers": describe_doubtful_answers(self.year)}

    def state(self) -> str:
        """Return the numbers that the page offers to publish, and the year on the home page."""
        drafts = [
            f"{review.draft.name}:{review.draft.rounded}:{review.draft.answers}:{review.is_ready_to_publish}"
            for review in self.reviews
            if review.draft
        ]
        withdrawn = [f"{total.name}:{total.rounded}:{total.answers}" for total in self._restorable_totals()]
        return " ".join([str(self.record.totals_year), *drafts, *withdrawn])

    def obstacles(self) -> list[str]:
        if any(review.can_change for review in self.reviews):
            return []
        if "on_home_page" in self.fields and _has_total_for_home_page(self.reviews):
            return []
        return [_describe_publishing_outcome(review) for review in self.reviews] or [
            _("No member has given figures for this year yet.")
        ]

    def clean_restored(self) -> list[str]:
        """Refuse two different totals of one figure, and ask for a tick if the step would do nothing."""
        restored: list[str] = self.cleaned_data["restored"]
        if "corrected" in self.fields and set(restored) & set(self["corrected"].data):
            raise ValidationError(_("For each figure, tick either the earlier total or the corrected one."))
        if self._does_nothing():
            raise ValidationError(_("Tick the total that you want to show again, or wait for more answers."))
        return restored

    def clean_corrected(self) -> list[str]:
        """Ask for the confirmation if nothing else can make the step do something."""
        corrected: list[str] = self.cleaned_data["corrected"]
        if self._does_nothing() and "restored" not in self.fields:
            raise ValidationError(_("Tick the total that was wrong, or wait for more answers."))
        return corrected

    def _does_nothing(self) -> bool:
        if "restored" in self.changed_data or "corrected" in self.changed_data:
            return False
        if "on_home_page" in self.changed_data and any(review.shown for review in self.reviews):
            return False
        return not any(review.is_ready_to_publish for review in self.reviews)

    def preview(self) -> Preview:
        """Say what becomes of each total, and where the totals are shown."""
        sentences = [_describe_publishing_outcome(review) for review in self.reviews]
        sentences.append(_("The yearly report shows the published totals. Later answers do not change them."))
        has_employees = any(
            review.total.name == "employees" and (review.shown or review.is_ready_to_publish) for review in self.reviews
        )
        if not has_employees and describe_stated_employees(self.year):
            sentences.append(
                _(
                    "Without a total of employees, the report adds up the numbers on the members’ public pages, which"
                    " may be out of date. Ask the members to update their pages, because their answers are private."
                )
            )
        if self.record.totals_year == self.year:
            sentences.append(_("Published totals of employees and turnover are on the home page too."))
        return Preview(sentences)

    def take(self, by: User) -> str:
        publish_totals(self.year, self.cleaned_data.get("corrected", ()), self.cleaned_data.get("restored", ()))
        if self.cleaned_data.get("on_home_page"):
            Identity.objects.update(totals_year=self.year)
        return _("Saved. Below each total you can see what is published now.")


class WithdrawTotals(TotalsStep):
    """The step that withdraws a year's totals. Nothing stands in its way, not even a page that is out of date."""

    title = gettext_lazy("Withdraw the totals")
    will_do = [
        gettext_lazy("Neither the home page nor the yearly report will show these totals. The answers stay."),
        gettext_lazy("Reports that have been downloaded or printed do not change."),
        gettext_lazy("Publishing different totals will still need four changed answers, or a mistake to correct."),
    ]

    def take(self, by: User) -> str:
        withdraw_totals(self.year)
        return _("The totals have been withdrawn.")


def may_put_year_on_home_page(user: Account, year: int, reviews: list[TotalReview]) -> bool:
    """Return whether the user can put on the home page a year whose totals are published already."""
    return _has_total_for_home_page(reviews) and _may_choose_for_home_page(user, year)


def _has_total_for_home_page(reviews: list[TotalReview]) -> bool:
    return any(review.shown for review in reviews if review.total.name in ("employees", "turnover"))


def _may_choose_for_home_page(user: Account, year: int) -> bool:
    return works_on(user, DeskArea.SETTINGS) and not Identity.objects.filter(totals_year=year).exists()


def _describe_total(total: PublishedTotal) -> str:
    message = ngettext("%(total)s (%(count)d answer)", "%(total)s (%(count)d answers)", total.answers)
    return message % {"total": format_figure(total.value), "count": total.answers}


def _describe_publishing_outcome(review: TotalReview) -> str:
    """Say what publishing does to a total that is not corrected, and why."""
    label = review.total.label
    if review.draft and review.is_ready_to_publish:
        message = _("%(figure)s: the rounded total %(total)s will be published.")
        return message % {"figure": label, "total": _describe_total(review.draft)}
    if review.shown and review.is_miscounted:
        reason = _("The published total is wrong and now hidden: it counts a duplicate or a mistaken record.")
        return " ".join([f"{label}.", reason, _("Tick it below to correct it.")])
    if review.shown:
        message = _("%(figure)s: the published total stays %(total)s.")
        outcome = message % {"figure": label, "total": _describe_total(review.shown)}
    elif review.restorable_total:
        outcome = _("%(figure)s: a total is published only if you tick it below.") % {"figure": label}
    else:
        outcome = _("%(figure)s: the total will not be published.") % {"figure": label}
    if review.why_withheld and review.restorable_total:
        return " ".join([outcome, _("A new total cannot be published."), review.why_withheld])
    if review.why_withheld:
        return f"{outcome} {review.why_withheld}"
    if review.changes >= FEWEST_ANSWERS and review.exposes_late_answer:
        return " ".join([outcome, _("Comparing the old total with a new one would give away a large late answer.")])
    if review.is_outdated:
        reason = _("A new total needs four members to change a private answer. So far: %(changes)d.")
        return f"{outcome} {reason % {'changes': review.changes}}"
    return outcome


def _describe_correction(review: TotalReview) -> str:
    if review.draft:
        return _("%(figure)s: publish %(total)s") % {
            "figure": review.total.label,
            "total": _describe_total(review.draft),
        }
    return _("%(figure)s: withdraw the total") % {"figure": review.total.label}
