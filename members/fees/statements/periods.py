"""The time that bank statements cover, and the gaps between them."""

from collections.abc import Iterable, Sequence
from datetime import date, datetime, time, timedelta
from itertools import pairwise
from typing import NamedTuple

from django.db.models import Exists, Min, OuterRef
from django.utils import timezone
from django.utils.translation import gettext as _

from cluster_portal.base.dates import short_date
from members.fees.statements.camt import CamtSection
from members.fees.statements.keys import START_OF_DAY
from members.fees.statements.values import BANKS_ZONE, has_time, parse_bank_date, parse_bank_datetime
from members.models import Fee, FeeSettings, PaymentNotice, StatementPeriod
from members.models.tariff import format_iban

DAY = timedelta(days=1)
# Banks end a whole day at 23:59 or some seconds later.
END_OF_DAY = time(23, 59)
# One statement may end at 08:59:59 and the next start at 09:00:00.
SECOND = timedelta(seconds=1)
# An account in several currencies states none, or the code for no currency.
EUROS = ("EUR", "", "XXX")


class AccountPeriod(NamedTuple):
    """A time on one bank account, from `start` up to but not including `end`."""

    iban: str
    start: datetime
    end: datetime


def covered_periods(sections: Sequence[CamtSection]) -> list[AccountPeriod]:
    """Return the times for which a file lists every entry. A notification (camt.054) promises that for no time."""
    statements = [section for section in sections if not section["is_notification"] and section["currency"] in EUROS]
    pages = {page_number(section) for section in statements}
    has_last_page = any(not section["has_next_page"] for section in statements)
    has_all_pages = has_last_page and len(pages) >= max(pages)
    return _merge_periods(filter(None, (_statement_period(section, has_all_pages) for section in statements)))


def page_number(section: CamtSection) -> int:
    if section["page"].isdecimal():
        return int(section["page"])
    return 1


def _statement_period(section: CamtSection, has_all_pages: bool) -> AccountPeriod | None:
    """Return the time that one statement covers: the period that it states, or else the days of its entries."""
    days = [day for text in section["days"] if (day := parse_bank_date(text))]
    start = _parse_time_snapped_to_midnight(section["start"])
    end = _parse_time_snapped_to_midnight(section["end"])
    last_day = parse_bank_date(section["end"])
    # Some banks mean a whole day by its first moment. An entry of that day proves it.
    if last_day and (not has_time(section["end"]) or (end == midnight(last_day) and last_day in days)):
        end = midnight(last_day + DAY)
    if days:
        start = start or midnight(min(days))
        end = end or midnight(max(days) + DAY)
    if not has_all_pages:
        # Each page states the whole period, and may share its first and last days with other pages.
        if not days:
            return None
        start = midnight(min(days) + DAY)
        end = midnight(max(days))
    if start is None or end is None:
        return None

    # A statement that is ordered up to today states the end of the day, but knows nothing after it was made.
    created = _parse_time_snapped_to_midnight(section["created"])
    if created and created > start:
        end = min(end, created)
    end = min(end, timezone.localtime(timezone=BANKS_ZONE))
    if start >= end:
        return None
    return AccountPeriod(section["account"], start, end)


def _parse_time_snapped_to_midnight(text: str) -> datetime | None:
    """Return the time in the text, or midnight if it is within a minute of that."""
    moment = parse_bank_datetime(text)
    if moment is None:
        return None
    if moment.time() <= START_OF_DAY:
        return midnight(moment.date())
    if moment.time() >= END_OF_DAY:
        return midnight(moment.date() + DAY)
    return moment.replace(tzinfo=BANKS_ZONE)


def midnight(day: date) -> datetime:
    return datetime.combine(day, time.min, BANKS_ZONE)


def _merge_periods(periods: Iterable[AccountPeriod]) -> list[AccountPeriod]:
    """Return the periods by account and time, with those that overlap or touch joined into one."""
    joined: list[AccountPeriod] = []
    for period in sorted(periods):
        if joined and joined[-1].iban == period.iban and period.start <= joined[-1].end + SECOND:
            joined[-1] = joined[-1]._replace(end=max(joined[-1].end, period.end))
        else:
            joined.append(period)
    return joined


def _stored_periods() -> list[AccountPeriod]:
    return [AccountPeriod(*row) for row in StatementPeriod.objects.values_list("iban", "start", "end")]


def store_periods(new: Sequence[AccountPeriod]) -> None:
    """Note that statements now cover these times too. The caller must hold the ledger's lock."""
    fee_settings = FeeSettings.objects.get()
    periods = _merge_periods([*_stored_periods(), *new])
    StatementPeriod.objects.all().delete()
    StatementPeriod.objects.bulk_create(StatementPeriod(**period._asdict()) for period in periods)
    if ends := [period.end for period in periods if period.iban == fee_settings.iban]:
        FeeSettings.objects.update(statement_until=timezone.localdate(max(ends), BANKS_ZONE) - DAY)


def days_of_oldest_unpaid_notices() -> dict[str, date]:
    """Return the day from which payments are expected on each account, by its IBAN."""
    # An account that a later notice has replaced may have been mistyped, so that it has no statements.
    redirected = PaymentNotice.objects.filter(fee=OuterRef("fee"), pk__gt=OuterRef("pk")).exclude(iban=OuterRef("iban"))
    notices = PaymentNotice.objects.filter(~Exists(redirected), fee__in=Fee.objects.unpaid()).order_by()
    oldest = notices.values_list("iban").annotate(Min("issued_at"))
    return {iban: timezone.localdate(issued_at, BANKS_ZONE) for iban, issued_at in oldest}


def find_gaps(new: Sequence[AccountPeriod] = ()) -> list[AccountPeriod]:
    """Return the gaps between the saved statements, which the `new` periods may close or add to.

    The account of an unpaid notice must also be covered from that notice up to the last day of any statement.
    """
    periods = _merge_periods([*_stored_periods(), *new])
    if not periods:
        return []
    gaps = [AccountPeriod(one.iban, one.end, later.start) for one, later in pairwise(periods) if one.iban == later.iban]
    end = midnight(timezone.localdate(max(period.end for period in periods), BANKS_ZONE))
    for iban, day in days_of_oldest_unpaid_notices().items():
        start = midnight(day)
        if covered := [period for period in periods if period.iban == iban]:
            gaps.append(AccountPeriod(iban, start, covered[0].start))
            start = max(start, covered[-1].end)
        gaps.append(AccountPeriod(iban, start, end))
    return sorted(gap for gap in gaps if gap.start < gap.end)


def gap_warnings(fee_settings: FeeSettings, new: Sequence[AccountPeriod] = ()) -> list[str]:
    message = _(
        "No statement covers the time from %(first)s to %(last)s. Upload one for it too, so that no payment is missed."
    )
    warnings = []
    for gap in find_gaps(new):
        first = gap.start.astimezone(BANKS_ZONE)
        last = gap.end.astimezone(BANKS_ZONE) - SECOND
        if first.time() == time.min and last.time() >= END_OF_DAY:
            warning = message % {"first": short_date(first.date()), "last": short_date(last.date())}
        else:
            warning = message % {"first": short_date(first), "last": short_date(last)}
        if gap.iban != fee_settings.iban:
            hint = _("If this account is closed or was mistyped, send its unpaid notices again.")
            warning = f"{format_iban(gap.iban)}: {warning} {hint}"
        warnings.append(warning)
    return warnings
