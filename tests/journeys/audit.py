"""Accessibility and layout checks for any page. Colours are checked in both the light and the dark scheme."""

from typing import Any

from axe_playwright_python.sync_playwright import Axe

Fault = tuple[str, str, list[str]]  # A fault is (page, problem, the first few offending elements).
AXE = Axe().axe_script
WCAG = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"]  # These axe tags cover WCAG 2.2, level AA.
# These axe rules are slow, so they run on only one element of each "look" (combination of styles) across all pages.
LOOKS = ["color-contrast", "link-in-text-block", "target-size"]
fine_looks: set[int] = set()

# This script returns the elements that make the page too wide. Content in a scrolling box is allowed, except in the
# table of matches, which must fit a phone.
WIDE = """() => {
  const sticksOut = (one) => one.checkVisibility() && one.getBoundingClientRect().right > innerWidth + 1;
  const isBoxed = (one) => one !== document.body && (getComputedStyle(one).overflowX !== "visible" || isBoxed(one.parentElement));
  const isWide = document.documentElement.scrollWidth > innerWidth;
  const wide = [...document.querySelectorAll(isWide ? "body, body *" : innerWidth < 768 ? ".matches td a" : "none")].filter(sticksOut);
  return (isWide ? [document.body, ...wide.filter((one) => !isBoxed(one))] : wide).slice(-3).map((one) => one.outerHTML.slice(0, 120));
}"""  # noqa: E501
ASK = """async ([standard, looks, fine]) => {
  // A look: the colours of a text and of all that lies under it, how heavy it is, and what is pressed there.
  const known = new Set(fine), fresh = { include: [], exclude: [] }, stops = [];
  const hasText = (one) => [...one.childNodes].some((node) => node.nodeType === Node.TEXT_NODE && node.data.trim());
  const walk = (one, under, isWithinFresh) => {
    if (!one.checkVisibility()) return;
    const { backgroundColor, backgroundImage, color, fontSize, fontWeight, textDecorationLine } = getComputedStyle(one);
    if (backgroundColor !== "rgba(0, 0, 0, 0)" || backgroundImage !== "none") // what is white alike in light may differ in dark
      under += [one.localName, one === document.body || one.className, backgroundColor, backgroundImage];
    const isStop = one.tabIndex >= 0 && !one.matches("iframe, svg *");
    let isFresh = isWithinFresh;
    if (isStop || hasText(one)) {
      const stop = isStop ? [one.localName, one.type, one.className, textDecorationLine, hasText(one.parentElement)] : [];
      const text = [under, color, parseFloat(fontSize) < 18, fontWeight < 700, ...stop].join();
      const look = [...text].reduce((sum, letter) => (sum * 31 + letter.charCodeAt()) | 0, 0);
      isFresh = !known.has(look);
      known.add(look);
      if (isFresh && isStop) stops.push(one);
    }
    if (isFresh !== isWithinFresh) fresh[isFresh ? "include" : "exclude"].push(one);
    for (const child of one.children) walk(child, under, isFresh);
  };
  walk(document.body, "", false);

  const isOutlined = ([one, part]) => {
    const { outlineStyle, outlineWidth } = getComputedStyle(one, part);
    return outlineStyle !== "none" && parseFloat(outlineWidth) >= 2;
  };
  const focused = document.activeElement;
  const unseen = stops.filter((one) => {
    one.focus({ preventScroll: true });
    const parts = [[one, ""], [one, "::after"], ...[...(one.labels ?? [])].map((label) => [label, ""])];
    return document.activeElement === one && !parts.some(isOutlined);
  });
  document.activeElement.blur();
  focused.focus({ preventScroll: true });

  const run = async (context, runOnly, rules = {}) => {
    const { violations } = await axe.run(context, { runOnly, rules, resultTypes: ["violations"], elementRef: false, iframes: false, preload: false });
    return violations.map(({ id, nodes }) => [id, nodes.slice(0, 3).map((node) => node.html.slice(0, 120))]);
  };
  const found = await run(document, standard, Object.fromEntries(looks.map((rule) => [rule, { enabled: false }])));
  if (unseen.length) found.push(["not seen when it has the focus", unseen.slice(0, 3).map((one) => one.outerHTML.slice(0, 120))]);
  window.askLooks = async (rules) => fresh.include.length ? run(fresh, rules) : [];
  found.push(...await askLooks(looks));
  return [found, [...known].slice(fine.length)];
}"""  # noqa: E501


def wide(page: Any) -> list[Fault]:
    """Return a fault if the page is wider than the window."""
    places = page.evaluate(WIDE)
    return [(page.url, "wider than the window", places)] if places else []


def faults(page: Any, name: str = "") -> list[Fault]:
    """Return the accessibility and layout faults of the page in its current state."""
    page.wait_for_load_state()
    if not page.evaluate("'axe' in window"):
        page.evaluate(AXE)
    found, looks = page.evaluate(ASK, [WCAG, LOOKS, list(fine_looks)])
    if looks:
        page.emulate_media(color_scheme="dark")
        found += page.evaluate("rules => askLooks(rules)", LOOKS[:2])
        page.emulate_media(color_scheme="light")
    if not found:
        fine_looks.update(looks)
    return wide(page) + [(name or page.url, fault, places) for fault, places in found]


def note_complaints(page: Any) -> list[Fault]:
    """Return a list that collects the page's browser errors: CSP violations, script errors and missing files."""
    found: list[Fault] = []

    def note(message: Any) -> None:
        if message.type == "error":
            found.append((message.location["url"], message.text, []))

    page.on("console", note)
    page.on("pageerror", lambda error: found.append((page.url, str(error), [])))
    return found
