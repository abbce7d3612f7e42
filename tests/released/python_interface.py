"""List the public Python interface for `surface.txt`: import paths, alone or followed by an argument name."""

from collections.abc import Iterator
from functools import partialmethod
from inspect import Parameter, getattr_static, isfunction, ismethod, signature
from pkgutil import resolve_name

from django.apps import apps
from django.db.models import Choices, Manager, Model
from django.db.models.fields.related_descriptors import ForeignKeyDeferredAttribute

from applications import exceptions
from applications.workflow.transitions import VERBS, Verb
from cluster_portal.celery import app as celery
from cluster_portal.mail.kinds import KINDS

OURS = ("applications", "cluster_portal", "members", "news")
# These are the public functions and classes other than models and verbs. Add any that CONTRIBUTING.md, a package's
# README.md or docs/ tells a programmer to use.
FUNCTIONS = {
    "applications.desk.steps": ["ApplicationStep"],
    "applications.permissions": ["is_entitled", "may_decide"],
    "applications.workflow.meetings": ["record_meeting"],
    "applications.workflow.terms": ["Request"],
    "applications.workflow.transitions": ["verb"],
    "cluster_portal.base.dates": ["short_date"],
    "cluster_portal.base.forms.editing": ["EditForm"],
    "cluster_portal.base.forms.editor": ["EditorField", "FormattedField"],
    "cluster_portal.base.money": ["AmountField", "EuroField", "euros", "read_amount", "write_amount"],
    "cluster_portal.base.text.bilingual": ["Bilingual"],
    "cluster_portal.base.text.cleaning": ["AddressField", "LineField", "LongTextField", "WebsiteField"],
    "cluster_portal.base.text.rendering": ["as_typed"],
    "cluster_portal.base.uploads.chosen": ["KeepsFiles", "KeepsFiles.keep"],
    "cluster_portal.base.uploads.fields": ["UploadField", "UploadField.check", "UploadField.keep", "check_uploads"],
    "cluster_portal.base.uploads.files": ["RowFileField", "RowImageField"],
    "cluster_portal.base.uploads.photos": ["resize_photo"],
    "cluster_portal.desk.admin": ["DeskAdmin.log_done"],
    "cluster_portal.desk.navigation": ["Link.address", "Subject.address", "Subject.log", "Subject.overview"],
    "cluster_portal.desk.overviews": ["AdminWithOverview", "AdminWithOverview.overview"],
    "cluster_portal.desk.permissions": ["is_lead", "keeps_rights", "staff", "works_on"],
    "cluster_portal.desk.rows": ["Row.address", "Row.button_address", "Row.line", "Source"],
    "cluster_portal.desk.start_page": ["FigureSource", "Item", "NewEntry", "Part"],
    "cluster_portal.desk.steps": [
        "Preview",
        "Step",
        "Step.adapt_to",
        "Step.obstacle",
        "Step.preview",
        "Step.take",
        "StepRefused",
    ],
    "cluster_portal.desk.timeline": ["Entry"],
    "cluster_portal.identity.current": ["identity"],
    "cluster_portal.mail.kinds": ["EmailKind", "Placeholder"],
    "cluster_portal.mail.outbox": ["AttachedFile", "AttachedPdf", "Recipient", "queue_mails"],
    "cluster_portal.mail.placeholders": ["context_value", "main_link", "view_path"],
    "cluster_portal.page_cache.pages": ["public_page"],
    "cluster_portal.page_cache.parts": ["cached_part"],
    "cluster_portal.reports.parts": ["with_today"],
    "cluster_portal.reports.tables": ["ReportRow", "ReportTable"],
    "members.addressees": ["Addressees"],
    "members.contacts.listing": ["entries_of", "own_entry"],
    "members.desk.involvement": ["Activity"],
    "members.desk.steps": ["MemberStep"],
    "members.fees.desk.base": ["FeeStep", "YearStep"],
    "members.fees.ledger": ["charge", "lock_ledger", "paid_if_changed", "record", "reversal_of", "settle"],
    "members.fees.permissions": ["sees_fees"],
    "members.people.access": [
        "access_loss_for_membership",
        "apply_access_loss",
        "clean_up_closed_account",
        "clean_up_replaced_contact",
        "cleaning_up_lost_roles",
    ],
    "members.people.own_access": ["alerting_on_self_granted_access"],
    "members.people.represented": [
        "holds_role",
        "is_out",
        "listed_address",
        "listed_addresses",
        "members_addresses",
        "members_of_address",
        "represented_by",
    ],
    "members.people.shutting_out": ["account_closed", "contact_replaced", "loss_of_membership", "removing", "shut_out"],
    "members.permissions": [
        "acting_for",
        "editing",
        "founder_of",
        "keeps_organisation",
        "keeps_ownership",
        "keeps_vote",
        "members_only_page",
        "members_only_refusal",
        "organisations_of",
        "owning",
        "roles_of",
        "signed_in",
        "waits_until",
    ],
    "news.events.registering": ["RegistrationRefused", "call_off", "cancel", "register"],
    "news.kinds": ["PostKind"],
    "news.permissions": ["may_use_link"],
    "news.proposals.discarding": ["discard"],
    "news.publishing": ["publish", "take_back"],
    "news.respondents": ["Respondent"],
    "news.views": ["post_detail"],
}


def is_ours(module: str) -> bool:
    return module.partition(".")[0] in OURS


def is_importable(name: str) -> bool:
    """Return whether a "path" or "path argument" entry can be imported and accepts that argument.

    A compatibility wrapper for something that has moved counts too.
    """
    path, _space, argument = name.partition(" ")
    try:
        found = resolve_name(path)
    except (AttributeError, ImportError):
        return False
    return not argument or argument in _arguments(found)


def models() -> Iterator[str]:
    """Yield every model by its path in the app's `models`, with its fields, attributes and manager methods."""
    for app in apps.get_app_configs():
        if not is_ours(app.name):
            continue
        exported = getattr(app.models_module, "__all__", ())
        for name in {*exported, *(model.__name__ for model in app.get_models())}:
            path = f"{app.name}.models.{name}"
            if is_importable(path):
                yield from _of_model(path, resolve_name(path))


def verbs() -> Iterator[str]:
    for name, verb in VERBS.items():
        yield from _with_arguments(f"{verb.act.__module__}.{name}", verb)


def refusals() -> Iterator[str]:
    """Yield the exceptions that the caller of a verb catches."""
    for name, value in vars(exceptions).items():
        if isinstance(value, type) and issubclass(value, exceptions.Refused):
            yield from _with_arguments(f"{exceptions.__name__}.{name}", value)


def functions() -> Iterator[str]:
    for module, names in FUNCTIONS.items():
        for name in names:
            yield from _with_arguments(f"{module}.{name}", resolve_name(f"{module}.{name}"))


def tasks() -> Iterator[str]:
    """Yield the names of Celery's tasks. A message that was queued before an upgrade calls its task by name."""
    celery.loader.import_default_modules()
    for name, task in celery.tasks.items():
        if is_ours(name):
            yield from _with_arguments(name, task.run)


def emails() -> Iterator[str]:
    """Yield the kinds of email with their placeholders, which the coordinator's own texts may use."""
    for template, kind in KINDS.items():
        yield template
        yield from (f"{template} {placeholder.name}" for placeholder in kind.placeholders)


def _of_model(path: str, value: object) -> Iterator[str]:
    """Yield the lines of a model, or of another name that its package exports."""
    yield from _of_attribute(path, value)
    if isinstance(value, type) and issubclass(value, Model):
        for name in _own_names(value):
            # An abstract model refuses to give its manager, so the attribute may be missing.
            if hasattr(value, name):
                yield from _of_attribute(f"{path}.{name}", getattr(value, name))


def _of_attribute(path: str, value: object) -> Iterator[str]:
    yield from _with_arguments(path, value)
    if isinstance(value, type) and issubclass(value, Choices):
        yield from (f"{path}.{choice.name}" for choice in value)
    if isinstance(value, Manager):
        for name in _own_names(type(value)) | _own_names(type(value.all())):
            if hasattr(value, name):
                yield from _with_arguments(f"{path}.{name}", getattr(value, name))


def _own_names(cls: type) -> set[str]:
    """Return the public attributes that our code gives the class, without those that Django and pghistory derive."""
    names = {name for base in cls.__mro__ if is_ours(base.__module__) for name in vars(base)}
    names -= {"DoesNotExist", "Meta", "MultipleObjectsReturned"}
    derived = partialmethod | ForeignKeyDeferredAttribute
    public = {name for name in names if not name.startswith(("_", "pgh_event_model"))}
    return {name for name in public if not isinstance(getattr_static(cls, name), derived)}


def _with_arguments(path: str, value: object) -> Iterator[str]:
    yield path
    yield from (f"{path} {argument}" for argument in _arguments(value))


def _arguments(value: object) -> list[str]:
    """Return the names of the arguments of a function, a verb or a class. Other values have none."""
    if isinstance(value, Verb):
        return _arguments(value.act)
    if isinstance(value, type):
        # A named tuple takes its arguments in `__new__`. The constructors of other packages are not ours to keep.
        return list(getattr(value, "_fields", _arguments(getattr_static(value, "__init__"))))
    if not (isfunction(value) or ismethod(value)) or not is_ours(value.__module__):
        return []
    unnamed = (Parameter.VAR_POSITIONAL, Parameter.VAR_KEYWORD)
    return [name for name, of in signature(value).parameters.items() if name != "self" and of.kind not in unnamed]
