"""Take all pictures. Usage: `make screenshots`, or `python -m tests.screenshots`."""

import io
import os
import signal
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from PIL import Image
from playwright.sync_api import Browser, Page, sync_playwright

from cluster_portal.base.folders import ROOT
from tests.journeys.hand import Hand
from tests.screenshots import catalogue, main_job
from tests.screenshots.demo import running_demo, running_trial
from tests.screenshots.scenes import Coordinator, scenes
from tests.support.chromium import CHROMIUM, OPTIONS
from tests.support.identity.set_up import TYPED

WITH_INTER = {**os.environ, "FONTCONFIG_FILE": str(Path(__file__).with_name("fonts.conf"))}
# The guide's pictures are just wide enough for the desk to show its whole menu.
GUIDE_WIDTH = 1100
README_WIDTH = 1280


def main() -> None:
    """Start a demo and then a trial, each in a temporary folder, and take the pictures."""
    if not CHROMIUM or not has_inter():
        sys.exit("The pictures need a browser and the font Inter: sudo apt-get install chromium fonts-inter")
    # Exit normally on SIGTERM, so that the demo is stopped and the temporary folder is removed.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit("Stopped."))
    print("Starting a fresh demo …", flush=True)
    with TemporaryDirectory() as folder, running_demo(Path(folder, "demo")) as url:
        take_pictures(url)
    with TemporaryDirectory() as folder, running_trial(Path(folder, "trial")) as link:
        take_first_day_pictures(link)


def has_inter() -> bool:
    """Return whether the browser will find the font Inter."""
    match = subprocess.run(["fc-match", "--format", "%{family[0]}", "Inter"], env=WITH_INTER, capture_output=True)
    return match.stdout == b"Inter"


def take_pictures(url: str) -> None:
    """Take the README's pictures, and the guide's in both languages, from the demo at `url`."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=OPTIONS, env=WITH_INTER)

        page = new_page(browser, url, README_WIDTH)
        page.goto("/en/")
        save(page, "docs/home.png", height=1055)
        Coordinator(page, "en").follow()
        save(page, "docs/desk.png", height=766)
        page = new_page(browser, url, README_WIDTH)
        catalogue.show_catalogue(page)
        save(page, "docs/catalogue.png", catalogue.HEIGHT)

        for language in ("en", "lt"):
            page = new_page(browser, url, GUIDE_WIDTH)
            for name, height in scenes(page, language):
                save(page, f"static/guide/{language}/{name}.webp", height)

        # This comes last, because it adds a member to the demo.
        page = new_page(browser, url, README_WIDTH)
        main_job.show_main_job(page)
        save(page, "docs/joining.png", main_job.HEIGHT)


def take_first_day_pictures(link: str) -> None:
    """Set a trial up through its link, and take the picture of its desk in both languages."""
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=OPTIONS, env=WITH_INTER)
        page = new_page(browser, link, GUIDE_WIDTH)
        page.goto(link)
        for name, value in {**TYPED, "first_name": "Ona", "last_name": "Onaitė", "email": "ona@example.org"}.items():
            page.fill(f"[name={name}]", value)
        Hand(page).press("button", "Atverti portalą")
        for language in ("en", "lt"):
            page.goto("/en/account/my-details/")
            page.select_option("[name=language]", language)
            Hand(page).press("button", "Save my details")
            page.goto("/admin/")
            save(page, f"static/guide/{language}/first_day.webp", height=900)


def new_page(browser: Browser, url: str, width: int) -> Page:
    """Open a window of this width, with a session of its own."""
    return browser.new_page(base_url=url, viewport={"width": width, "height": 1100}, reduced_motion="reduce")


def save(page: Page, name: str, height: int) -> None:
    """Save the top of the page to the project's file `name`. A palette makes the file about a third as large."""
    # The pictures show a portal in use, which has no banner of a demo.
    page.locator(".demo, .trial-notice").filter(has=page.locator(".demo-links")).evaluate_all(
        "banners => banners.forEach((banner) => banner.remove())"
    )
    page.mouse.move(0, 0)
    page.wait_for_load_state("networkidle")
    screenshot = Image.open(io.BytesIO(page.screenshot())).convert("RGB")
    picture = screenshot.crop((0, 0, screenshot.width, height)).quantize(256, Image.Quantize.MAXCOVERAGE, kmeans=1)
    file = ROOT / name
    file.parent.mkdir(parents=True, exist_ok=True)
    # PNG uses `optimize`, and WebP the other options.
    picture.save(file, optimize=True, lossless=True, quality=100)
    print(f"{name}: {file.stat().st_size // 1024} KB", flush=True)


if __name__ == "__main__":
    main()
