// A browser sends a half-typed or impossible date as an empty field. Here the form stops at that field instead.
{
  const messages = document.currentScript.dataset;
  const notes = new Map(); // This maps each unreadable field to its error message.

  // Without scripts an optional date is a text input (see date.html). A text that the server has refused stays one.
  for (const field of document.querySelectorAll("input[data-date]")) {
    const typed = field.value;
    field.type = "date";
    if (field.value !== typed) {
      field.type = "text";
      field.value = typed;
    } else if (field.dataset.max) {
      field.max = field.dataset.max;
    }
  }

  const describe = (field, change) => {
    const ids = field.getAttribute("aria-describedby")?.split(" ") ?? [];
    field.setAttribute("aria-describedby", change(ids).join(" "));
  };

  const unmark = (field) => {
    const note = notes.get(field);
    if (!note) return;
    notes.delete(field);
    note.remove();
    describe(field, (ids) => ids.filter((id) => id !== note.id));
    field.removeAttribute("aria-invalid");
    field.classList.remove("is-invalid");
  };

  let count = 0;
  const mark = (field) => {
    unmark(field);
    const note = document.createElement("div");
    note.id = `unreadable-${++count}`;
    note.className = "unreadable errorlist invalid-feedback"; // The desk and the site each style one of the last two.
    note.setAttribute("role", "alert");
    note.textContent = field.type === "date" ? messages.date : messages.time;
    (field.closest("label") ?? field).after(note);
    notes.set(field, note);
    describe(field, (ids) => [note.id, ...ids]);
    field.setAttribute("aria-invalid", "true");
    field.classList.add("is-invalid");
  };

  // Hidden fields are ignored, such as the last day of a post that is not an event. Fields in a folded section count.
  const unreadableIn = (form) => {
    const fields = [...form.elements].filter((field) => field.validity?.badInput);
    for (const field of fields) field.closest("details")?.setAttribute("open", "");
    return fields.filter((field) => field.getClientRects().length);
  };

  // This runs in the capturing phase, so that no other script treats the form as submitted.
  const stop = (event, form) => {
    const fields = unreadableIn(form);
    if (!fields.length) return;
    event.preventDefault();
    event.stopImmediatePropagation();
    fields.forEach(mark);
    fields[0].focus();
    fields[0].scrollIntoView({ block: "center" });
  };
  document.addEventListener("submit", (event) => stop(event, event.target), true);
  // A form without `novalidate` is stopped by the browser, whose own message is in the browser's language.
  document.addEventListener("invalid", (event) => stop(event, event.target.form), true);

  // Clearing a half-typed date fires no input event, because its value was empty all along.
  for (const type of ["input", "keyup"]) {
    document.addEventListener(type, ({ target }) => {
      if (!target.validity?.badInput) unmark(target);
    });
  }
}
