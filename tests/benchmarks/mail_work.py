"""The parts of the email benchmark that run in Django: `python -m tests.benchmarks.mail_work`.

It reads lines of the form "DOES COUNT", and prints a number for each. DOES is one of:

- `queue`: queue an announcement for COUNT recipients in one transaction, and print the milliseconds.
- `bulk_create`: insert COUNT prepared email rows in one transaction, and print the milliseconds.
- `deliver`: queue the emails, and print the seconds from the commit until the workers have sent the last one.
- `reference`: send COUNT prepared emails with Django's `send_messages` over one connection, and print the seconds.
"""

import sys
import time

import django

from cluster_portal.base.required import require_not_none

TIMEOUT = 600  # Delivery may take at most this many seconds.


def main(does: str, count: int) -> None:
    action = {"queue": queue, "bulk_create": bulk_create, "deliver": deliver, "reference": reference}[does]
    print(action(count), flush=True)


def announce(count: int, occasion: str) -> None:
    """Queue a new member's announcement for `count` recipients, half of them in English."""
    from applications.models import Application
    from cluster_portal.mail.outbox import Recipient, queue_mails
    from members.models import Member
    from news.models import Post

    post = require_not_none(Post.objects.published().first())
    queue_mails(
        key=f"bench:{occasion}",
        recipients=[Recipient(f"atstovas{n}@example.org", ("lt", "en")[n % 2]) for n in range(count)],
        template="applications/emails/member_announcement",
        context={
            "application": Application(name="Pavyzdys"),
            "post": post,
            "member": Member(slug="pavyzdys", number=7),
        },
        topic="bench",
    )


def queue(count: int) -> float:
    """Return the milliseconds that queueing takes, including the commit and waking a worker."""
    from django.db import transaction

    from cluster_portal.mail.models import OutgoingMail

    began = time.perf_counter()
    with transaction.atomic():
        announce(count, str(time.time_ns()))
    milliseconds = (time.perf_counter() - began) * 1000
    OutgoingMail.objects.filter(status="queued").delete()
    return milliseconds


def bulk_create(count: int) -> float:
    """Return the milliseconds that Django takes just to insert the rows and commit."""
    from django.db import transaction

    from cluster_portal.mail.models import OutgoingMail

    with transaction.atomic():
        announce(1, f"warm-up:{time.time_ns()}")
        [one] = OutgoingMail.objects.order_by("-pk")[:1]
    fields = {
        field.attname: getattr(one, field.attname) for field in one._meta.concrete_fields if not field.primary_key
    }
    occasion = time.time_ns()
    rows = [
        OutgoingMail(**{**fields, "key": f"rows:{occasion}:{number}", "status": "discarded"}) for number in range(count)
    ]
    began = time.perf_counter()
    with transaction.atomic():
        OutgoingMail.objects.bulk_create(rows)
    return (time.perf_counter() - began) * 1000


def deliver(count: int) -> float:
    """Return the seconds from the commit until the last email is sent."""
    from django.db import transaction
    from django.db.models import Max
    from django.utils import timezone

    from cluster_portal.mail.models import OutgoingMail

    occasion = str(time.time_ns())
    with transaction.atomic():
        announce(count, occasion)
        # Read the time before the commit. On a busy machine the workers could finish before this process continues.
        began = timezone.now()
    mails = OutgoingMail.objects.filter(key__startswith=f"bench:{occasion}:")
    until = time.monotonic() + TIMEOUT
    # This query reads a small index, so that it takes little time from the workers.
    while OutgoingMail.objects.filter(status__in=["queued", "sending"]).exists():
        if time.monotonic() > until:
            sys.exit(f"not all was sent in {TIMEOUT} s")
        time.sleep(0.2)
    if mails.filter(status="sent").count() != count:
        sys.exit("not all was sent")
    return (mails.aggregate(last=Max("sent_at"))["last"] - began).total_seconds()


def reference(count: int) -> float:
    """Return the seconds that Django's `send_messages` takes for `count` emails."""
    from django.core.mail import EmailMultiAlternatives, mailers
    from django.db import transaction

    from cluster_portal.mail.models import OutgoingMail

    with transaction.atomic():
        announce(2, "reference")
        bodies = [(mail.subject, mail.text, mail.html) for mail in OutgoingMail.objects.order_by("-pk")[:2]]
        transaction.set_rollback(True)
    messages = []
    for number in range(count):
        subject, text, html = bodies[number % 2]
        message = EmailMultiAlternatives(subject, text, to=[f"atstovas{number}@example.org"])
        message.attach_alternative(html, "text/html")
        messages.append(message)
    smtp = mailers.default
    began = time.perf_counter()
    sent = smtp.send_messages(messages)
    seconds = time.perf_counter() - began
    return seconds if sent == count else sys.exit(f"{sent} of {count} were sent")


if __name__ == "__main__":
    django.setup()
    for line in sys.stdin:
        does, count = line.split()
        main(does, int(count))
