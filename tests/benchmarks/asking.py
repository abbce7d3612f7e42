"""The actions of the suite `growth` around a post with the most questions, to which all other members have replied."""

from tests.benchmarks.actions import Stopwatch, client_of, create_owners, new_client, quick_hashing
from tests.support.forms import filled_in

QUESTIONS = 15
CHOICES = [f"Mokymų tema Nr. {number}" for number in range(5)]
TEXT = "Reikėtų praktinių robotų programavimo mokymų pamainos meistrams."


def build_replies() -> dict:
    """Return a reply by each of the questions, which are of all three kinds."""
    from news.models.questions import Question

    kinds = [("text", "", TEXT), ("one", "\n".join(CHOICES), CHOICES[:1]), ("several", "\n".join(CHOICES), CHOICES[:3])]
    replies = {}
    for number in range(QUESTIONS):
        kind, options, reply = kinds[number % len(kinds)]
        replies[Question(f"Klausimas Nr. {number}", kind, options)] = reply
    return replies


def create_answered_survey(slug: str, members):
    from tests.support import factories
    from tests.support.news.questions import stored

    replies = build_replies()
    survey = factories.survey(slug, questions=stored(*replies))
    for member in members:
        survey.answers.create(member=member, replies={question.label_lt: reply for question, reply in replies.items()})
    return survey


def submit_from_link(stopwatch: Stopwatch, name: str, post, member, **typed: str) -> None:
    """Time the replies of the member's main representative, who has opened their emailed link."""
    from news.respondents import Respondent
    from tests.support.news.questions import sent

    client = new_client()
    token = Respondent(member.representatives.get(role="owner").user.email).token(post)
    page = client.get(f"/renginiai/nuoroda/{token}/", follow=True)
    data = filled_in(page, "seen") | sent(build_replies()) | typed
    stopwatch.submit(name, client, page.request["PATH_INFO"], **data)


def answer_survey(stopwatch: Stopwatch) -> None:
    from members.models import Member

    create_owners()
    member, *others = Member.objects.public()
    survey = create_answered_survey("atsakoma", others)
    submit_from_link(stopwatch, "answering a survey", survey, member)
    assert len(survey.answers.get(member=member).replies) == QUESTIONS


def register_with_replies(stopwatch: Stopwatch) -> None:
    from members.models import Member
    from tests.support import factories
    from tests.support.news.questions import stored

    create_owners()
    member, *others = Member.objects.public()
    replies = build_replies()
    event = factories.event("misija", questions=stored(*replies), admits_guests=False)
    given = {question.label_lt: reply for question, reply in replies.items()}
    for other in others:
        email = f"{other.slug}@example.org"
        event.registrations.create(member=other, name=other.name, email=email, status="coming", replies=given)
    submit_from_link(stopwatch, "registering with answers", event, member, names="Ona Onaitė")
    assert len(event.registrations.get(member=member).replies) == QUESTIONS


@quick_hashing
def read_result(stopwatch: Stopwatch) -> None:
    from members.models import Member
    from tests.support import factories

    survey = create_answered_survey("skaitoma", Member.objects.public())
    desk = client_of(factories.person(is_staff=True))
    with stopwatch.timing("a survey's result"):
        page = desk.get(f"/admin/news/post/{survey.pk}/")
    assert TEXT in page.text


@quick_hashing
def download_result(stopwatch: Stopwatch) -> None:
    from members.models import Member
    from tests.support import factories

    survey = create_answered_survey("siunciama", Member.objects.public())
    desk = client_of(factories.person(is_staff=True))
    with stopwatch.timing("a survey's workbook"):
        workbook = desk.get(f"/admin/news/post/{survey.pk}/answers.xlsx")
    assert workbook.status_code == 200
