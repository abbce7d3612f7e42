// Small improvements to all public pages. No page depends on them.

// Close a menu when a click or the Tab key leaves it. Escape closes it too, and returns the focus to its button.
// The focus alone is no guide, because Safari moves it out of the menu when one of its links is pressed.
const closeMenus = (except) => {
  for (const menu of document.querySelectorAll(".menu[open]")) if (menu !== except) menu.open = false;
};
document.addEventListener("click", (event) => closeMenus(event.target.closest(".menu")));
document.addEventListener("keyup", (event) => {
  if (event.key === "Tab") closeMenus(event.target.closest(".menu"));
});
document.addEventListener("keydown", (event) => {
  if (event.key !== "Escape") return;
  document.activeElement?.closest(".menu[open]")?.querySelector("summary").focus();
  closeMenus();
});

// Scroll a row of tabs that does not fit the screen to its current tab.
for (const tab of document.querySelectorAll(".nav-underline .active")) {
  const row = tab.closest(".nav-underline");
  row.scrollLeft = tab.getBoundingClientRect().left - (innerWidth - tab.offsetWidth) / 2;
}

// Count the characters of a limited text. The counter has only numbers, so it needs no translation.
for (const area of document.querySelectorAll("textarea[data-limit]")) {
  const counter = document.createElement("span");
  counter.className = "form-text counter";
  counter.setAttribute("aria-hidden", "true");
  area.after(counter);
  const count = () => {
    counter.textContent = `${area.value.length} / ${area.dataset.limit}`;
  };
  area.addEventListener("input", count);
  count();
}

// The page of an emailed link expires an hour after the last request, so renew it while the user is typing.
if (document.querySelector("[data-stays-open]")) {
  let visited = Date.now();
  document.addEventListener("input", () => {
    if (Date.now() - visited < 600_000) return;
    visited = Date.now();
    fetch(location.href, { method: "HEAD" });
  });
}

// Show the "copy" buttons if the page may write to the clipboard.
for (const button of document.querySelectorAll("[data-copies]")) {
  const text = button.closest("section").querySelector("textarea");
  if (!navigator.clipboard) continue;
  button.parentElement.hidden = false;
  button.addEventListener("click", async () => {
    await navigator.clipboard.writeText(text.value);
    button.nextElementSibling.textContent = button.dataset.copies;
  });
}

// htmx replaces the filters after each choice. Keep expanded groups open, or the focus inside them would be lost.
document.addEventListener("htmx:oobBeforeSwap", ({ target, detail }) => {
  for (const opened of target.querySelectorAll("details[open][id]")) {
    detail.fragment.querySelector(`#${opened.id}`)?.setAttribute("open", "");
  }
});

// The last results must not pass for those of a search that has failed.
for (const failure of ["htmx:sendError", "htmx:responseError"]) {
  document.addEventListener(failure, async () => {
    await press.ended;
    document.getElementById("results").replaceChildren(document.getElementById("search-failed").content.cloneNode(true));
    document.getElementById("count").textContent = "";
  });
}

// A screen reader starts a new page at the focus, so move that to the errors or the result of the form that was sent.
// The error summary is no alert, because it would then be read again.
if (document.activeElement === document.body) {
  const errors = document.querySelector(".error-summary");
  if (errors) errors.focus();
  else document.querySelector(".messages")?.focus({ preventScroll: true });
}
