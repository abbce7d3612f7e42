"""Tests of malformed requests and of URLs that would redirect away from the portal."""

import socket
import subprocess
import sys

import pytest
from django.urls import reverse

from tests.support.processes import eventually, free_port


@pytest.mark.parametrize("method", ["TRACE", "PUT", "DELETE", "CONNECT", "ANYTHING"])
@pytest.mark.parametrize("path", ["/", "/robots.txt", "/admin/", "/nera/"])
def test_only_the_methods_of_pages_are_answered(method, path, client):
    response = client.generic(method, path)
    assert response.status_code == 405
    assert response["Allow"] == "GET, HEAD, POST, OPTIONS"


@pytest.fixture(scope="module")
def web_server():
    """Run gunicorn as in the Procfile, with an app that gives a fixed response, and yield its port."""
    port = free_port()
    command = [sys.executable, "-m", "gunicorn", "tests.benchmarks.hello", "--no-control-socket", "--threads", "4"]
    server = subprocess.Popen([*command, "--bind", f"127.0.0.1:{port}", "--log-level", "critical"])

    def listens() -> bool:
        assert server.poll() is None
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    try:
        eventually(listens)
        yield port
    finally:
        server.terminate()
        server.wait(60)


@pytest.mark.parametrize(
    "head",
    [
        "Content-Length: 6\r\nTransfer-Encoding: chunked",
        "Content-Length: 6\r\nContent-Length: 7",
        "Transfer-Encoding: chunked, identity",
        "Transfer-Encoding : chunked",
        "Content-Length: +6",
    ],
)
def test_a_request_whose_end_is_in_doubt_is_refused_with_what_follows(head, web_server):
    """Otherwise a proxy and the portal could disagree on where the next request starts (request smuggling)."""
    with socket.create_connection(("127.0.0.1", web_server), timeout=30) as connection:
        connection.sendall(
            f"POST / HTTP/1.1\r\nHost: a\r\n{head}\r\n\r\n0\r\n\r\nGET /stolen HTTP/1.1\r\nHost: a\r\n\r\n".encode()
        )
        answer = b"".join(iter(lambda: connection.recv(4096), b""))
    assert answer.startswith(b"HTTP/1.1 400 ")
    assert answer.count(b"HTTP/1.1") == 1


@pytest.mark.parametrize(
    "elsewhere",
    ["https://evil.example/", "//evil.example/", "/\\evil.example", "https:evil.example", "javascript:alert(1)"],
)
def test_no_log_in_leads_to_another_site(elsewhere, client, applicant):
    applicant.set_password("labai-slaptas-zodis")
    applicant.save()
    typed = {"login": applicant.email, "password": "labai-slaptas-zodis", "next": elsewhere}
    response = client.post(reverse("account_login"), typed)
    assert (response.status_code, response["Location"]) == (302, reverse("applications:list"))
