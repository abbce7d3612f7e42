// The text editor (see cluster_portal/base/forms/editor.py). It is Tiptap, as bundled by django-prose-editor.

// The Tiptap command of each button, and the formatting that makes the button look pressed.
const TOOLS = {
  heading: { command: "toggleHeading", format: "heading", options: { level: 2 } },
  subheading: { command: "toggleHeading", format: "heading", options: { level: 3 } },
  large: { command: "toggleHeading", format: "heading", options: { level: 1 } },
  bold: { command: "toggleBold", format: "bold" },
  italic: { command: "toggleItalic", format: "italic" },
  bullets: { command: "toggleBulletList", format: "bulletList" },
  numbers: { command: "toggleOrderedList", format: "orderedList" },
  quotation: { command: "toggleBlockquote", format: "blockquote" },
  table: { command: "insertTable", options: { rows: 3, cols: 2 } },
  addRow: { command: "addRowAfter" },
  addColumn: { command: "addColumnAfter" },
  removeRow: { command: "deleteRow" },
  removeColumn: { command: "deleteColumn" },
  removeTable: { command: "deleteTable" },
  undo: { command: "undo" },
};

// Return the room in pixels that the cursor leaves for the toolbars and the notices, which stay on the screen.
const roomAroundCursor = (notices) => ({
  top: 96,
  left: 0,
  right: 0,
  get bottom() {
    return 96 + notices.offsetHeight;
  },
});

// Return the Tiptap extensions for the buttons that `has` finds. Formatting without an extension cannot be entered.
const extensionsFor = (tiptap, has) => {
  const link = tiptap.Link.extend({
    addKeyboardShortcuts: () => ({}),
    inclusive: () => false,
    addPasteRules() {
      // A pasted link keeps its target even if its words look like another address.
      const isLinked = ({ state, range }) => state.doc.rangeHasMark(range.from, range.to, this.type);
      return this.parent().map((rule) => ({ ...rule, handler: (found) => isLinked(found) || rule.handler(found) }));
    },
  }).configure({
    defaultProtocol: "https",
    // The server makes links of the same addresses.
    shouldAutoLink: (text) => /^(https?:\/\/|www\.|mailto:)|@/i.test(text),
  });
  const listItem = tiptap.ListItem.extend({
    addKeyboardShortcuts() {
      // In an outer list Shift+Tab leaves the editor, as it leaves any other field.
      const isInner = () => this.editor.state.selection.$from.node(-3)?.type === this.type;
      return { ...this.parent(), "Shift-Tab": () => isInner() && this.editor.commands.liftListItem(this.name) };
    },
  });
  const extensions = [tiptap.Document, tiptap.Text, tiptap.Paragraph, tiptap.HardBreak, tiptap.History];
  extensions.push(link, tiptap.BulletList, tiptap.OrderedList, listItem);
  if (has("bold")) extensions.push(tiptap.Bold, tiptap.Italic);
  if (has("quotation")) extensions.push(tiptap.Blockquote);
  if (has("large")) extensions.push(tiptap.Heading.configure({ levels: [1] }));
  if (has("heading")) extensions.push(...postExtensions(tiptap));
  return extensions;
};

// Return the extensions that only posts have. Those without a button keep what a stored or pasted text contains.
const postExtensions = (tiptap) => {
  const table = tiptap.Table.extend({
    addKeyboardShortcuts() {
      // By default Tab adds a row after the last cell, so the keyboard could never leave the table.
      return { ...this.parent(), Tab: () => this.editor.commands.goToNextCell() };
    },
  });
  // Cells are aligned by an attribute, as on the public page.
  const aligned = {
    addAttributes() {
      return { ...this.parent(), align: { default: null } };
    },
  };
  const language = tiptap.Mark.create({
    name: "language",
    inclusive: false,
    addAttributes: () => ({ lang: {} }),
    parseHTML: () => [{ tag: "span[lang]" }],
    renderHTML: ({ HTMLAttributes }) => ["span", HTMLAttributes, 0],
  });
  // By default code would lose the link or emphasis around it.
  const code = tiptap.Code.extend({ excludes: "code" });
  return [
    tiptap.Heading.configure({ levels: [2, 3, 4, 5, 6] }),
    ...[tiptap.Strike, tiptap.Subscript, tiptap.Superscript, language],
    ...[code, tiptap.CodeBlock, tiptap.HorizontalRule, tiptap.Image.configure({ inline: true })],
    ...[table, tiptap.TableRow, tiptap.TableHeader.extend(aligned), tiptap.TableCell.extend(aligned), tiptap.Gapcursor],
    // An empty paragraph after a closing table gives the writer somewhere to go on.
    tiptap.TrailingNode.configure({ notAfter: ["heading", "bulletList", "orderedList", "blockquote"] }),
  ];
};

// Make a toolbar a single tab stop, within which the arrow keys, Home and End move. Escape returns to the text.
const setUpToolbar = (toolbar, editor, use) => {
  const buttons = [...toolbar.querySelectorAll("button")];
  const stopAt = (stop) => buttons.forEach((button) => (button.tabIndex = button === stop ? 0 : -1));
  stopAt(buttons[0]);
  toolbar.setAttribute("aria-controls", editor.view.dom.id);
  toolbar.addEventListener("focusin", ({ target }) => stopAt(target));
  toolbar.addEventListener("keydown", (event) => {
    if (event.key === "Escape") return editor.view.focus();
    const place = buttons.indexOf(event.target);
    const next = { ArrowRight: (place + 1) % buttons.length, ArrowLeft: place - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    buttons.at(next).focus();
  });
  for (const button of buttons) {
    // The text keeps the focus, so that a phone's keyboard stays open.
    button.addEventListener("mousedown", (event) => event.preventDefault());
    button.addEventListener("click", () => use(button.dataset.tool));
  }
};

// Show on the buttons which formatting the selection has, and offer the table's buttons only within a table.
const showState = (box, editor) => {
  for (const button of box.querySelectorAll("[data-tool]")) {
    const { format, options } = TOOLS[button.dataset.tool] ?? {};
    if (format) button.setAttribute("aria-pressed", editor.isActive(format, options));
  }
  box.querySelector(".is-for-table")?.toggleAttribute("hidden", !editor.isActive("table"));
};

// Return the attributes that give the editor the name, description, state and language of its textarea.
const attributesFrom = (textarea, notices, keys) => ({
  id: `${textarea.id}_editor`,
  class: "editor-text",
  role: "textbox",
  lang: textarea.lang || /_(lt|en)$/.exec(textarea.name)?.[1] || document.documentElement.lang,
  "aria-multiline": "true",
  "aria-label": textarea.labels[0]?.textContent.trim() ?? "",
  "aria-describedby": `${textarea.getAttribute("aria-describedby") ?? ""} ${notices.id} ${keys.id}`.trim(),
  "aria-invalid": textarea.getAttribute("aria-invalid") ?? "false",
  "aria-required": String(textarea.required),
});

// Send the editor's HTML with the form, but only while it differs from the text with which the page opened.
const sendChanges = (editor, textarea, memory) => {
  const html = () => editor.getHTML().replace(/<p><\/p>$/, "");
  const opened = html();
  const sent = Object.assign(document.createElement("input"), { type: "hidden", name: `${textarea.name}_html` });
  sent.disabled = true;
  textarea.after(sent);
  editor.on("update", () => {
    sent.value = html();
    sent.disabled = sent.value === opened;
    memory.value = sent.disabled ? "" : editor.getHTML();
    // Buttons and pasting fire no input event, on which the warning about unsaved changes relies.
    if (!sent.disabled) sent.dispatchEvent(new Event("input", { bubbles: true }));
  });
  // After "Back" a browser may build the page again. It refills the field `memory`, but not what a script has made.
  if (memory.value) editor.commands.setContent(memory.value);
};

const start = async (box) => {
  const textarea = box.querySelector("textarea");
  // The modules' URLs come from the page, because their file names contain hashes.
  const urls = [box.dataset.library, box.dataset.pasting, box.dataset.dialogs];
  const [tiptap, pasting, { setUpDialogs }] = await Promise.all(urls.map((url) => import(url)));
  // On a slow connection the writer may have begun in the textarea.
  if (textarea.value !== textarea.defaultValue) return;

  box.append(box.querySelector("template").content);
  const keys = Object.assign(box.querySelector(".editor-keys"), { id: `${textarea.id}_keys` });
  const notices = Object.assign(box.querySelector(".editor-notice > div"), { id: `${textarea.id}_notices` });
  const extensions = extensionsFor(tiptap, (tool) => box.querySelector(`[data-tool=${tool}]`));
  const editor = new tiptap.Editor({
    element: box.querySelector(".editor-page"),
    content: pasting.openStoredText(box, tiptap.getSchema(extensions)),
    extensions,
    // The Content-Security-Policy forbids Tiptap's own styles.
    injectCSS: false,
    // Typed and pasted characters such as "*" and "1." stay text.
    enableInputRules: false,
    enablePasteRules: ["link"],
  });
  const dialogs = setUpDialogs(box, editor, textarea.form);
  const editorProps = {
    attributes: attributesFrom(textarea, notices, keys),
    scrollThreshold: roomAroundCursor(notices),
    scrollMargin: roomAroundCursor(notices),
    ...pasting.pastingProps(tiptap, box, editor, dialogs.picture),
  };
  editor.setOptions({ editorProps });
  sendChanges(editor, textarea, box.querySelector(".editor-memory"));

  const use = (tool) => {
    if (tool in dialogs) return dialogs[tool]();
    editor.view.focus();
    editor.chain()[TOOLS[tool].command](TOOLS[tool].options).scrollIntoView().run();
  };
  for (const toolbar of box.querySelectorAll("[role=toolbar]")) setUpToolbar(toolbar, editor, use);
  showState(box, editor);
  editor.on("transaction", () => showState(box, editor));
  editor.view.dom.addEventListener("keydown", (event) => {
    if (event.key === "Escape") {
      [...box.querySelectorAll("[role=toolbar]:not([hidden]) [tabindex='0']")].at(-1).focus();
    } else if (event.key === "k" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      use("link");
    }
  });
  editor.view.dom.addEventListener("dblclick", ({ target }) => target.matches("img") && use("picture"));
  box.querySelector(".editor-notice button").addEventListener("click", () => {
    for (const notice of box.querySelectorAll("[data-loss]")) notice.hidden = true;
    editor.view.focus();
  });

  textarea.labels[0]?.addEventListener("click", () => editor.view.focus());
  // A link in the summary of errors cannot lead to the hidden textarea.
  for (const link of document.querySelectorAll(`a[href="#${textarea.id}"]`)) link.hash = editor.view.dom.id;
  if (document.activeElement === textarea) editor.view.focus();
  Object.assign(textarea, { hidden: true, required: false });
  box.classList.add("is-started");
};

// On the public site the textarea has the class "editor" too, because crispy-forms names a field after its widget.
for (const box of document.querySelectorAll("div.editor")) start(box);
