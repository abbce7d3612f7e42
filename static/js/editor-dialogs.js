// The editor's dialogs for links, pictures and the placeholders of emails (see templates/includes/editor_dialogs.html).

// A refusal whose message is shown in the dialog, and the field that it is about.
class Refusal extends Error {
  constructor(message, field) {
    super(message);
    this.field = field;
  }
}

// Wire up a dialog's buttons. `confirm` and `remove` get its named parts, and it closes once they succeed, unless
// `showNext` returns true because there is more to ask.
const wire = (dialog, editor, { confirm, remove, showNext }) => {
  // Outside the form, typing in the dialog is no unsaved change, and Enter submits nothing.
  document.body.append(dialog);
  const parts = Object.fromEntries([...dialog.querySelectorAll("[data-part]")].map((one) => [one.dataset.part, one]));
  const error = dialog.querySelector(".editor-error");
  const run = async (action) => {
    if (dialog.ariaBusy) return;
    dialog.ariaBusy = "true";
    error.textContent = "";
    try {
      await action(parts, error.dataset);
      if (dialog.open && showNext?.()) return;
      dialog.close();
      editor.view.focus();
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) throw refusal;
      error.textContent = refusal.message;
      refusal.field?.focus();
    } finally {
      dialog.ariaBusy = null;
    }
  };
  parts.confirm.addEventListener("click", () => run(confirm));
  parts.remove?.addEventListener("click", () => run(remove));
  parts.cancel.addEventListener("click", () => dialog.close());
  dialog.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !event.target.matches("[type=text]")) return;
    event.preventDefault();
    run(confirm);
  });
  const show = () => {
    error.textContent = "";
    dialog.showModal();
  };
  return { parts, show };
};

// Return the URL for a typed address, or "" if it is none. Only posts link to phone numbers and to paths on this site.
const urlFor = (address, isPost) => {
  if (/^(https?:\/\/|mailto:)\S/i.test(address)) return address.replace(/^\w+/, (scheme) => scheme.toLowerCase());
  if (isPost && /^(tel:|\/|#)/.test(address)) return address;
  if (/^[^\s@/:]+@[^\s@/]+\.[^\s@/]+$/.test(address)) return `mailto:${address}`;
  return /^[^\s./:]+(\.[^\s./:]+)+([/:]|$)/.test(address) ? `https://${address}` : "";
};

const linkDialog = (dialog, editor) => {
  const selectedWords = () => editor.state.doc.textBetween(editor.state.selection.from, editor.state.selection.to, " ");
  const { parts, show } = wire(dialog, editor, {
    confirm: ({ words, target, address }, messages) => {
      const href = target?.value || urlFor(address.value.trim(), "image" in editor.schema.nodes);
      if (!href) throw new Refusal(messages.address, address);
      // Unchanged words keep their other formatting.
      if (words.value === selectedWords() && !editor.state.selection.empty) {
        editor.chain().setLink({ href }).setTextSelection(editor.state.selection.to).run();
      } else {
        const text = words.value.trim() || address.value.trim() || target.selectedOptions[0].text;
        editor.commands.insertContent({ type: "text", text, marks: [{ type: "link", attrs: { href } }] });
      }
    },
    remove: () => editor.commands.unsetLink(),
  });
  const showAddress = () => (parts.address.parentElement.hidden = Boolean(parts.target?.value));
  parts.target?.addEventListener("change", showAddress);
  return () => {
    const { href = "" } = editor.getAttributes("link");
    if (href) editor.commands.extendMarkRange("link");
    const isPlaceholder = href.startsWith("{");
    parts.words.value = selectedWords();
    parts.address.value = isPlaceholder ? "" : href.replace(/^mailto:/, "");
    if (parts.target) parts.target.value = isPlaceholder ? href : "";
    parts.remove.hidden = !href;
    showAddress();
    show();
    if (parts.words.value) parts.address.focus();
  };
};

// Upload a picture and return its URL. The server explains a refusal, unless the request did not get that far.
const upload = async (url, form, file, { description, confirm }, messages) => {
  const body = new FormData();
  body.set("csrfmiddlewaretoken", form.elements.csrfmiddlewaretoken.value);
  body.set("file", file);
  body.set("description", description.value);
  const label = confirm.textContent;
  confirm.textContent = confirm.dataset.busy;
  const answer = await fetch(url, { method: "POST", body })
    .then((response) => response.json())
    .catch(() => ({ error: messages.failed }));
  confirm.textContent = label;
  if (!answer.url) throw new Refusal(answer.error);
  return answer.url;
};

// Draw a small copy of a chosen file, so that the writer sees which picture to describe.
const drawPreview = async (file) => {
  const canvas = document.createElement("canvas");
  // The upload explains what is wrong with a file that cannot be drawn.
  const picture = await createImageBitmap(file).catch(() => null);
  if (!picture) return canvas;
  canvas.height = 320;
  canvas.width = (canvas.height * picture.width) / picture.height;
  canvas.getContext("2d").drawImage(picture, 0, 0, canvas.width, canvas.height);
  picture.close();
  return canvas;
};

const pictureDialog = (dialog, editor, url, form) => {
  let files = []; // The dialog asks about each in turn. Without files, it describes the selected picture.
  let position = 0;
  const showNext = () => {
    const file = files[position];
    if (!file) return false;
    parts.name.textContent = files.length > 1 ? `${position + 1}/${files.length} · ${file.name}` : file.name;
    parts.preview.replaceChildren();
    drawPreview(file).then((canvas) => file === files[position] && parts.preview.replaceChildren(canvas));
    parts.description.value = "";
    parts.description.focus();
    return true;
  };
  const { parts, show } = wire(dialog, editor, {
    confirm: async ({ description }, messages) => {
      const file = files[position];
      const alt = description.value.trim();
      if (!alt) throw new Refusal(messages.description, description);
      if (!file) return editor.commands.updateAttributes("image", { alt });
      const src = await upload(url, form, file, parts, messages);
      // The writer may have cancelled during the upload.
      if (!dialog.open || file !== files[position]) return;
      if (editor.state.selection.$from.nodeBefore?.type.name === "image" && position) editor.commands.splitBlock();
      editor.chain().setImage({ src, alt }).scrollIntoView().run();
      position += 1;
    },
    remove: () => {
      if (files.length) position += 1;
      else editor.commands.deleteSelection();
    },
    showNext,
  });
  const describe = (chosen) => {
    files = [...chosen];
    position = 0;
    parts.remove.hidden = files.length === 1;
    parts.chosen.hidden = !files.length;
    parts.description.value = editor.getAttributes("image").alt ?? "";
    show();
    showNext();
  };
  parts.file.addEventListener("change", () => {
    if (parts.file.files.length) describe(parts.file.files);
    // Choosing the same file again must count as a change.
    parts.file.value = "";
  });
  // Pasted or dropped files and a selected picture need only descriptions. Otherwise files are chosen first.
  return (pasted = []) => {
    if (pasted.length || editor.state.selection.node?.type.name === "image") describe(pasted);
    else parts.file.click();
  };
};

const placeholderDialog = (dialog, editor) => {
  const confirm = ({ placeholder }) => editor.commands.insertContent({ type: "text", text: placeholder.value });
  return wire(dialog, editor, { confirm }).show;
};

// Return the function that opens each of the editor's dialogs, by the name of its button.
export const setUpDialogs = (box, editor, form) => {
  const builders = { link: linkDialog, picture: pictureDialog, placeholder: placeholderDialog };
  const openers = {};
  for (const dialog of box.querySelectorAll("dialog")) {
    openers[dialog.dataset.dialog] = builders[dialog.dataset.dialog](dialog, editor, box.dataset.upload, form);
  }
  return openers;
};
