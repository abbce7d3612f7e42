from email.message import EmailMessage

import pytest
from django.middleware.csp import ContentSecurityPolicyMiddleware

from cluster_portal.base.requests.downloads import download_response


@pytest.mark.parametrize("inline", [False, True])
@pytest.mark.parametrize("name", ["Pažymėjimas „Ąžuolas“.pdf", 'UAB "Alfa"; 2026.pdf', 'UAB "Žiedas".pdf'])
def test_a_browser_reads_the_file_name_as_it_was_given(name, inline):
    header = download_response(b"%PDF", name, inline=inline)["Content-Disposition"]
    parsed = EmailMessage()
    parsed["Content-Disposition"] = header
    assert header.isascii()
    assert parsed.get_filename() == name


@pytest.mark.parametrize(("inline", "has_policy"), [(False, True), (True, False)])
def test_only_an_inline_file_is_exempt_from_the_content_security_policy(rf, inline, has_policy):
    middleware = ContentSecurityPolicyMiddleware(lambda request: download_response(b"%PDF", "a.pdf", inline=inline))
    assert middleware(rf.get("/")).has_header("Content-Security-Policy") == has_policy
