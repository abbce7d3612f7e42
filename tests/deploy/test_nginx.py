"""Tests of the nginx configuration in front of the portal."""

import re
import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from select import select
from threading import Event, Thread

import pytest
import requests

from cluster_portal.base.requests.masking import SLASH, TOKEN, mask_link_tokens
from tests.deploy.machine import PATH
from tests.support.processes import eventually, free_port, web_server

NGINX = Path(__file__).resolve().parents[2] / "deploy" / "nginx"
# This runs the real site configuration without its certificate, on the test's port and with its log files.
SITE = """
daemon off; user root; pid {folder}/pid;
events {{ worker_connections {connections}; }}
http {{
    client_body_temp_path {folder}/body; proxy_temp_path {folder}/proxy;
    fastcgi_temp_path {folder}/fastcgi; uwsgi_temp_path {folder}/uwsgi; scgi_temp_path {folder}/scgi;
    {http}
    server {{ listen 127.0.0.1:{port}; set_real_ip_from 127.0.0.1; real_ip_header Client; {portal} }}
}}
"""
CONNECTIONS = 200  # This is nginx's limit for connections to clients and to the portal together.
# This is an unfinished POST. A server has to wait for the rest to check the CSRF token.
BEGUN = (
    b"POST /paskyra/login/ HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: 1000\r\nContent-Type:"
    b" application/x-www-form-urlencoded\r\nCookie: csrftoken=" + b"a" * 32 + b"\r\n\r\nlogin="
)
SLOW = 30  # This many slow clients are far more than the portal has threads.


def logged(address: str) -> str:
    """Return the URL as nginx would log it, with its token masked."""
    pattern, replacement = re.findall(r"~\*(\S+) (\S+);", (NGINX / "http.conf").read_text())[0]
    python = pattern.replace("(?<", "(?P<").replace("(?P<!", "(?<!")
    found = re.search(python, address, re.I)
    return replacement.replace("$front", found["front"]).replace("$rest", found["rest"]) if found else address


def test_no_token_of_a_link_is_logged():
    """nginx must mask the same URLs as the portal's own logs."""
    words = re.findall(r"[a-z][a-z/-]+", TOKEN.pattern.replace(SLASH, "/"))
    assert {"nuoroda", "confirm-data", "reset/key"} <= set(words)
    for word in words:
        for address in (
            f"/en/{word}/k3y-Abc/?a=b",
            f"/x/{word}/k3y-Abc",
            f"/x/{word}//k3y-Abc/",
            f"/log-in/?next=%2F{word.replace('/', '%2F')}%2Fk3y-Abc%2F",
            f"/log-in/?next=%252F{word.replace('/', '%252F')}%252Fk3y-Abc%252F",
        ):
            assert "k3y" not in mask_link_tokens(address)
            assert logged(address) == mask_link_tokens(address)
    assert logged("/nariai/?q=a") == "/nariai/?q=a"


@contextmanager
def site(folder: Path, portal: int) -> Iterator[int]:
    """Run nginx during the block as a proxy for the port `portal`, and yield nginx's port."""
    port = free_port()
    places = {
        "127.0.0.1:8000": f"127.0.0.1:{portal}",
        "/var/log/nginx": str(folder),
        "/srv/portal/current/deploy/nginx": str(NGINX),
    }
    texts = {name: (NGINX / f"{name}.conf").read_text() for name in ("http", "portal")}
    for place, ours in places.items():
        texts = {name: text.replace(place, ours) for name, text in texts.items()}
    (folder / "nginx.conf").write_text(SITE.format(folder=folder, port=port, connections=CONNECTIONS, **texts))
    program = str(shutil.which("nginx", path=PATH))
    with (folder / "nginx.log").open("wb") as said:
        server = subprocess.Popen([program, "-e", "stderr", "-c", folder / "nginx.conf"], stdout=said, stderr=said)
    try:
        eventually((folder / "pid").exists)
        yield port
    finally:
        server.terminate()
        server.wait(60)


@pytest.mark.skipif(not shutil.which("nginx", path=PATH), reason="nginx is not installed")
def test_slow_clients_hold_nobody_up_and_visitors_are_told_when_the_portal_is_away(transactional_db, tmp_path):
    log = tmp_path / "web.log"
    with ExitStack() as running:
        with web_server(log, processes=1) as _visit:
            behind = int(re.findall(r"Listening at: http://127.0.0.1:(\d+)", log.read_text())[0])
            port = running.enter_context(site(tmp_path, behind))
            for _client in range(SLOW):
                slow = running.enter_context(socket.create_connection(("127.0.0.1", port)))
                slow.sendall(BEGUN)
            assert requests.get(f"http://127.0.0.1:{port}/nariai/", timeout=60).status_code == 200
            requests.get(f"http://127.0.0.1:{port}/paskyra/nuoroda/1:k3y-Abc/", timeout=60)
        away = requests.get(f"http://127.0.0.1:{port}/nariai/", timeout=60)
        sent = requests.post(f"http://127.0.0.1:{port}/nariai/", headers={"Client": "203.0.113.1"}, timeout=60)
    for answer in (away, sent):
        assert (answer.status_code, answer.headers["Retry-After"]) == (503, "120")
    assert "Portalas trumpam neveikia" in away.content.decode()
    lines = (tmp_path / "portal.log").read_text()
    assert '"GET /paskyra/nuoroda/***/ HTTP/1.1"' in lines
    assert "k3y" not in lines + (tmp_path / "portal-error.log").read_text()


class Portal(ThreadingHTTPServer):
    """A stand-in for the portal that records request headers and answers once `may_answer` is set."""

    daemon_threads = True
    request_queue_size = CONNECTIONS

    def __init__(self) -> None:
        self.asked: list[dict[str, str]] = []
        self.may_answer = Event()
        super().__init__(("127.0.0.1", free_port()), Answer)


class Answer(BaseHTTPRequestHandler):
    server: Portal

    def do_GET(self) -> None:
        self.server.asked.append({name.lower(): value for name, value in self.headers.items()} | {"path": self.path})
        self.server.may_answer.wait(60)
        self.send_response(204)
        self.end_headers()

    do_POST = do_GET

    def log_message(self, *_said: object) -> None:
        pass


class Clients:
    """A set of raw client connections to nginx."""

    def __init__(self, port: int, portal: Portal) -> None:
        self.port = port
        self.portal = portal
        self.connections = ExitStack()

    def ask(self, head: str, client: str = "203.0.113.1", end: str = "\r\n") -> socket.socket:
        """Send a request, or only its beginning, on a new connection and return the socket."""
        connection = self.connections.enter_context(socket.create_connection(("127.0.0.1", self.port), 60))
        connection.sendall(f"{head}\r\nHost: k.example\r\nClient: {client}\r\n{end}".encode())
        return connection


@pytest.fixture
def clients(tmp_path) -> Iterator[Clients]:
    if not shutil.which("nginx", path=PATH):
        pytest.skip("nginx is not installed")
    with Portal() as portal:
        Thread(target=portal.serve_forever, daemon=True).start()
        with site(tmp_path, portal.server_port) as port, (clients := Clients(port, portal)).connections:
            yield clients
        portal.may_answer.set()
        portal.shutdown()


def status(connection: socket.socket) -> int:
    return int(connection.recv(4096).split()[1])


def answered(connections: list[socket.socket], count: int) -> list[socket.socket]:
    """Wait until at least `count` connections have a response, and return those that do."""
    return eventually(lambda: len(found := select(connections, [], [], 0)[0]) >= count and found)


def test_the_portal_is_told_who_asks_whatever_they_say_themselves(clients):
    clients.portal.may_answer.set()
    forged = (
        "GET /metrics HTTP/1.1\r\nX-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\nX-Request-ID:"
        " of-somebody-else"
    )
    assert status(clients.ask(f"{forged}\r\nConnection: X-Forwarded-For, X-Forwarded-Proto")) == 204
    [asked] = clients.portal.asked
    assert (asked["x-forwarded-for"], asked["x-forwarded-proto"], asked["host"]) == ("203.0.113.1", "http", "k.example")
    assert re.fullmatch("[0-9a-f]{32}", asked["x-request-id"])


def test_no_token_is_logged_while_nginx_has_no_connection_left(clients, tmp_path):
    """In that state nginx logs whole request lines, at its second highest level."""
    asked = [
        clients.ask(f"GET /balsavimai/nuoroda/SECRET{n}/ HTTP/1.1", f"203.0.113.{n}", end="")
        for n in range(CONNECTIONS * 3 // 4)
    ]
    # Wait until nginx has accepted all connections, so that none is left for the portal. If it handled them one by one,
    # each would get its upstream connection.
    master = (tmp_path / "pid").read_text().strip()
    worker = Path(f"/proc/{master}/task/{master}/children").read_text().split()[0]
    eventually(lambda: len(list(Path(f"/proc/{worker}/fd").iterdir())) > len(asked))
    for connection in asked:
        with suppress(ConnectionError):  # nginx drops some of the connections.
            connection.sendall(b"\r\n")
    eventually(lambda: '/balsavimai/nuoroda/***/ HTTP/1.1" 500 ' in (tmp_path / "portal.log").read_text())
    assert [log.name for log in tmp_path.glob("*.log") if "SECRET" in log.read_text()] == []


def test_one_client_fills_no_disk_with_what_it_never_sends_to_its_end(clients):
    """The limit applies to a whole IPv6 network, because one client controls all its IP addresses."""
    clients.portal.may_answer.set()
    never_ending = "{} /paskyra/login/?a=%2F HTTP/1.1\r\nContent-Length: {}"
    sent = [clients.ask(never_ending.format("POST", 27_000_000), f"2001:db8::{n:x}") for n in range(1, 31)]
    assert [status(connection) for connection in answered(sent, 10)] == [429] * 10
    for client, answer in (("2001:db8::ffff:1", 429), ("2001:db8:0:1::1", 204), ("203.0.113.1", 204)):
        assert status(clients.ask(never_ending.format("POST", 0), client)) == answer
    assert {asked["path"] for asked in clients.portal.asked} == {"/paskyra/login/?a=%2F"}
    assert status(clients.ask(never_ending.format("GET", 27_000_000))) == 413
