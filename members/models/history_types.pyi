# Types of the history models that pghistory creates at run time (see `cluster_portal/base/history_types.pyi`).
# Each class declares `_default_manager`, which django-stubs needs to type the reverse relation to it.

from datetime import datetime
from decimal import Decimal
from typing import ClassVar, Self

from django.db import models

from cluster_portal.base.history_types import HistoryRow
from members.models.member import Member
from members.models.organisation import Area
from members.models.people import User

class AreaEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]

class BillingEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    fee_class_id: int | None
    # The desk's log adds the names of the class, which are None once it has been removed.
    log_class_lt: str | None
    log_class_en: str | None

class FeeClassEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    pgh_obj_id: int
    name_lt: str
    name_en: str
    amount: Decimal
    from_employees: int | None

class FeeEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    member_id: int
    amount: Decimal
    reminded_at: datetime | None

class FeeSettingsEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    payee: str
    iban: str
    days_to_pay: int
    entry_fee: Decimal

class MemberEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]

class MemberAreaEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    area: Area
    area_id: int
    member: Member
    member_id: int

class MemberPhotoEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    member: Member

class RepresentativeEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    member: Member
    user: User
    role: str
    def get_role_display(self) -> str: ...

class VoterEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    pgh_obj_id: int
    member: Member
    user: User
    votes_from: datetime | None

class YearlyFiguresEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    member: Member
    year: int

class PublishedTotalEvent(HistoryRow):
    _default_manager: ClassVar[models.Manager[Self]]
    year: int
    is_correction: bool
    is_withdrawn: bool
