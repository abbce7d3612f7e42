// The toolbar and other aids of the post form at the desk. Without this script, the user types Markdown by hand.

// `execCommand` is preferred because the user can undo its change, unlike that of `setRangeText`.
const replace = (field, start, end, text) => {
  field.focus();
  field.setSelectionRange(start, end);
  if (!document.execCommand("insertText", false, text)) field.setRangeText(text, start, end, "end");
};

const putBlock = (field, text) => {
  const before = field.value.slice(0, field.selectionStart).trimEnd();
  const after = field.value.slice(field.selectionEnd).trimStart();
  replace(field, before.length, field.value.length - after.length, `${before && "\n\n"}${text}${after && "\n\n"}`);
};

const use = (field, { around, line, link, block }) => {
  const { value, selectionStart: start, selectionEnd: end } = field;
  const chosen = value.slice(start, end);
  if (around) {
    replace(field, start, end, around + chosen + around);
    field.setSelectionRange(start + around.length, end + around.length);
  } else if (link) {
    replace(field, start, end, `[${chosen}](${link})`);
    // The cursor goes to the end of the URL, or into the brackets if the link has no text yet.
    const place = chosen ? end + 3 + link.length : start + 1;
    field.setSelectionRange(place, place);
  } else if (line) {
    const from = value.lastIndexOf("\n", start - 1) + 1;
    const lines = value.slice(from, end).split("\n");
    replace(field, from, end, lines.map((text, place) => (line === "1. " ? `${place + 1}. ` : line) + text).join("\n"));
  } else {
    putBlock(field, block);
  }
};

const tools = document.getElementById("text-tools")?.content.firstElementChild;
for (const field of tools ? document.querySelectorAll("textarea[name^=body_]") : []) {
  const bar = tools.cloneNode(true);
  const buttons = [...bar.children];
  bar.setAttribute("aria-controls", field.id);
  field.before(bar);
  // The toolbar is a single tab stop, and the arrow keys move between its buttons.
  const stopAt = (stop) => buttons.forEach((button) => (button.tabIndex = button === stop ? 0 : -1));
  stopAt(buttons[0]);
  bar.addEventListener("keydown", ({ key }) => {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[key];
    if (!step) return;
    const next = buttons[(buttons.indexOf(document.activeElement) + step + buttons.length) % buttons.length];
    stopAt(next);
    next.focus();
  });
  bar.addEventListener("click", (event) => {
    const button = event.target.closest("button");
    if (button) use(field, button.dataset);
  });
  field.addEventListener("keydown", (event) => {
    const button = (event.ctrlKey || event.metaKey) && buttons.find(({ dataset }) => dataset.key === event.key);
    if (!button) return;
    event.preventDefault();
    use(field, button.dataset);
  });
}

// Move an event's end with its start, keeping the duration (two hours by default). An end that the user has typed
// is left alone, also when the form was refused and is shown again.
const start = document.getElementById("id_starts_at");
const end = document.getElementById("id_ends_at");
const duration = end?.valueAsNumber - start?.valueAsNumber || 2 * 3600_000;
let isEndTyped = Boolean(end?.value && document.querySelector(".errorlist"));
end?.addEventListener("input", () => {
  isEndTyped = Boolean(end.value) || end.validity.badInput;
});
start?.addEventListener("change", () => {
  if (start.value && !isEndTyped) end.valueAsNumber = start.valueAsNumber + duration;
});

// Check the size of the files here. The web server would reject too large a request, and the text would be lost.
const files = document.getElementById("id_new_files");
files?.form.addEventListener("submit", (event) => {
  const chosen = [...files.files, ...files.form.elements.picture.files];
  const isTooMuch = files.files.length && chosen.reduce((sum, { size }) => sum + size, 0) > files.dataset.bytesMax;
  files.setCustomValidity(isTooMuch ? files.dataset.tooMuch : "");
  if (!files.reportValidity()) event.preventDefault();
});
