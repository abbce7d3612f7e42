"""A script that visits the portal from its own server, using only the standard library.

Its commands are `enter LINK`, `show PATH` and `ask PATH…`. The last one runs until standard input is closed.
"""

import json
import re
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from http.client import HTTPException, HTTPSConnection
from http.cookies import SimpleCookie
from pathlib import Path
from ssl import _create_unverified_context
from urllib.parse import urlsplit

HOST = "klasteris.example.org"
TRIAL_FILE = Path(__file__).parents[1] / "released/1.7.0.portal"
BOUNDARY = "next-field-of-the-form"
EACH = 0.1  # This is the number of seconds between requests.
UNVERIFIED = _create_unverified_context()  # The server's certificate is self-signed.


class Browser:
    """A minimal HTTPS client that follows redirects and stores cookies."""

    def __init__(self) -> None:
        self.cookies: dict[str, str] = {}

    def open(self, address: str, form: bytes | None = None) -> tuple[int, str, str]:
        """GET the URL, or POST `form` to it, and return the final status, path and body after redirects."""
        headers = {"Host": HOST, "Cookie": "; ".join(f"{name}={value}" for name, value in self.cookies.items())}
        if form is not None:
            headers |= {"Content-Type": f"multipart/form-data; boundary={BOUNDARY}", "Origin": f"https://{HOST}"}
        path = urlsplit(address)._replace(scheme="", netloc="").geturl()
        connection = HTTPSConnection("127.0.0.1", context=UNVERIFIED, timeout=60)
        connection.request("POST" if form is not None else "GET", path, form, headers)
        answer = connection.getresponse()
        text = answer.read().decode(errors="replace")
        for cookie in answer.headers.get_all("Set-Cookie") or []:
            self.cookies |= {name: morsel.value for name, morsel in SimpleCookie(cookie).items()}
        connection.close()
        return self.open(answer.headers["Location"]) if 300 < answer.status < 304 else (answer.status, path, text)


def form_body(page: str, file: bytes = b"") -> bytes:
    token = re.findall(r'name="csrfmiddlewaretoken" value="(\w+)"', page)[-1]
    field = f"--{BOUNDARY}\r\nContent-Disposition: form-data; name="
    start = f'{field}"csrfmiddlewaretoken"\r\n\r\n{token}\r\n{field}"file"; filename="a.portal"\r\n\r\n'
    return start.encode() + file + f"\r\n--{BOUNDARY}--\r\n".encode()


def enter(link: str) -> None:
    """Log in by a one-time link, load a trial's file, and print the status, path and heading of the last page."""
    browser = Browser()
    status, path, page = browser.open(link)
    status, path, page = browser.open(path, form_body(page))
    status, path, page = browser.open("/admin/move/in/", form_body(page, TRIAL_FILE.read_bytes()))
    print(status, path, *re.findall(r"<h1[^>]*>\s*(.*?)\s*</h1>", page, re.S))


def ask(paths: list[str]) -> None:
    """Request the paths and their style sheets in turn, ten a second, and finally print a JSON summary."""
    ended = threading.Event()

    def wait() -> None:
        sys.stdin.read()
        ended.set()

    threading.Thread(target=wait, daemon=True).start()
    asked = 0
    faults = []
    styles = set()

    def visit(path: str) -> None:
        try:
            status, _path, page = Browser().open(path)
        except (OSError, HTTPException) as error:
            faults.append((path, repr(error)))
            return
        styles.update(re.findall(r'/static/[^"]+\.css', page))
        if status != 200:
            faults.append((path, str(status)))

    begun = time.monotonic()
    with ThreadPoolExecutor(100) as visitors:
        while not ended.wait(max(0, begun + asked * EACH - time.monotonic())):
            every = [*paths, *sorted(styles.copy())]
            visitors.submit(visit, every[asked % len(every)])
            asked += 1
    print(json.dumps({"asked": asked, "faults": faults, "styles": len(styles)}))


if __name__ == "__main__":
    {"enter": lambda words: enter(*words), "show": lambda words: print(Browser().open(*words)), "ask": ask}[
        sys.argv[1]
    ](sys.argv[2:])
