"""What was handed in, as it was each time."""

from itertools import chain
from typing import Any, NamedTuple

import pgtrigger
from django.contrib.postgres.fields import ArrayField
from django.db import models
from django.db.models import F, Func, Q
from django.utils import timezone
from django.utils.text import capfirst
from django.utils.translation import gettext_lazy as _

from applications.models.application import SECTION_FIELDS, Application, Section
from cluster_portal.base.dates import localize_stored_date
from cluster_portal.base.forms.changes import Change, changes, in_words, own_field, values
from cluster_portal.base.numbering import number_after_the_last
from cluster_portal.base.text.cleaning import LineField, LongTextField
from members.models import Area, Municipality

WITHOUT_CONTACT = f"%s - '{{{','.join(SECTION_FIELDS[Section.CONTACT])}}}'::text[]"


class AnswersField(models.JSONField):
    """The values of an application's fields, as `base.changes.values` gives them."""

    def in_words(self, value: dict[str, Any]) -> str:
        fields = ((own_field(Application, name), one) for name, one in value.items())
        lines = ((capfirst(field.verbose_name), in_words(field, one)) for field, one in fields)
        return "\n".join(f"{label}: {words}" for label, words in lines if words)

    def deconstruct(self) -> Any:
        name, _path, args, kwargs = super().deconstruct()
        return name, "django.db.models.JSONField", args, kwargs


class RevisionQuerySet(models.QuerySet["Revision"]):
    def forget_contact(self) -> None:
        """Take out the contact person; all else stays as it was."""
        without: Any = Func(F("answers"), template=WITHOUT_CONTACT % "%(expressions)s")
        self.update(answers=without)


class Revision(models.Model):
    """An application as it was each time it was handed in. Only the contact person is ever taken out of it."""

    application = models.ForeignKey(Application, models.CASCADE, related_name="revisions")
    number = models.PositiveSmallIntegerField(_("number"))
    submitted_at = models.DateTimeField(_("submitted"), default=timezone.now)
    answers = AnswersField(_("what was filled in"))
    # By name, and when each was uploaded: a file that takes another's place often has its name.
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
                    f"(ROW(to_jsonb(OLD) - 'answers', {WITHOUT_CONTACT % 'OLD.answers'}) IS DISTINCT FROM "
                    f"ROW(to_jsonb(NEW) - 'answers', {WITHOUT_CONTACT % 'NEW.answers'}))"
                ),
            )
        ]

    def __str__(self) -> str:
        return self.file_name

    @property
    def file_name(self) -> str:
        """Of its PDF: "P-2026-14.pdf", of the second "P-2026-14-2.pdf"."""
        return f"{self.application.reference}{f'-{self.number}' if self.number > 1 else ''}.pdf"

    @classmethod
    def keep(cls, application: Application) -> "Revision":
        """The application as it is being handed in; the caller has locked it, and it holds the answer if it
        was asked.
        """
        answered = {
            "question": application.information_request,
            "section": application.question_section,
            "answer": application.answer,
        }
        return cls.objects.create(
            application=application,
            number=number_after_the_last(cls, application=application),
            answers=values(application, chain(*SECTION_FIELDS.values())),
            files=[
                f"{file.name} ({timezone.localtime(file.uploaded_at):%Y-%m-%d %H:%M})"
                for file in application.attachments.all()
            ],
            **(answered if application.answer else {}),
        )

    def changes_since(self, earlier: "Revision") -> list[Change]:
        """What was filled in or attached otherwise than in the earlier one."""
        both = {name: value for name, value in earlier.answers.items() if name in self.answers}
        found = changes(Application, both, self.answers)
        files_before = [localize_stored_date(file) for file in earlier.files]
        files_now = [localize_stored_date(file) for file in self.files]
        return found + changes(Revision, {"files": files_before}, {"files": files_now})


class Clarification(NamedTuple):
    """An answered question, and what was changed in the application with the answer."""

    revision: Revision
    changes: list[Change]


def clarifications(application: Application) -> list[Clarification]:
    """The newest first."""
    revisions = list(application.revisions.all())
    if len(revisions) > 1:
        read_choices(revisions)
    found = [
        Clarification(revision, revision.changes_since(earlier) if earlier else [])
        for earlier, revision in zip([None, *revisions], revisions, strict=False)
        if revision.question
    ]
    return found[::-1]


def read_choices(revisions: list[Revision]) -> None:
    """Put the municipalities and areas themselves in the place of their keys, read once for all."""
    areas = Area.objects.in_bulk({key for revision in revisions for key in revision.answers["areas"]})
    places = Municipality.objects.in_bulk({revision.answers["municipality"] for revision in revisions} - {None})
    for revision in revisions:
        revision.answers |= {
            "areas": [areas[key] for key in revision.answers["areas"] if key in areas],
            "municipality": places.get(revision.answers["municipality"]),
        }
