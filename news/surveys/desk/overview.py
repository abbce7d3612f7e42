"""A survey's result at the desk."""

from news.models import Post
from news.questions.results import tally


def overview_context(post: Post) -> dict[str, object]:
    return {"tallies": tally(post, post.answers.standing().select_related("member"))}
