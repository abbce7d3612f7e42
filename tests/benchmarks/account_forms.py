"""Print the median milliseconds of each account form, for a known and for an unknown email address."""

import json
import sys
from statistics import median
from time import perf_counter

import django

FORMS = {
    "logging in": ("/paskyra/login/", {"password": "spejimas"}),
    "a new password": ("/paskyra/password/reset/", {}),
    "a log-in code": ("/paskyra/login/code/", {}),
}


def main(rounds: int) -> None:
    django.setup()
    from django.contrib.auth.hashers import make_password
    from django.test import Client, override_settings

    from members.models import User
    from tests.support.factories import PASSWORD, person

    # Hashing a password takes up to a second, so all accounts share one hash.
    with override_settings(PASSWORD_HASHERS=["django.contrib.auth.hashers.MD5PasswordHasher"]):
        known = [person(f"yra{number}@example.org").email for number in range(rounds + 1)]
    User.objects.filter(email__in=known).update(password=make_password(PASSWORD))
    found: dict[str, list[float]] = {}
    for name, (path, data) in FORMS.items():
        durations: list[list[float]] = []
        for number in range(rounds + 1):
            durations.append([0, 0])
            # Each form gets new unknown email addresses, in case an earlier form created an account.
            addresses = known[number], f"nera{len(found)}-{number}@example.org"
            # Alternate the order, because the second request benefits from warm caches.
            for side in (0, 1) if number % 2 else (1, 0):
                address = addresses[side]
                # Each round uses a different IP address to avoid the rate limits.
                client = Client(SERVER_NAME="127.0.0.1", REMOTE_ADDR=f"192.0.2.{number}")
                began = perf_counter()
                answer = client.post(path, {**data, "email": address, "login": address})
                durations[-1][side] = (perf_counter() - began) * 1000
                if answer.status_code >= 400:
                    sys.exit(f"{path}: {answer.status_code}")
        # The first round is skipped because it includes loading the code.
        found[name] = [median(side) for side in zip(*durations[1:], strict=True)]
    print(json.dumps(found))


if __name__ == "__main__":
    main(int(sys.argv[1]))
