import pghistory.models
import pytest
from django.apps import apps

from cluster_portal.pages.moving.tables import MOVING, STAYING_FIELDS, moving_fields

STAYING = {
    "account": "EmailAddress EmailConfirmation",
    "admin": "LogEntry",
    "applications": """Application Application_areas ApplicationAccessRequest Attachment Ballot Ballot_entitled
        Colleague DraftEdit Meeting MeetingScan Minutes Prospect Question QuestionFile Recusal Revision RollEntry Scan
        Vote""",
    "auth": "Group Group_permissions Permission",
    "base": "CacheEntry ChosenFile Limit NumberFloor RestoredCopy UnsentForm",
    "contenttypes": "ContentType",
    "desk": "SavedFilter Snooze Task",
    "mail": "BadAddress Content Content_files MailFile OutgoingMail Pace Stoppage Subscription",
    "members": """AccountChange BankEntry Certificate County Departure DismissedEntry ErasureRequest Fee LogIn Mailing
        Mailing_files Mailing_members Mailing_missed_members MemberAccessRequest MemberInvitation
        Municipality Payment PaymentNotice PublishedTotal ReceivedMessage RecordChange ReplacedPayment Representative
        SearchWord StatementPeriod TagCoverage Transfer UnansweredEntry Upload User User_groups User_user_permissions
        VoterNotice YearlyConfirmation YearlyFigures""",
    "mfa": "Authenticator",
    "news": "CallAnswer Proposal Registration TextWriter",
    "operations": "Backup Heartbeat OffsiteCopy RetentionRun Seal",
    "pghistory": "Context Events",
    "sessions": "Session",
    "usersessions": "UserSession",
}


@pytest.mark.lint
def test_every_model_but_the_histories_is_listed_as_moving_or_as_staying():
    models = [model for model in apps.get_models(include_auto_created=True) if not model._meta.proxy]
    labels = [model._meta.label for model in models if not issubclass(model, pghistory.models.Event)]
    staying = [f"{app}.{name}" for app, names in STAYING.items() for name in names.split()]
    assert sorted(labels) == sorted(staying + [model._meta.label for model in MOVING])


def test_moving_rows_refer_only_to_each_other_and_to_what_every_portal_has():
    targets = {model._meta.get_field(name).related_model for model in MOVING for name in moving_fields(model)}
    assert targets - {None, *MOVING} == {apps.get_model("members.Municipality")}


def test_the_staying_fields_exist():
    for model, names in STAYING_FIELDS.items():
        assert names <= {field.name for field in model._meta.fields}
