// Writing a post at the desk. Without this script the same is done by typing Markdown.

// What was put in can be undone like typing; `setRangeText` cannot.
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
    const place = chosen ? end + 3 + link.length : start + 1; // the end of the address, or the words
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
  // A toolbar is one stop of the Tab key; the arrows go through it.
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

// An event's end follows its start: two hours later at first, then as much later as it was. An end that the person
// has typed stays, also one that came back with a refused form.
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

// The web server refuses a request that is too large before the portal sees it, and what was typed would be lost.
const files = document.getElementById("id_new_files");
files?.form.addEventListener("submit", (event) => {
  const chosen = [...files.files, ...files.form.elements.picture.files];
  const isTooMuch = files.files.length && chosen.reduce((sum, { size }) => sum + size, 0) > files.dataset.bytesMax;
  files.setCustomValidity(isTooMuch ? files.dataset.tooMuch : "");
  if (!files.reportValidity()) event.preventDefault();
});
