// Brings a stored, pasted or dropped text into the editor, and tells the writer what the editor could not keep of it.

import { readHtml, textAsHtml } from "./editor-clipboard.js";
import { hasWords, innermostFirst, parse } from "./editor-dom.js";
import { fitToSchema } from "./editor-fitting.js";
import { writeOutMarkers } from "./editor-lists.js";

// Show the notices whose `data-loss` is among `losses`, in the place of those of the last paste.
const showNotices = (box, losses) => {
  for (const notice of box.querySelectorAll("[data-loss]")) {
    const { loss } = notice.dataset;
    if (losses.has(loss)) notice.hidden = false;
    else if (loss !== "stored") notice.hidden = true;
  }
};

// Return the HTML of the stored text for an editor with this `schema`, and warn if a change would lose some of it.
export const openStoredText = (box, schema) => {
  const body = parse(box.dataset.html);
  const losses = new Set();
  fitToSchema(body, schema, losses);
  if (losses.size) losses.add("stored").delete("formatting");
  showNotices(box, losses);
  return body.innerHTML;
};

// Return what is pasted or dropped as bare text. The clipboard's own has "106" for 10⁶, so it is taken only if it
// agrees with the HTML. It then keeps the indentation of code.
const asBareText = (tiptap, transfer, losses) => {
  const schema = tiptap.getSchema([tiptap.Document, tiptap.Text, tiptap.Paragraph, tiptap.HardBreak]);
  const body = readHtml(transfer.getData("text/html"), false, losses);
  innermostFirst(body, "ol").forEach(writeOutMarkers);
  fitToSchema(body, schema, losses);
  const { content } = tiptap.createDocument(body.innerHTML, schema);
  const written = content.textBetween(0, content.size, "\n", "\n");
  const own = transfer.getData("text/plain").replace(/\r\n?/g, "\n");
  const wordsOf = (text) => text.trim().replace(/\s+/g, " ");
  return wordsOf(own) === wordsOf(written) ? own : written;
};

// Return ProseMirror's handlers for pasting and dropping. `addPictures` opens the dialog, if the text takes pictures.
export const pastingProps = (tiptap, box, editor, addPictures) => {
  // Whether the text on its way in must not join the paragraph at the cursor. The first item of a list would pass its
  // number on to the second, and a table's row would gain that paragraph's words.
  let needsOwnLines = false;
  // ProseMirror hands over the HTML of a paste or a drop without the bare text that came with it.
  let bareText = "";
  const noteBareText = (view, event) => {
    bareText = (event.clipboardData ?? event.dataTransfer)?.getData("text/plain") ?? "";
  };

  const fitted = (html) => {
    const losses = new Set();
    const body = readHtml(html, Boolean(addPictures), losses, bareText);
    fitToSchema(body, editor.schema, losses);
    showNotices(box, losses);
    const isFromEditor = Boolean(body.querySelector("[data-pm-slice]"));
    needsOwnLines = losses.has("table") || (!isFromEditor && Boolean(body.querySelector("ol")));
    for (const paragraph of body.querySelectorAll(":scope > p")) {
      if (!isFromEditor && !hasWords(paragraph) && !paragraph.querySelector("img")) paragraph.remove();
    }
    return body.innerHTML;
  };

  // Take the files of a paste or a drop, and return whether there were any. Word adds a picture of any copied text.
  const takeFiles = (transfer) => {
    if (!transfer?.files.length || hasWords(readHtml(transfer.getData("text/html"), false, new Set()))) return false;
    showNotices(box, new Set(addPictures ? [] : ["pictures"]));
    addPictures?.(transfer.files);
    return true;
  };

  // Take formatted text that is bound for a block of code at `position`, and return whether it was.
  const takeIntoCode = (transfer, position, replacesSelection) => {
    const { doc, tr: change } = editor.state;
    if (!doc.resolve(position).parent.type.spec.code || !transfer?.getData("text/html")) return false;
    const losses = new Set();
    const text = asBareText(tiptap, transfer, losses);
    showNotices(box, losses);
    if (!text) return true;
    if (replacesSelection) change.deleteSelection();
    editor.view.dispatch(change.insertText(text, change.mapping.map(position)).scrollIntoView());
    return true;
  };

  return {
    handleDOMEvents: { paste: noteBareText, drop: noteBareText },
    transformPastedHTML: fitted,
    clipboardTextParser: (text) => {
      const html = textAsHtml(text);
      return html && tiptap.createDocument(fitted(html), editor.schema).slice(0);
    },
    transformPasted: (slice) => {
      if (!needsOwnLines) return slice;
      needsOwnLines = false;
      return new slice.constructor(slice.content, 0, 0);
    },
    // If nothing is left of what was pasted, the selected text stays.
    handlePaste: (view, { clipboardData }, slice) =>
      takeFiles(clipboardData) || takeIntoCode(clipboardData, view.state.selection.from, true) || slice.size === 0,
    handleDrop: (view, event, slice, isMoved) => {
      const place = view.posAtCoords({ left: event.clientX, top: event.clientY });
      if (place && takeIntoCode(event.dataTransfer, place.pos, isMoved)) return true;
      if (view.dragging || !event.dataTransfer.files.length) return false;
      if (place) editor.commands.setTextSelection(place.pos);
      return takeFiles(event.dataTransfer);
    },
  };
};
