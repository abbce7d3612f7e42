// Guard forms against large uploads, double submission and unsaved changes, on the public pages and at the desk.

// The web server would reject too large a request, and what was typed would be lost. An input may have a limit and a
// message of its own.
{
  const defaults = document.currentScript.dataset;
  const bytesIn = (input) => [...input.files].reduce((sum, file) => sum + file.size, 0);
  const fileInputsOf = (form) => [...form.querySelectorAll("input[type=file][name]")];
  const stopLargeUpload = (event) => {
    const inputs = fileInputsOf(event.target);
    const total = inputs.reduce((sum, input) => sum + bytesIn(input), 0);
    if (!total) return;
    const [largest] = inputs.sort((one, other) => bytesIn(other) - bytesIn(one));
    const { bytesMax, tooMuch } = { ...defaults, ...largest.dataset };
    if (total <= Number(bytesMax)) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    largest.closest("details")?.setAttribute("open", "");
    largest.setCustomValidity(tooMuch);
    largest.reportValidity();
    largest.scrollIntoView({ block: "center" });
  };
  // This runs in the capturing phase, so that no other script treats the form as submitted.
  document.addEventListener("submit", stopLargeUpload, true);
  document.addEventListener("change", ({ target }) => {
    if (target.type !== "file" || !target.form) return;
    for (const input of fileInputsOf(target.form)) input.setCustomValidity("");
  });
}

// Ignore a second submission of a form until the page is shown again.
document.addEventListener("submit", (event) => {
  const form = event.target;
  // A form whose response opens in another window or is a download may be submitted again.
  if (form.method !== "post" || event.defaultPrevented || event.submitter?.formTarget) return;
  if (form.dataset.sent) return event.preventDefault();
  form.dataset.sent = "1";
  form.setAttribute("aria-busy", "true");
  // Remove the URL's fragment. Otherwise the browser would move the focus there instead of to the response's errors.
  if (location.hash) history.replaceState(history.state, "", location.pathname + location.search);
});
const revive = () => {
  for (const form of document.querySelectorAll("form[data-sent]")) {
    delete form.dataset.sent;
    form.removeAttribute("aria-busy");
  }
};
window.addEventListener("pageshow", revive);
// If the browser asked about unsaved changes in another form, the user may have chosen to stay on the page.
window.addEventListener("beforeunload", (event) =>
  setTimeout(() => {
    if (event.defaultPrevented) revive();
  }),
);

// Have the browser ask before leaving a form with unsaved changes, whether by a link or by submitting another form.
// At the desk this applies to every change form, and to what is typed into a list.
const guarded = "form[data-asks], .change-form #content form[method=post], #changelist-form";
for (const form of document.querySelectorAll(guarded)) {
  // A form that was refused and is shown again still has unsaved changes.
  let changed = form.dataset.asks === "changed" || Boolean(form.querySelector(".errorlist"));
  form.addEventListener("input", ({ target }) => {
    changed ||= !target.matches(".action-select, #action-toggle");
  });
  form.addEventListener("submit", ({ submitter }) => {
    // An action on a list's selected rows saves nothing that was typed.
    changed &&= Boolean(submitter?.formTarget) || submitter?.name === "index";
  });
  window.addEventListener("beforeunload", (event) => {
    if (changed) event.preventDefault();
  });
}
