"""The register of members: organisations, the people who act for them, and the words that describe them."""

from typing import Any

from members.models.certificates import Certificate
from members.models.files import Transfer, Upload
from members.models.invitations import (
    Access,
    AccessRequest,
    Invitation,
    MemberAccessRequest,
    MemberInvitation,
    MemberRole,
)
from members.models.log_ins import LogIn
from members.models.mailings import Mailing
from members.models.member import Member, MemberArea, Representative, VoterNotice
from members.models.messages import ReceivedMessage
from members.models.organisation import Area, Kind, Organisation
from members.models.people import AccountChange, ErasureRequest, User
from members.models.places import County, Municipality
from members.models.register import MemberAddress, MembershipStep
from members.models.requests import Departure, MemberRequest, RecordChange, YearlyConfirmation
from members.models.tags import SearchWord, Tag, TagName

# Made by pghistory
AreaEvent: Any
MemberAreaEvent: Any
MemberEvent: Any
RepresentativeEvent: Any
VoterEvent: Any

__all__ = [
    "Access",
    "AccessRequest",
    "AccountChange",
    "Area",
    "Certificate",
    "County",
    "Departure",
    "ErasureRequest",
    "Invitation",
    "Kind",
    "LogIn",
    "Mailing",
    "Member",
    "MemberAccessRequest",
    "MemberAddress",
    "MemberArea",
    "MemberInvitation",
    "MemberRequest",
    "MemberRole",
    "MembershipStep",
    "Municipality",
    "Organisation",
    "ReceivedMessage",
    "RecordChange",
    "Representative",
    "SearchWord",
    "Tag",
    "TagName",
    "Transfer",
    "Upload",
    "User",
    "VoterNotice",
    "YearlyConfirmation",
]
