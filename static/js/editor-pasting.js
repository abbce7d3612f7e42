// Brings a stored, pasted or dropped text into the editor, and tells the writer what the editor could not keep of it.

import { readHtml, textAsHtml } from "./editor-clipboard.js";
import { hasWords, parse } from "./editor-dom.js";
import { fitToSchema } from "./editor-fitting.js";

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

// Return ProseMirror's handlers for pasting and dropping. `addPicture` opens the dialog, if the text takes pictures.
export const pastingProps = (tiptap, box, editor, addPicture) => {
  // Whether the text on its way in must not join the paragraph at the cursor. The first item of a list would pass its
  // number on to the second, and a table's row would gain that paragraph's words.
  let needsOwnLines = false;

  const fitted = (html) => {
    const losses = new Set();
    const body = readHtml(html, Boolean(addPicture), losses);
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
    const areLeftOut = !addPicture || transfer.files.length > 1;
    showNotices(box, new Set(areLeftOut ? ["pictures"] : []));
    addPicture?.(transfer.files[0]);
    return true;
  };

  return {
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
    handlePaste: (view, { clipboardData }, slice) => takeFiles(clipboardData) || slice.size === 0,
    handleDrop: (view, event) => {
      if (view.dragging || !event.dataTransfer.files.length) return false;
      const place = view.posAtCoords({ left: event.clientX, top: event.clientY });
      if (place) editor.commands.setTextSelection(place.pos);
      return takeFiles(event.dataTransfer);
    },
  };
};
