// The editor's dialogs for links, pictures and the placeholders of emails (see templates/includes/editor_dialogs.html).

// A refusal whose message is shown in the dialog, and the field that it is about.
class Refusal extends Error {
  constructor(message, field) {
    super(message);
    this.field = field;
  }
}

// Wire up a dialog's buttons. `confirm` and `remove` get its named parts, and it closes once they succeed.
const wire = (dialog, editor, { confirm, remove }) => {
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

const pictureDialog = (dialog, editor, url, form) => {
  let newFile; // Without a file, the dialog describes the selected picture.
  const { parts, show } = wire(dialog, editor, {
    confirm: async ({ description }, messages) => {
      const file = newFile;
      const alt = description.value.trim();
      if (!alt) throw new Refusal(messages.description, description);
      if (!file) return editor.commands.updateAttributes("image", { alt });
      const src = await upload(url, form, file, parts, messages);
      // The writer may have cancelled during the upload.
      if (dialog.open && file === newFile) editor.chain().setImage({ src, alt }).scrollIntoView().run();
    },
    remove: () => editor.commands.deleteSelection(),
  });
  const describe = (file) => {
    newFile = file;
    parts.remove.hidden = Boolean(file);
    parts.description.value = file ? "" : (editor.getAttributes("image").alt ?? "");
    show();
  };
  parts.file.addEventListener("change", () => {
    if (parts.file.files.length) describe(parts.file.files[0]);
    // Choosing the same file again must count as a change.
    parts.file.value = "";
  });
  // A pasted or dropped `file` and a selected picture need only a description. Otherwise a file is chosen first.
  return (file) => {
    if (file || editor.state.selection.node?.type.name === "image") describe(file);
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
