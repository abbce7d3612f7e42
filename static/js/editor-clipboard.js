// Reads what other programs put on the clipboard. The result is HTML whose tags and characters alone say what it means.

import { BLOCKS, HEADINGS, create, hasWords, inPoints, nodesIn, parse, rename, unwrap } from "./editor-dom.js";
import { buildWordLists, repairLists } from "./editor-lists.js";
import { UNREADABLE, withRealSymbols } from "./editor-symbols.js";
import { unwrapLayoutTables } from "./editor-tables.js";

// The marker of a list item in text without formatting. Before a number, "Ø" is a diameter and "§" a section.
const MARKER = /^\s*(?:[•·▪●○◦‣■\uf0b7]|(?![§Ø\uf0c6]\s*\d)(?:[-–—o§Ø\uf000-\uf0ff]|\d{1,3}[.)])(?=\t|[ \xa0]{2}))\s*/;
const STYLE_SHEET = /<style\b[^>]*>([^]*?)<\/style>/gi;
// Comments, tracked deletions and hidden text. WebKit drops Word's own styles, and leaves only its classes.
const NOT_FOR_READERS = `[class^=MsoCom i], [data-style*='mso-element:comment'], comment,
  .msoDel, del[cite^=mailto], [hidden], [data-style*='mso-hide:all']`;
const FORMULAS = "math, m\\:omath, .katex, mjx-container";
const NOTE_NUMBERS = ".MsoFootnoteReference, .MsoEndnoteReference, a[class^=sdfootnote], a[class^=sdendnote]";
const DEFAULT_COLOUR = /^(black|white|window(text)?|transparent|initial|inherit|rgba?\((0, 0, 0|255, 255, 255)\b.*)$/;
const KEPT_ATTRIBUTES = /^(href|src|alt|start|colspan|rowspan|align|data-pm-slice)$/;

// Return the rules of the HTML's style sheets, those that name a class or an id after those that they overrule.
const rulesIn = (html) => {
  const sheet = new CSSStyleSheet();
  const css = [...html.matchAll(STYLE_SHEET)].map((found) => found[1]).join("\n");
  sheet.replaceSync(css);
  const weight = (rule) => rule.selectorText.split(",")[0].split(/[.#]/).length;
  const rules = [...sheet.cssRules].filter((rule) => rule instanceof CSSStyleRule && !rule.selectorText.includes("|"));
  return rules.sort((one, other) => weight(one) - weight(other));
};

// Parse HTML, and give each element its `style`. The Content-Security-Policy allows that to a script, but not to the
// parser. The attribute `data-style` also has the properties that only Office knows.
const parseWithStyles = (html) => {
  const unstyled = html
    .replace(STYLE_SHEET, "")
    .replace(/<(link|base)\b[^>]*>/gi, "")
    .replace(/<[a-z](?:"[^"]*"|'[^']*'|[^"'>])*>/gi, (tag) => tag.replace(/\sstyle=/gi, " data-style="));
  // Excel's selection begins within its table, and the parser would run such cells together.
  const isWithinTable = /^<t[rdh]$/i.test(/<(table|tr|td|th)\b/i.exec(unstyled)?.[0]);
  const body = parse(isWithinTable ? `<table>${unstyled}` : unstyled);
  for (const element of body.querySelectorAll("meta, title, script, xml, colgroup")) element.remove();
  for (const { style, face, color = "" } of body.querySelectorAll("font")) {
    if (face) style.fontFamily = JSON.stringify(face.split(",")[0]);
    style.color = color;
  }
  for (const rule of rulesIn(html)) {
    for (const { style } of body.querySelectorAll(rule.selectorText)) style.cssText += rule.style.cssText;
  }
  for (const { style, dataset } of body.querySelectorAll("[data-style]")) {
    style.cssText += dataset.style;
    // Word wraps its long lines also after the colon of a style.
    dataset.style = dataset.style.replace(/:\s+/g, ":").toLowerCase();
  }
  return body;
};

const removeHidden = (body, losses) => {
  for (const element of body.querySelectorAll("*")) {
    const { display, visibility, fontSize } = element.style;
    const hasNoSize = parseFloat(fontSize) === 0 && !element.firstElementChild;
    const isHidden = display === "none" || visibility === "hidden" || hasNoSize;
    if (!isHidden && !element.matches(NOT_FOR_READERS)) continue;
    if (hasWords(element)) losses.add("private");
    // A table keeps its shape, because merged cells count the hidden rows and columns too.
    const cells = element.matches("td, th") ? [element] : element.cells;
    if (cells) for (const cell of cells) cell.replaceChildren();
    else element.remove();
  }
};

// Mark the place of each formula, whose bare characters would turn a half into 12, and make each drawing an <img>.
const replaceObjects = (body) => {
  for (const formula of body.querySelectorAll(FORMULAS)) formula.replaceWith(UNREADABLE);
  for (const drawing of body.querySelectorAll("svg, v\\:shape, object, embed, video, canvas, iframe")) {
    drawing.replaceWith(create("img"));
  }
  // Word writes both within comments of HTML.
  for (const comment of nodesIn(body, NodeFilter.SHOW_COMMENT)) {
    if (/<m:oMath|ProgID="Equation/.test(comment.data)) comment.before(UNREADABLE);
    else if (comment.data.includes("<v:")) comment.before(create("img"));
    comment.remove();
  }
};

// Return the values that the elements around a node have for a CSS property, from the innermost to the outermost.
const stylesAround = (node, property) => {
  const values = [];
  for (let parent = node.parentElement; parent; parent = parent.parentElement) values.push(parent.style[property]);
  return values.filter((value) => value && value !== "inherit");
};

// Return whether colours or tab stops set words apart. No editor keeps them, and no tag stands for them.
const hasColoursOrTabStops = (body) => {
  const colourOf = (text, property) => stylesAround(text, property)[0]?.replace(DEFAULT_COLOUR, "") ?? "";
  const texts = nodesIn(body).filter((text) => hasWords(text) && !text.parentElement.closest(`a, ${HEADINGS}`));
  const colours = new Set(texts.map((text) => `${colourOf(text, "color")}/${colourOf(text, "backgroundColor")}`));
  return colours.size > 1 || body.querySelectorAll("[data-style*='mso-tab-count'], .Apple-tab-span").length > 1;
};

// Express as characters and tags what the styles around a piece of text do to it.
const applyStyles = (text) => {
  const [fontFamily = ""] = stylesAround(text, "fontFamily");
  text.data = withRealSymbols(text.data, fontFamily);
  const lines = stylesAround(text, "textDecorationLine").join();
  const isInHeading = text.parentElement.closest(`th, ${HEADINGS}`);
  const tags = {
    b: /bold|[6-9]00/.test(stylesAround(text, "fontWeight")[0]) && !isInHeading,
    i: stylesAround(text, "fontStyle")[0] === "italic",
    s: lines.includes("line-through"),
    u: lines.includes("underline"),
  };
  for (const tag of Object.keys(tags).filter((one) => tags[one])) {
    const wrapper = create(tag);
    text.replaceWith(wrapper);
    wrapper.append(text);
  }
};

// Return "sup" or "sub" if a style raises or lowers text. A shift by less than two points hardly shows.
const shiftOf = ({ verticalAlign, fontVariantPosition, position, top, bottom }) => {
  const offset = position === "relative" ? inPoints(bottom) || -inPoints(top) : 0;
  const height = inPoints(verticalAlign) + offset;
  if ([verticalAlign, fontVariantPosition].includes("super") || height >= 2) return "sup";
  if ([verticalAlign, fontVariantPosition].includes("sub") || height <= -2) return "sub";
};

// Put a bar between the items of a row that a style lays out. With a space, "2" and "150 Eur" would read as one sum.
const separateRowItems = (body, bareText) => {
  body.normalize();
  const itemsOf = (row) => [...row.childNodes].filter(hasWords);
  const isInline = (item) => item.nodeType === Node.TEXT_NODE || !item.matches(BLOCKS);
  const rows = [...body.querySelectorAll("[style]")].filter((one) => /flex|grid|table-row/.test(one.style.display));
  // Chromium copies a single row without its element. Only the clipboard's bare text then has a line for each item.
  const lines = itemsOf(body).map((item) => item.textContent.trim());
  if (lines.join("\n") === bareText.trim().replaceAll("\r", "") && !body.querySelector("br")) rows.push(body);
  for (const items of rows.map(itemsOf)) {
    items.slice(1).forEach((item, index) => {
      // Shops set the cents of a price as an item of their own.
      const isCents = /^[,.]\d/.test(item.textContent);
      if (isInline(items[index]) && isInline(item) && !isCents) item.before(" | ");
    });
  }
};

const stylesToTags = (body) => {
  nodesIn(body).filter(hasWords).forEach(applyStyles);
  for (const element of body.querySelectorAll("span, font, a, b, strong, i, em, small")) {
    const shift = shiftOf(element.style);
    if (shift && hasWords(element) && !element.closest(shift) && !element.querySelector(shift)) {
      element.append(create(shift, element.childNodes));
    }
    if (/^(block|flex|table-cell)$/.test(element.style.display)) element.after(" ");
    // Google Docs wraps everything in a <b> that is not bold.
    if (element.matches("b") && /normal|400/.test(element.style.fontWeight)) unwrap(element);
  }
};

const repairTables = (body) => {
  // Word aligns a cell's paragraph instead of the cell.
  for (const paragraph of body.querySelectorAll("td > p[align]")) paragraph.parentElement.align = paragraph.align;
  // Excel merges a cell with the empty ones into which its words overflow.
  for (const cell of body.querySelectorAll("td[data-style*='mso-ignore:colspan']")) {
    for (; cell.colSpan > 1; cell.colSpan--) cell.after(create("td"));
  }
};

// Remove the markup of other programs that says nothing to the reader.
const tidy = (body) => {
  // The page has its own main heading.
  for (const heading of body.querySelectorAll("h1, p.MsoTitle")) rename(heading, "h2");
  // This drops the language of Word's spelling checker, the mark of a tracked insertion and the line under a link.
  body.querySelectorAll("span, font, ins, a u, u:has(a)").forEach(unwrap);
  // Links to footnotes, bookmarks and files on the writer's computer would lead nowhere.
  for (const link of body.querySelectorAll("a")) {
    if (!/^(https?|mailto|tel):/.test(link.getAttribute("href"))) unwrap(link);
  }
  for (const element of body.querySelectorAll("*")) {
    // Office has tags of its own, such as <o:p>.
    if (/[:-]/.test(element.localName)) unwrap(element);
    for (const name of element.getAttributeNames()) if (!KEPT_ATTRIBUTES.test(name)) element.removeAttribute(name);
  }
};

// Remove the pictures that the text cannot show. The portal's own can stay. Word leaves the others on the
// writer's disk, the portal fetches no URLs, and each picture needs a description.
const removePictures = (body, takesPictures, losses) => {
  for (const picture of body.querySelectorAll("img")) {
    const path = (picture.getAttribute("src") ?? "").replace(location.origin, "");
    if (takesPictures && path.startsWith("/media/news/")) {
      picture.setAttribute("src", path);
    } else {
      picture.replaceWith(" ");
      losses.add("pictures");
    }
  }
};

// Return pasted HTML as a <body>, and add the names of the notices that it needs to the set `losses`.
export const readHtml = (html, takesPictures, losses, bareText = "") => {
  const body = parseWithStyles(html);
  for (const space of body.querySelectorAll(".Apple-converted-space")) space.replaceWith(" ");
  replaceObjects(body);
  removeHidden(body, losses);
  // In brackets, the number of a footnote can be read neither as a power nor as one more digit.
  for (const note of body.querySelectorAll(NOTE_NUMBERS)) note.replaceWith(note.textContent.replace(/^\w+$/, "[$&]"));
  if (hasColoursOrTabStops(body)) losses.add("formatting");
  separateRowItems(body, bareText);
  stylesToTags(body);
  repairTables(body);
  repairLists(body);
  buildWordLists(body);
  removePictures(body, takesPictures, losses);
  if (body.textContent.includes(UNREADABLE)) losses.add("symbols");
  // What was copied from an editor keeps its languages, and its links to placeholders and to the portal's pages.
  if (!body.querySelector("[data-pm-slice]")) {
    unwrapLayoutTables(body);
    tidy(body);
  }
  for (const element of body.querySelectorAll("[style]")) element.removeAttribute("style");
  return body;
};

// Return a line of text as a paragraph. One with a list marker is marked as Word would mark it.
const asParagraph = (line) => {
  const [marker = ""] = MARKER.exec(line) ?? [];
  const paragraph = create("p", [line.slice(marker.length)]);
  if (marker) {
    paragraph.prepend(create("span", [marker]));
    paragraph.dataset.style = "mso-list:l0 level1";
    paragraph.firstChild.dataset.style = "mso-list:ignore";
  }
  return paragraph;
};

// Return neighbouring lines as a table if they have columns. A tab that only indents or follows a marker makes none.
const asBlocks = (lines) => {
  const hasColumns = (line) => /\S *\t\s*\S/.test(line.replace(MARKER, "").replace(/^\s*[\w.]{1,8}[.)]\t/, ""));
  if (!lines.some(hasColumns)) return lines.map(asParagraph);
  if (lines.length === 1) return create("p", [lines[0].replaceAll("\t", " | ")]);
  const asRow = (line) => create("tr", line.split("\t").map((words) => create("td", [words])));
  return create("table", lines.map(asRow));
};

// Return text without formatting as HTML, or "" if it has no lists, tabs or symbols to read.
export const textAsHtml = (text) => {
  const lines = text.split(/\r\n?|\n/);
  if (!/[\t\ue000-\uf8ff]/.test(text) && !lines.some((line) => MARKER.test(line))) return "";
  // A spreadsheet copies a table as neighbouring lines with tabs between the cells.
  const runs = [];
  for (const line of lines) {
    if (line.includes("\t") && runs.at(-1)?.[0].includes("\t")) runs.at(-1).push(line);
    else runs.push([line]);
  }
  return create("div", runs.flatMap(asBlocks)).innerHTML;
};
