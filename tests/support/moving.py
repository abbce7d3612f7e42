"""What a coordinator enters in a trial, and her first work on the server. A portal's shell can run both."""

from datetime import timedelta

from django.conf import settings
from django.core.files.base import ContentFile
from django.utils import timezone
from django.utils.module_loading import import_string
from PIL import Image

from applications.models import AdmissionTerms, FormQuestion, TermsFile
from applications.workflow.admission import admit
from applications.workflow.balloting import close_voting
from applications.workflow.voting import cast_vote
from cluster_portal.base.uploads.photos import resize_photo
from cluster_portal.desk.models import Note
from cluster_portal.mail.models import OutgoingMail, Wording
from cluster_portal.operations.models import RetentionPeriod
from cluster_portal.reports.models import ReportIntroduction
from members.models import Area, Billing, Member, MemberPhoto, Tag, TagGroup, User
from members.people.voters import create_voter
from news.models import Post
from news.pictures import insert_picture, resize_upload
from tests.support import factories
from tests.support.uploads import PDF, encoded, jpeg


def add_content() -> None:
    """Add four members, a logo for every member, and a row to each moving table that a first day leaves empty."""
    first = factories.member("Duonos namai", number=101, offers=["raugo duona"], contact_email="duona@example.org")
    for number, name in enumerate(("Sūrio ratas", "Medaus korys", "Uogų kraitė"), start=102):
        factories.member(name, number=number)
    for member in Member.objects.all():
        member.logo.save(f"{member.slug}.png", ContentFile(encoded(Image.new("RGB", (300, 100), "navy"))))
    first.areas.add(Area.objects.create(slug="muges", name_lt="Mugės", name_en="Fairs"))
    first.steps.create(kind="admit", day=timezone.localdate())
    Billing.objects.create(member=first, email="saskaitos@example.org")
    Note.objects.create(record=first, text="Skambinti rytais.", author=User.objects.filter(is_staff=True).first())
    photo = resize_photo(jpeg("green"))
    MemberPhoto.objects.create(member=first, file=photo.large, alt_lt="Kepykla")
    group = TagGroup.objects.create(slug="kepiniai", name_lt="Kepiniai", name_en="Bakery", icon="euro")
    Tag.objects.get(name_lt="raugo duona").place(group, [])

    FormQuestion.objects.create(label_lt="Ką eksportuojate?", label_en="What do you export?")
    AdmissionTerms.objects.create(pk=1, instructions_lt="Pasirašykite sutartį.")
    TermsFile().keep("Sutartis.pdf", "application/pdf", ContentFile(PDF))
    Wording.objects.create(template="operations/emails/month", language="en", subject="Our month", text="All is well.")
    RetentionPeriod.objects.create(name="log-ins", days=100)
    ReportIntroduction.objects.create(year=timezone.localdate().year, text_lt="Pirmieji metai.")

    picture = resize_upload(jpeg("red", (900, 600)))
    picture.save()
    text = insert_picture(f"Žr. [narius]({settings.SITE_URL}/nariai/).", picture, "Stendas")
    factories.document(Post.objects.create(slug="paroda", title_lt="Paroda", body_lt=text, status="published"))
    Post.objects.create(
        slug="istatai", title_lt="Įstatai", body_lt="Tekstas", status="published", is_page=True, linked_from="menu"
    )
    factories.call(answer_by=timezone.localdate() - timedelta(days=1), offers=["raugo duona"])
    factories.project(members=[first], budget=1000)


def run_tasks_and_admit() -> Member:
    """Check that the scheduled tasks write to nobody but the staff, and then admit and return a new member."""
    for task in settings.CELERY_BEAT_SCHEDULE:
        import_string(task)()
    coordinator = User.objects.get()
    assert not OutgoingMail.objects.exclude(to=coordinator.email)
    voters = [create_voter(member, factories.person()).user for member in Member.objects.founders()]
    application = factories.voting(factories.person(), coordinator, offers=["naujas gaminys"])
    for voter in voters[:3]:
        cast_vote(application, voter, "for")
    factories.past_deadline(application)
    member = admit(close_voting(application, None), coordinator).member
    assert OutgoingMail.objects.filter(to=application.applicant.email)
    return member
