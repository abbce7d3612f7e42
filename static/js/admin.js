// Names for the admin's search-as-you-type fields: select2 leaves its box without one while nothing is chosen.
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
document.addEventListener("formset:added", () => setTimeout(nameBoxes));
// select2 tells of a choice through jQuery alone, which the admin keeps under a name of its own.
window.addEventListener("load", () =>
  window.django?.jQuery(document).on("change", ".admin-autocomplete", () => setTimeout(nameBoxes)),
);
// On a narrow screen the frame of an email stands far below the button that loads it.
document.addEventListener("submit", (event) => {
  const target = event.submitter?.formTarget;
  if (target) document.getElementsByName(target)[0]?.scrollIntoView({ block: "nearest" });
});
// On a narrow screen each row of a list is a card, and its cells have the words that stand above their columns.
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
// The first mistake may stand far below the sentence that something is wrong. Whoever is typing already is left there.
if (document.activeElement === document.body)
  document
    .querySelector("#content .errorlist:not(.nonfield)")
    ?.parentElement.querySelector("input:not([type=hidden]), select, textarea")
    ?.focus();
