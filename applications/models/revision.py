"""Snapshots of an application, one for each time it was submitted."""

from typing import Any, NamedTuple

import pgtrigger
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import F, Func, Q
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext_lazy as _

from applications.models.answers import ANSWERS, QUOTATION_FIELDS, SECTION_FIELDS, Readers, Section
from applications.models.application import Application, Attachment
from applications.models.own_questions import OwnAnswersField, load_answers
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.base.forms.changes import (
    Change,
    diff_field_values,
    format_field_value,
    get_forward_field,
    snapshot_field_values,
)
from cluster_portal.base.numbering import peek_next_number
from cluster_portal.base.text.cleaning import LineField, LongTextField, PlainInMigrations
from members.models import Area, Municipality

# An SQL template that removes the contact person's keys from the JSON expression given for `%s`.
WITHOUT_CONTACT = f"%s - '{{{','.join(SECTION_FIELDS[Section.CONTACT])}}}'::text[]"
# An SQL condition for an update that empties the answers to the cluster's questions, and keeps the questions.
OWN_ANSWERS_BLANKED = (
    "jsonb_path_query_array(NEW.own_answers, '$.question') = jsonb_path_query_array(OLD.own_answers, '$.question') "
    "AND jsonb_path_query_array(NEW.own_answers, '$.value') <@ '[null]'"
)


class AnswersField(PlainInMigrations, models.JSONField):
    """A JSON field with an application's field values, as `snapshot_field_values` returns them."""

    def in_words(self, value: dict[str, Any]) -> str:
        lines = []
        for name, answer in value.items():
            field = get_forward_field(Application, name)
            text = format_field_value(field, answer)
            if text:
                lines.append(f"{capfirst(field.verbose_name)}: {text}")
        return "\n".join(lines)


class RevisionQuerySet(models.QuerySet["Revision"]):
    def forget_contact(self) -> None:
        """Remove the contact person's data from these revisions and leave the other answers unchanged."""
        self.update(answers=Func(F("answers"), template=WITHOUT_CONTACT % "%(expressions)s"))

    def forget_file(self, file: Attachment) -> None:
        entry = file.name_with_time
        for revision in self.filter(files__contains=[entry]):
            # Photographs from a phone can have one name and one minute, so only one entry goes.
            revision.files.remove(entry)
            revision.save(update_fields=["files"])


class Revision(models.Model):
    """A snapshot of an application as it was submitted.

    Later it can only lose its contact person, a file's name, or all its answers to the cluster's questions.
    """

    application = models.ForeignKey(Application, models.CASCADE, related_name="revisions")
    number = models.PositiveSmallIntegerField(_("number"))
    submitted_at = models.DateTimeField(_("submitted"), default=timezone.now)
    answers = AnswersField(_("what was filled in"))
    own_answers = OwnAnswersField(_("The cluster’s questions"), default=list, db_default=[])
    files = ArrayField(LineField(max_length=220), verbose_name=_("attachments"), default=list)
    question = LongTextField(_("what was asked"), max_length=5000, blank=True)
    section = models.CharField(
        _("section that the question is about"), max_length=12, choices=Section, blank=True, default=""
    )
    answer = LongTextField(_("the applicant’s answer"), max_length=5000, blank=True)

    objects = RevisionQuerySet.as_manager()

    class Meta:
        verbose_name = _("submitted version")
        verbose_name_plural = _("submitted versions")
        ordering = ["number"]
        constraints = [
            models.UniqueConstraint(fields=["application", "number"], name="revision_number_once"),
            models.CheckConstraint(
                condition=Q(question="", answer="", section="")
                | ~Q(question="") & ~Q(answer="") & Q(section__in=["", *Section.values]),
                name="revision_answers_its_question",
            ),
        ]
        triggers = [
            pgtrigger.Protect(
                name="kept_as_submitted",
                operation=pgtrigger.Update,
                condition=pgtrigger.Condition(
                    f"(ROW(to_jsonb(OLD) - 'answers' - 'files' - 'own_answers', {WITHOUT_CONTACT % 'OLD.answers'}) "
                    "IS DISTINCT FROM "
                    f"ROW(to_jsonb(NEW) - 'answers' - 'files' - 'own_answers', {WITHOUT_CONTACT % 'NEW.answers'}) "
                    "OR NOT NEW.files <@ OLD.files "
                    f"OR NOT (NEW.own_answers = OLD.own_answers OR {OWN_ANSWERS_BLANKED}))"
                ),
            )
        ]

    def __str__(self) -> str:
        """Return the file name of this submitted version's PDF, such as "P-2026-14.pdf"."""
        return self.file_name

    @property
    def file_name(self) -> str:
        """Return the PDF's file name: "P-2026-14.pdf", or "P-2026-14-2.pdf" for the second revision."""
        if self.number > 1:
            return f"{self.application.reference}-{self.number}.pdf"
        return f"{self.application.reference}.pdf"

    @classmethod
    def keep(cls, application: Application, *, is_correction: bool = False) -> Revision:
        """Save and return a snapshot of the application that is being submitted.

        If the application has an answer to the coordinator's question, the snapshot includes both, unless it is a
        correction. The caller must hold the row lock on the application.
        """
        clarification = {}
        if application.answer and not is_correction:
            clarification = {
                "question": application.information_request,
                "section": application.question_section,
                "answer": application.answer,
            }
        names = [answer.name for answer in ANSWERS if answer.name not in QUOTATION_FIELDS]
        return cls.objects.create(
            application=application,
            number=peek_next_number(cls, application=application),
            answers=snapshot_field_values(application, names),
            own_answers=application.own_answers,
            files=[file.name_with_time for file in application.submitted_files],
            **clarification,
        )

    def changes_since(self, earlier: Revision) -> list[Change]:
        """Return the differences in answers and attachments between an earlier revision and this one."""
        answers_before = {name: value for name, value in earlier.answers.items() if name in self.answers}
        answer_changes = diff_field_values(Application, answers_before, self.answers)
        for old, new in zip(load_answers(earlier.own_answers), load_answers(self.own_answers), strict=True):
            if old.text != new.text:
                answer_changes.append(Change(models.TextField(new.question.label, "own_answers"), old.text, new.text))
        files_before = [localize_stored_date(file) for file in earlier.files if file not in self.files]
        files_now = [localize_stored_date(file) for file in self.files if file not in earlier.files]
        return answer_changes + diff_field_values(Revision, {"files": files_before}, {"files": files_now})


class Clarification(NamedTuple):
    """A revision that answers the coordinator's question, and the changes that came with the answer."""

    revision: Revision
    changes: list[Change]


def answered_questions(application: Application, readers: Readers = Readers.DESK) -> list[Clarification]:
    """Return the coordinator's questions that the applicant has answered, newest first.

    Each `Clarification` has the submitted version with the question and answer, and what changed since the previous
    one, as far as the `readers` may see it.
    """
    hidden = {answer.name for answer in ANSWERS if answer.readers > readers}
    revisions = list(application.revisions.all())
    if len(revisions) > 1:
        load_related_objects(revisions)
    answered = []
    previous: Revision | None = None
    for revision in revisions:
        if revision.question and previous:
            changes = [change for change in revision.changes_since(previous) if change.field.name not in hidden]
            answered.append(Clarification(revision, changes))
        elif revision.question:
            answered.append(Clarification(revision, changes=[]))
        previous = revision
    answered.reverse()
    return answered


def load_related_objects(revisions: list[Revision]) -> None:
    """Replace the primary keys of areas and municipalities in each revision's `answers` with model instances.

    This changes the revisions only in memory and takes at most two queries.
    """
    areas = Area.objects.in_bulk({key for revision in revisions for key in revision.answers["areas"]})
    places = Municipality.objects.in_bulk({revision.answers["municipality"] for revision in revisions} - {None})
    for revision in revisions:
        revision.answers |= {
            "areas": [areas[key] for key in revision.answers["areas"] if key in areas],
            "municipality": places.get(revision.answers["municipality"]),
        }
