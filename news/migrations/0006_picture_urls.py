"""With S3 storage, releases up to 1.1.0 wrote the bucket's URL of a picture into the post, where no page shows it.

The history is not rewritten, so its seals hold: the trigger records the repair as one more change of the post.
"""

import re

from django.apps.registry import Apps
from django.db import migrations
from django.db.backends.base.schema import BaseDatabaseSchemaEditor

BUCKET_URL = re.compile(
    r"""
    (?P<before> \]\(\s*<? | \]:\s*<? | src=["'] )  # a Markdown link or picture, a reference, or HTML
    https?://[^\s()<>"']+/                        # the host, the bucket and any prefix
    (?P<name> news/[0-9a-f]{16}-\d+x\d+\.webp )
    (?: \?[^\s()<>"']* )?                         # the signature
    """,
    re.VERBOSE,
)


def repair_texts(apps: Apps, schema_editor: BaseDatabaseSchemaEditor | None) -> None:
    """Only this portal's own pictures are repaired: a link to a picture of another portal stays."""
    posts = apps.get_model("news", "Post").objects
    ours = set(apps.get_model("news", "Picture").objects.values_list("file", flat=True))

    def own_url(match: re.Match[str]) -> str:
        if match["name"] not in ours:
            return match[0]
        return f"{match['before']}/media/{match['name']}"

    for field in ("body_lt", "body_en"):
        with_pictures = posts.filter(**{f"{field}__contains": ".webp"}).select_for_update()
        for pk, text in with_pictures.values_list("pk", field):
            repaired = BUCKET_URL.sub(own_url, text)
            if repaired != text:
                posts.filter(pk=pk).update(**{field: repaired})


class Migration(migrations.Migration):
    old_code_works = True

    dependencies = [("news", "0005_calls_and_members_only")]
    operations = [migrations.RunPython(repair_texts, migrations.RunPython.noop)]
