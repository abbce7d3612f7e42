// A click is lost if its target is replaced or moved between the press and the release. So a script that changes the
// page at a moment that the user has not chosen, such as when the server answers, first awaits `press.ended`.
const press = { isHeld: false, ended: Promise.resolve() };
{
  // A touch screen may send the click this many milliseconds after the finger is lifted.
  const CLICK_DELAY = 400;
  let resolveEnded;
  let timer;

  document.addEventListener("pointerdown", ({ button, target }) => {
    // The browser's own menus and lists of options hide the release from the page.
    if (button !== 0 || target.closest("select")) return;
    clearTimeout(timer);
    if (press.isHeld) return;
    press.isHeld = true;
    press.ended = new Promise((resolve) => {
      resolveEnded = resolve;
    });
  });

  const endAfter = (delay) => {
    clearTimeout(timer);
    timer = setTimeout(() => {
      press.isHeld = false;
      resolveEnded?.();
    }, delay);
  };
  document.addEventListener("pointerup", () => endAfter(CLICK_DELAY), true);
  for (const type of ["click", "pointercancel", "contextmenu"]) {
    document.addEventListener(type, () => endAfter(0), true);
  }

  // The press may change what was asked, so htmx drops the answer and asks again. Its `hx-trigger` needs "refresh".
  document.addEventListener("htmx:beforeOnLoad", async (event) => {
    if (!press.isHeld) return;
    event.preventDefault();
    const asker = event.target;
    await press.ended;
    htmx.trigger(asker, "refresh");
  });
}
