"""Benchmark of the catalogue, in which the cover has a picture and every member has a logo and a photograph.

Run as a program, this module creates a database for each size, and prints the session key of a coordinator in each:
`python -m tests.benchmarks.catalogue SIZE…`.
"""

import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from urllib.request import Request, urlopen

import django
from django.core.files.base import ContentFile

from tests.benchmarks import load
from tests.benchmarks.bench import PORTAL, Bench, Server, Target, memory
from tests.benchmarks.exports import PAGES
from tests.benchmarks.figures import Figure
from tests.benchmarks.prepare import copy, use
from tests.support import photographs

MEMBERS = ("small", "usual")
PATH = "/en/members/catalogue.pdf"
MEMORY = 20  # The web process may grow by this many MB, which Python keeps for reuse.
# A PDF stores equal pictures once, so every member of the small cluster needs its own.
DIFFERENT_PHOTOGRAPHS = 30


def prepare(bench: Bench) -> str:
    return bench.run(__name__, str(bench.effort.small), str(bench.effort.usual))


def measure(bench: Bench) -> Iterator[Figure]:
    small_session, usual_session = bench.prepared[__name__].split()
    yield from measure_size(bench, bench.effort.small, small_session, ms_max=1000, megabytes_max=2)
    yield from measure_size(bench, bench.effort.usual, usual_session, ms_max=3000)


def measure_size(
    bench: Bench, size: int, session: str, ms_max: int, megabytes_max: int | None = None
) -> Iterator[Figure]:
    """Yield the catalogue's time and size, the web process's growth, and another visitor's wait meanwhile."""
    server = bench.serve(PORTAL, f"catalogue_{size}", workers=1, threads=4)
    name = f"a catalogue of {size} members"
    yield Figure(f"the file of {name}", len(download(server, session)) / 1e6, "MB", at_most=megabytes_max)
    before = sum(memory(server.child).values())
    yield Figure(name, bench.ask(Target(server, [PATH], session), 1, bench.effort.rounds).p50, "ms", at_most=ms_max)
    growth = sum(memory(server.child).values()) - before
    yield Figure(f"the web server's growth by repeating {name}", growth, "MB", at_most=MEMORY)

    bystander = Target(server, PAGES)
    bench.ask(bystander, 1, len(PAGES))
    alone = bench.ask(bystander, 1, bench.effort.warm_up).p95
    latencies: list[float] = []
    with ThreadPoolExecutor(1) as coordinator:
        file = coordinator.submit(download, server, session)
        while not latencies or not file.done():
            latencies += bench.ask(bystander, 1, len(PAGES)).latencies
        file.result()
    yield Figure(f"a page during {name}, p95", load.Round(latencies, 1).p95, "ms", "without it", alone, at_most=500)


def download(server: Server, session: str) -> bytes:
    request = Request(f"http://127.0.0.1:{server.port}{PATH}", headers={"Cookie": f"sessionid={session}"})
    with urlopen(request) as answer:
        return answer.read()


def create_records(sizes: list[int]) -> None:
    """Copy the databases of these sizes, and add the pictures as uploads would store them."""
    from cluster_portal.base.uploads.photos import new_photo_name, resize_photo
    from cluster_portal.base.uploads.reencoding import SMALL_SIDE, encode_photograph, reencode_picture
    from cluster_portal.identity.models import Identity
    from members.models import Member, User
    from members.organisation.logo import LOGO_SIDE, as_logo_file
    from tests.benchmarks.activity import session_key

    for size in sizes:
        copy(f"members_{size}", f"catalogue_{size}")
        use(f"catalogue_{size}")
        for number, member in enumerate(Member.objects.public()):
            member.logo = as_logo_file(reencode_picture(photographs.logo(number).read(), LOGO_SIDE, 1_000_000))
            member.save()
            if number < DIFFERENT_PHOTOGRAPHS:
                photograph = encode_photograph(photographs.photograph(number, (SMALL_SIDE, 540)).read())
            member.photos.create(file=ContentFile(photograph, name=new_photo_name(SMALL_SIDE, 540)))
        cluster = Identity.objects.get()
        cluster.picture, cluster.small_picture = resize_photo(photographs.photograph(size))
        cluster.save()
        print(session_key(User.objects.create(email="katalogas@example.org", is_staff=True)))


if __name__ == "__main__":
    django.setup()
    create_records([int(size) for size in sys.argv[1:]])
