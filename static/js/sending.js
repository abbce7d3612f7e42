// What becomes of a form that is sent or left, on the public pages and at the desk; it works without a script, too.

// A second click on a button that has sent its form does nothing; the form comes back to life with the page.
document.addEventListener("submit", (event) => {
  const form = event.target;
  // What opens in another window, or is a file to keep, can be sent again.
  if (form.method !== "post" || event.defaultPrevented || event.submitter?.formTarget) return;
  if (form.dataset.sent) return event.preventDefault();
  form.dataset.sent = "1";
  form.setAttribute("aria-busy", "true");
  // What the address ends with after a link within the page would take the focus from the answer's faults.
  if (location.hash) history.replaceState(history.state, "", location.pathname + location.search);
});
const revive = () => {
  for (const form of document.querySelectorAll("form[data-sent]")) {
    delete form.dataset.sent;
    form.removeAttribute("aria-busy");
  }
};
window.addEventListener("pageshow", revive);
// Asked whether to leave what was typed in another form, the reader may have stayed.
window.addEventListener("beforeunload", (event) =>
  setTimeout(() => {
    if (event.defaultPrevented) revive();
  }),
);

// The browser asks before a page is left whose form has changes that nobody has saved or sent: by a link, or by the button of
// another form. At the desk it does so for every record's page.
for (const form of document.querySelectorAll("form[data-asks], .change-form #content form[method=post]")) {
  let changed = form.dataset.asks === "changed" || Boolean(form.querySelector(".errorlist")); // it came back with what was typed
  form.addEventListener("input", () => {
    changed = true;
  });
  form.addEventListener("submit", ({ submitter }) => {
    changed &&= Boolean(submitter?.formTarget);
  });
  window.addEventListener("beforeunload", (event) => {
    if (changed) event.preventDefault();
  });
}
