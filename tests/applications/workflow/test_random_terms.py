"""Random walks from a meeting to the end of an application, while the settings change and days pass."""

import re
from contextlib import suppress
from datetime import date, timedelta
from random import Random

import pytest
from django.utils import timezone

from applications.desk.start_page import AWAITED_ANSWERS, PAGE, WAITING
from applications.exceptions import Refused
from applications.form.terms import TermsForm
from applications.models import AdmissionTerms
from applications.models.application import end_of_day
from applications.tasks import remind_applicants
from applications.terms import needs_fee, needs_papers, transfer_details
from applications.workflow import admission, closing, joining, terms
from applications.workflow.meetings import take_back_record
from cluster_portal.base.money import euros
from cluster_portal.base.uploads.attachments import validate_attachment
from cluster_portal.desk.models import Task
from cluster_portal.mail.models import OutgoingMail
from members.models import FeeSettings
from tests.support import factories
from tests.support.applications import meetings
from tests.support.applications.terms import pdf, set_terms
from tests.support.clients import browser_of
from tests.support.hostile_values import MORE

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("cast")]
SEEDS = range(8 * MORE)
STEPS = 20


class Walk:
    """One application, and the amount that it was first asked for."""

    def __init__(self, seed, clock, applicant, coordinator):
        self.random = Random(seed)
        self.clock = clock
        self.coordinator = coordinator
        self.application = factories.submitted(applicant)
        self.emails = OutgoingMail.objects.filter(to=applicant.email)
        self.asked = None
        self.is_former = seed % 8 == 7
        if self.is_former:
            factories.member(status="former", company_code=self.application.company_code)

    def take_step(self):
        of_status = {
            "submitted": [self.approve, self.approve, self.reject_unseen],
            "rejected": [self.cancel_decision, self.cancel_decision],
            "approved": [
                self.ask,
                self.ask,
                self.ask,
                self.answer,
                self.file_papers,
                self.pass_days,
                self.cancel_decision,
            ],
            "closed": [self.reopen],
        }
        steps = [*of_status[self.application.status], self.change_settings]
        if self.application.is_overdue:
            steps += [self.close] * 3
        with suppress(Refused):
            self.random.choice(steps)()
        self.application.refresh_from_db()

    def approve(self):
        meetings.decide(self.application, self.coordinator)

    def reject_unseen(self):
        before = self.seen_by_applicant()
        meetings.decide(self.application, self.coordinator, "rejected")
        remind_applicants()
        assert self.seen_by_applicant() == before

    def seen_by_applicant(self):
        page = browser_of(self.application.applicant).get(self.application.get_absolute_url())
        assert page.status_code == 200
        return re.sub(r'(csrfmiddlewaretoken" value|nonce)="[^"]*"', "", page.text), self.emails.count()

    def cancel_decision(self):
        take_back_record(self.application, self.coordinator)

    def ask(self):
        asks_papers = needs_papers(self.application)
        asks_fee = needs_fee(self.application) and (not asks_papers or self.random.random() < 0.8)
        last_day = timezone.localdate() + timedelta(days=10)
        terms.send_terms(self.application, self.coordinator, terms.Request(last_day, asks_fee, asks_papers))
        if asks_fee and self.asked is None:
            assert not self.is_former
            self.asked = FeeSettings.current().entry_fee

    def answer(self):
        signed = self.random.choice([[], [validate_attachment(pdf())]])
        terms.meet_terms(self.application, self.application.applicant, signed, has_paid=self.random.random() < 0.6)

    def file_papers(self):
        if stored := [paper.pk for paper in self.application.signed_papers]:
            terms.attach_papers(self.application, self.coordinator, [], removed=stored)
        else:
            terms.attach_papers(self.application, self.coordinator, [validate_attachment(pdf())])

    def close(self):
        closing.close_overdue(self.application, self.coordinator)

    def reopen(self):
        closing.reopen(self.application, self.coordinator)

    def change_settings(self):
        FeeSettings.objects.update(entry_fee=self.random.choice([0, 200, 450]))
        AdmissionTerms.objects.update(asks_fee=self.random.random() < 0.7, asks_papers=self.random.random() < 0.7)

    def pass_days(self):
        self.clock.move(days=self.random.choice([4, 10, 11]))
        remind_applicants()

    def check_turn(self):
        application = self.application
        sources = [source for source in [*WAITING, AWAITED_ANSWERS] if source.page == PAGE]
        lists = [source for source in sources if source.records(self.coordinator).exists()]
        assert len(lists) == int(application.is_open)
        if lists == [AWAITED_ANSWERS]:
            assert not application.waits_for_coordinator
            assert transfer_details(application) or application.papers_stage == "awaited"
            assert TermsForm(application).fields
        else:
            assert application.waits_for_coordinator == application.is_open
        assert application.papers_stage != "done" or application.signed_papers.exists()

    def check_amount_shown(self):
        if self.application.fee_stage == "awaited":
            assert ("Stojamasis mokestis", euros(self.asked)) in transfer_details(self.application)
        for email in self.emails.select_related("content"):
            if "IBAN" in email.text:
                assert f"Stojamasis mokestis: {euros(self.asked)}" in email.text

    def check_ending(self):
        if self.application.status == "approved":
            due = 0 if self.is_former else self.asked or FeeSettings.current().entry_fee
            member = admission.admit(self.application, self.coordinator).member
            assert sum(fee.amount for fee in member.fees.filter(kind="entry")) == due
            return
        if self.application.status == "rejected":
            closing.reject(self.application, self.coordinator, "Nepritarta.")
        elif self.application.is_open:
            joining.withdraw(self.application, self.application.applicant)
        assert Task.objects.count() == int(self.asked is not None)


@pytest.mark.parametrize("seed", SEEDS)
def test_it_is_somebodys_turn_the_amount_stands_and_a_rejection_stays_hidden(seed, clock, applicant, coordinator):
    meetings.adopt()
    set_terms()
    clock.set_to(end_of_day(date(2025, 12, 1)))
    walk = Walk(seed, clock, applicant, coordinator)
    for _step in range(STEPS):
        walk.take_step()
        walk.check_turn()
        walk.check_amount_shown()
    walk.check_ending()
