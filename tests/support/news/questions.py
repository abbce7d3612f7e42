"""Questions of each kind, and the POST data that answers them."""

from dataclasses import asdict

from news.models.questions import Question
from news.questions.asking import field_name

DIET = Question("Ko nevalgote?", label_en="What do you not eat?")
ROOM = Question("Kambarys", "one", "Vienvietis\nDvivietis", True, "Room", "Single\nDouble")
DAYS = Question("Kurios dienos tinka?", "several", "Antradienis\nTrečiadienis\nPenktadienis")


def stored(*questions: Question) -> list[dict]:
    """Return the value of a post's `questions`."""
    return [asdict(question) for question in questions]


def sent(replies: dict[Question, str | list[str]]) -> dict[str, str | list[str]]:
    return {field_name(question): reply for question, reply in replies.items()}
