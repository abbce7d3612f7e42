// Give the admin's autocomplete fields an accessible name. select2 leaves an empty field without one.
const nameBoxes = () => {
  for (const select of document.querySelectorAll("select.admin-autocomplete")) {
    const label = select.labels?.[0]?.textContent.trim().replace(/:$/, "");
    if (!label) continue;
    for (const box of select.parentElement.querySelectorAll(".select2-selection, .select2-selection__rendered")) {
      box.setAttribute("aria-label", [label, box.textContent.replace("×", "").trim()].filter(Boolean).join(": "));
      box.removeAttribute("aria-labelledby");
    }
  }
};
window.addEventListener("load", nameBoxes);
// select2 reports a choice only through jQuery, which the admin exposes as django.jQuery.
window.addEventListener("load", () =>
  window.django?.jQuery(document).on("change", ".admin-autocomplete", () => setTimeout(nameBoxes)),
);
// On a narrow screen an email's preview is far below the button that loads it, so scroll to it.
document.addEventListener("submit", (event) => {
  const target = event.submitter?.formTarget;
  if (target) document.getElementsByName(target)[0]?.scrollIntoView({ block: "nearest" });
});
// On a narrow screen each row of a list is a card, so label its cells with their column headings.
for (const table of document.querySelectorAll("#result_list")) {
  const heads = [...table.tHead.rows[0].cells].map((cell) => cell.querySelector(".text")?.textContent.trim() ?? "");
  for (const row of table.tBodies[0].rows)
    [...row.cells].forEach((cell, column) => {
      cell.dataset.label = heads[column];
    });
  const all = document.getElementById("action-toggle");
  if (all) all.parentElement.dataset.label = all.ariaLabel;
  table.classList.add("is-labelled");
}
// The first invalid field may be far below the error notice, so focus it, unless the user is already typing.
if (document.activeElement === document.body) {
  const field = document.querySelector("#content .errorlist:not(.nonfield)")?.parentElement;
  const inputs = "input:not([type=hidden], .kept-files *), select, textarea";
  (field?.querySelector(".question [aria-invalid]") ?? field?.querySelector(inputs))?.focus();
}
// A screen reader starts a new page at the focus, so move that to the result of the step that was taken. A URL with a
// fragment keeps the user's place instead. The result is then inserted again, because only a change is announced.
for (const result of document.querySelectorAll(".messages")) {
  if (location.hash) setTimeout(() => result.replaceChildren(...result.cloneNode(true).children), 1000);
  else if (document.activeElement === document.body) result.focus({ preventScroll: true });
}
// Replacing the card of votes would throw a screen reader back to its heading, so do that only if it has changed.
document.addEventListener("htmx:beforeSwap", ({ target, detail }) => {
  const fresh = new DOMParser().parseFromString(detail.serverResponse, "text/html").getElementById("tally");
  if (fresh?.textContent === target.textContent) detail.shouldSwap = false;
});
// A menu is a <details> element, which works without scripts. With them, Escape or leaving the menu closes it.
const closeMenusOutside = (event) => {
  for (const menu of document.querySelectorAll("details.menu[open]")) {
    if (!menu.contains(event.target)) menu.open = false;
  }
};
document.addEventListener("click", closeMenusOutside);
// The focus alone is no guide, because Safari moves it out of the menu when one of its links is pressed.
document.addEventListener("keyup", (event) => {
  if (event.key === "Tab") closeMenusOutside(event);
});
document.addEventListener("keydown", (event) => {
  const menu = document.querySelector("details.menu[open]");
  if (event.key !== "Escape" || !menu) return;
  menu.open = false;
  menu.querySelector("summary").focus();
});
