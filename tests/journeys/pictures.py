"""Pictures that the journeys upload."""

from PIL import Image

from tests.support.uploads import encoded

PHOTOGRAPH = {
    "name": "a.jpg",
    "mimeType": "image/jpeg",
    "buffer": encoded(Image.new("RGB", (1600, 900), "green"), "JPEG"),
}
SVG = b"""<?xml version="1.0" encoding="UTF-8"?><!-- Drawn by hand -->
<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 300 100"><defs><linearGradient id="a"><stop stop-color="#14532d"/>
<stop offset="1" stop-color="#e6a117"/></linearGradient></defs><script>document.title = "x"</script>
<rect x="50" y="25" width="200" height="50" fill="url(#a)"/></svg>"""
