# The type checker cannot see the history models that pghistory creates at run time. This stub describes their rows.

from datetime import datetime
from typing import ClassVar, Self

from django.db import models
from pghistory.models import Context

from members.models.member import Member
from members.models.organisation import Area
from members.models.people import User

class HistoryRow(models.Model):
    objects: ClassVar[models.Manager[Self]]
    pgh_id: int
    pgh_label: str
    pgh_created_at: datetime
    pgh_context: Context | None

class MemberAreaRow(HistoryRow):
    area: Area
    area_id: int
    member: Member
    member_id: int

class RoleRow(HistoryRow):
    member: Member
    user: User
    role: str
    def get_role_display(self) -> str: ...

class VoterRow(HistoryRow):
    member: Member
    user: User
    votes_from: datetime | None
