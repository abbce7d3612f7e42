// Pasting and dropping into the editor: text from Word, Google Docs or a web page, and pictures.

// The marker of a list item in text without formatting. `BULLET` in base/text/rendering.py finds the same ones.
const MARKER = /^\s*(?:[•·▪●○◦‣■□\uf000-\uf0ff]|(?:[-–—o§Ø]|\d{1,3}[.)])(?=\t|[ \xa0]{2}))\s*/;
// The style that stands for each tag.
const STYLES = {
  b: /(^|[;\s])font-weight:(bold|[6-9]00)/,
  i: /(^|[;\s])font-style:italic/,
  s: /text-decoration:[^;]*line-through/,
  sub: /vertical-align:sub/,
  sup: /vertical-align:super/,
};
// Word also copies what is not meant for the reader: comments, tracked deletions and hidden text.
const NOT_FOR_READERS = ".MsoCommentReference, [data-style*='comment-list'], .msoDel, [data-style*='mso-hide:all']";

// Parse pasted HTML. Its styles become `data-style` first, because the Content-Security-Policy refuses them.
const parse = (html) => {
  const unstyled = html
    .replace(/<style[^]*?<\/style>|<(link|base)\b[^>]*>/gi, "")
    .replace(/<[a-z][^>]*>/gi, (tag) => tag.replace(/\sstyle=/gi, " data-style="));
  const { body } = new DOMParser().parseFromString(unstyled, "text/html");
  // Word wraps its long lines also after the colon of a style.
  for (const { dataset } of body.querySelectorAll("[data-style]")) dataset.style = dataset.style.replace(/:\s+/g, ":");
  return body;
};

// Move an element's content into a new element with the tag `name`, and return that.
const withContentOf = (element, name) => {
  const wrapper = element.ownerDocument.createElement(name);
  wrapper.append(...element.childNodes);
  return wrapper;
};

// Return HTML in which the captions of tables and folds are paragraphs. The editor has no other place for them.
export const withPlainCaptions = (html) => {
  const body = parse(html);
  for (const caption of body.querySelectorAll("caption, summary")) {
    caption.parentElement.before(withContentOf(caption, "p"));
    caption.remove();
  }
  return body.innerHTML;
};

// Express as tags and attributes the formatting that other programs express as styles.
const keepFormatting = (body) => {
  for (const element of body.querySelectorAll("[data-style]")) {
    const { style } = element.dataset;
    // Google Docs wraps everything in a <b> that is not bold.
    if (element.matches("b") && /font-weight:normal/.test(style.replace(/mso-[^;]*/g, ""))) {
      element.replaceWith(...element.childNodes);
    } else if (element.matches("span")) {
      for (const [tag, pattern] of Object.entries(STYLES)) {
        if (pattern.test(style)) element.append(withContentOf(element, tag));
      }
    }
  }
  // Word aligns a cell's paragraph instead of the cell.
  for (const paragraph of body.querySelectorAll("td > p[align]")) paragraph.parentElement.align = paragraph.align;
  // Word marks the language of its spelling checker, and the reader's lists are always numbered with digits.
  for (const element of body.querySelectorAll("span[lang]")) element.removeAttribute("lang");
  for (const list of body.querySelectorAll("ol[type]")) list.removeAttribute("type");
  // The page has its own main heading.
  for (const heading of body.querySelectorAll("h1, p.MsoTitle")) heading.replaceWith(withContentOf(heading, "h2"));
  // Links to footnotes, bookmarks and files on the writer's computer would lead nowhere.
  for (const link of body.querySelectorAll("a")) {
    if (!/^(https?|mailto|tel):/.test(link.getAttribute("href"))) link.replaceWith(...link.childNodes);
  }
};

// Turn paragraphs that are marked as list items into lists, which is how Word copies them.
const buildLists = (body) => {
  let lists = []; // These are the open lists, from the outermost to the innermost.
  for (const paragraph of body.querySelectorAll("p[data-style*='mso-list:l']")) {
    const level = Number(/level(\d)/.exec(paragraph.dataset.style)?.[1] ?? 1);
    const marker = paragraph.querySelector("[data-style*='Ignore']");
    const number = /\d+(?=[.)]?\s*$)|\p{L}+(?=[.)]\s*$)/u.exec(marker?.textContent ?? "")?.[0];
    const tag = number ? "OL" : "UL";
    marker?.remove();
    lists = paragraph.previousElementSibling === lists[0] ? lists.slice(0, level) : [];
    // Another kind of marker begins a new list, and so does a numbering that starts again.
    if (lists[level - 1] && (lists[level - 1].tagName !== tag || number === "1")) lists.pop();
    // A list may begin at an inner level, so its items are compared with the level at which it began.
    if (Number(lists.at(-1)?.dataset.level ?? 0) < level) {
      const list = body.ownerDocument.createElement(tag);
      list.dataset.level = level;
      if (number > 1) list.start = number;
      if (lists.length) lists.at(-1).lastChild.append(list);
      else paragraph.before(list);
      lists.push(list);
    }
    lists.at(-1).appendChild(body.ownerDocument.createElement("li")).append(paragraph);
  }
};

// Turn each row of a table into a line, for a text that takes no tables. Otherwise its cells would run together.
const flattenTables = (body) => {
  for (const table of [...body.querySelectorAll("table")].reverse()) {
    for (const row of table.rows) {
      const line = body.ownerDocument.createElement("div");
      for (const cell of [...row.cells].filter((one) => one.textContent.trim())) {
        for (const paragraph of cell.querySelectorAll(":scope > p")) {
          if (paragraph.nextElementSibling) paragraph.append(body.ownerDocument.createElement("br"));
          paragraph.replaceWith(...paragraph.childNodes);
        }
        if (line.hasChildNodes()) line.append(" | ");
        line.append(...cell.childNodes);
      }
      table.before(line);
    }
    table.remove();
  }
};

// Return text without formatting as HTML in which the lines with a list marker are marked as Word marks them.
const markListItems = (text) => {
  const body = parse("");
  for (const line of text.split(/\r?\n/)) {
    const paragraph = body.appendChild(body.ownerDocument.createElement("p"));
    const [marker = ""] = MARKER.exec(line) ?? [];
    if (marker) {
      paragraph.dataset.style = "mso-list:l0 level1";
      const span = paragraph.appendChild(body.ownerDocument.createElement("span"));
      span.dataset.style = "mso-list:Ignore";
      span.textContent = marker;
    }
    paragraph.append(line.slice(marker.length));
  }
  return body.innerHTML;
};

// Remove the pictures that the text cannot show, and return whether there were any. The portal's own can stay.
const removePictures = (body, takesPictures) => {
  let hasRemoved = false;
  for (const picture of body.querySelectorAll("img")) {
    const path = (picture.getAttribute("src") ?? "").replace(location.origin, "");
    if (takesPictures && path.startsWith("/media/news/")) {
      picture.setAttribute("src", path);
    } else {
      picture.remove();
      hasRemoved = true;
    }
  }
  return hasRemoved;
};

// Return ProseMirror's handlers for pasting and dropping. `addPicture` opens the dialog, if the text takes pictures.
export const pastingProps = (box, editor, addPicture) => {
  const notice = box.querySelector(".editor-notice");
  const tellOfPictures = (areLeftOut) => (notice.textContent = areLeftOut ? notice.dataset.leftOut : "");
  tellOfPictures(false);
  // The notice has been seen once the writer types again.
  editor.view.dom.addEventListener("beforeinput", () => tellOfPictures(false));

  // Take the files of a paste or a drop, and return whether there were any. Word adds a picture of any copied text.
  const takeFiles = (transfer) => {
    if (!transfer?.files.length || parse(transfer.getData("text/html")).textContent.trim()) return false;
    tellOfPictures(!addPicture || transfer.files.length > 1);
    addPicture?.(transfer.files[0]);
    return true;
  };

  return {
    transformPastedHTML: (html) => {
      const body = parse(withPlainCaptions(html));
      for (const element of body.querySelectorAll(NOT_FOR_READERS)) element.remove();
      tellOfPictures(removePictures(body, Boolean(addPicture)));
      // What was copied from an editor needs no repair.
      if (body.querySelector("[data-pm-slice]")) return body.innerHTML;
      keepFormatting(body);
      buildLists(body);
      if (!editor.schema.nodes.table) flattenTables(body);
      for (const paragraph of body.querySelectorAll(":scope > p")) {
        if (!paragraph.textContent.trim() && !paragraph.querySelector("img")) paragraph.remove();
      }
      return body.innerHTML;
    },
    handlePaste: (view, { clipboardData }) => {
      if (takeFiles(clipboardData)) return true;
      if (!clipboardData || clipboardData.getData("text/html")) return false;
      const text = clipboardData.getData("text/plain");
      return text.split("\n").some((line) => MARKER.test(line)) && view.pasteHTML(markListItems(text));
    },
    handleDrop: (view, event) => {
      if (view.dragging || !event.dataTransfer.files.length) return false;
      const place = view.posAtCoords({ left: event.clientX, top: event.clientY });
      if (place) editor.commands.setTextSelection(place.pos);
      return takeFiles(event.dataTransfer);
    },
  };
};
