"""Views that serve the cluster's colours as a style sheet, and its logo as an SVG file and as icons."""

from io import BytesIO

from django.contrib.auth.decorators import login_not_required
from django.http import Http404, HttpRequest, HttpResponse
from django.views.decorators.http import require_safe

from cluster_portal.identity import colours
from cluster_portal.identity.current import identity
from cluster_portal.identity.logo import square_icon
from cluster_portal.page_cache.pages import public_page


@login_not_required
@require_safe
def style_sheet(request: HttpRequest, version: str, primary: str, signal: str) -> HttpResponse:
    """Serve the CSS variables for the two colours in the URL. It needs no database and can be cached for a year."""
    response = HttpResponse(colours.style_sheet(f"#{primary}", f"#{signal}"), content_type="text/css; charset=utf-8")
    if version == colours.VERSION:
        response["Cache-Control"] = "public, max-age=31536000, immutable"
    else:
        # During an upgrade, the URL may belong to another release, which would compute different colours.
        response["Cache-Control"] = "no-cache"
    return response


@login_not_required
@public_page()
@require_safe
def logo_svg_view(request: HttpRequest, mode: str) -> HttpResponse:
    if mode not in ("light", "dark"):
        raise Http404
    return HttpResponse(identity().mark_file(mode), content_type="image/svg+xml")


@login_not_required
@public_page()
@require_safe
def favicon_view(request: HttpRequest, name: str) -> HttpResponse:
    """Serve the cluster's logo as favicon.ico or apple-touch-icon.png."""
    svg = identity().mark_file()
    file = BytesIO()
    if name == "favicon.ico":
        square_icon(svg, side=48, margin=0, background="#fff0").save(file, "ICO")
        return HttpResponse(file.getvalue(), content_type="image/x-icon")
    # Phones would show a transparent background as black.
    square_icon(svg, side=180, margin=24, background="white").save(file, "PNG")
    return HttpResponse(file.getvalue(), content_type="image/png")
