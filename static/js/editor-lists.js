// Pasted lists. A stored list can only count 1, 2, 3 from some number, so a marker such as "b." or "2.1" becomes text.

import { HEADINGS, create, hasWords, inPoints, innermostFirst, nodesIn, rename, unwrap } from "./editor-dom.js";
import { UNREADABLE } from "./editor-symbols.js";

// Crosses, boxes and the plus sign say something about their item, so they are not mere bullets.
const BULLET = /^(?:[^\p{L}\p{N}✗☐☑☒+]|[oØ])?$/u;
const ROMAN = { m: 1000, cm: 900, d: 500, cd: 400, c: 100, xc: 90, l: 50, xl: 40, x: 10, ix: 9, v: 5, iv: 4, i: 1 };
const STYLE_OF_TYPE = { a: "lower-alpha", A: "upper-alpha", i: "lower-roman", I: "upper-roman" };

const inLetters = (number) => {
  if (!number) return "";
  return inLetters(Math.floor((number - 1) / 26)) + String.fromCharCode(97 + ((number - 1) % 26));
};

const inRoman = (number) => {
  if (!number) return "";
  const [numeral, value] = Object.entries(ROMAN).find(([, value]) => value <= number);
  return numeral + inRoman(number - value);
};

// Return a number as the CSS `list-style-type` writes it.
const inStyle = (number, style = "") => {
  const [, letterCase, system] = /^(lower|upper)-(alpha|latin|roman)$/.exec(style) ?? [];
  if (!system || number < 1 || number > 3999) return number;
  const numeral = system === "roman" ? inRoman(number) : inLetters(number);
  return letterCase === "upper" ? numeral.toUpperCase() : numeral;
};

// Return each item of an <ol> with the marker that a browser shows for it.
const markedItems = (list) => {
  const items = [...list.querySelectorAll(":scope > li")];
  let next = list.reversed && !list.hasAttribute("start") ? items.length : list.start;
  return items.map((item) => {
    const number = item.hasAttribute("value") ? item.value : next;
    next = number + (list.reversed ? -1 : 1);
    const style = item.style.listStyleType || list.style.listStyleType || STYLE_OF_TYPE[item.type || list.type];
    return { item, marker: `${inStyle(number, style)}.` };
  });
};

// Replace an <ol> by paragraphs that begin with the markers of its items.
export const writeOutMarkers = (list) => {
  for (const { item, marker } of markedItems(list)) {
    const firstLine = nodesIn(item).find(hasWords)?.parentElement.closest(`li, p, div, ${HEADINGS}`) ?? item;
    (firstLine.closest("li, td, th") === item ? firstLine : item).prepend(`${marker} `);
    rename(item, "div");
  }
  unwrap(list);
};

// Make each list of HTML one that the editor would number in the same way, or else write out its markers.
export const repairLists = (body) => {
  for (const list of innermostFirst(body, "ol, ul")) {
    // Google Docs and LibreOffice put an inner list between the items of the outer one.
    for (const stray of [...list.childNodes].filter((node) => node.nodeName !== "LI")) {
      if (stray.previousSibling) stray.previousSibling.append(" ", stray);
      else list.before(stray);
    }
    const isUsual = ({ marker }, place) => list.start >= 0 && marker === `${list.start + place}.`;
    if (!list.children.length) unwrap(list);
    else if (list.matches("ol") && !markedItems(list).every(isUsual)) writeOutMarkers(list);
  }
};

// Return the marker's element and the depth of a paragraph that Word shows as a list item, or nothing for another one.
const asWordItem = (paragraph) => {
  const level = /mso-list:l\d+\s+level(\d)/.exec(paragraph.dataset.style)?.[1];
  const marked = paragraph.querySelector("[data-style*='mso-list:ignore']");
  if (level && marked) return { marker: marked, depth: Number(level) };
  // WebKit drops Word's own styles. There the marker is a first word with padding, and the margin tells the depth.
  const { marginLeft, textIndent } = paragraph.style;
  const marker = [...paragraph.childNodes].find(hasWords);
  const isIndented = paragraph.matches("[class^=MsoList]") || parseFloat(textIndent) < 0;
  if (!isIndented || !marker?.firstElementChild || !/^\s*\S{1,12}\s+$/.test(marker.textContent)) return;
  return { marker, depth: Math.round(inPoints(marginLeft)) };
};

// Return the explanations that stand between a list and a later paragraph, or nothing if a new section lies between.
const explanationsBetween = (list, paragraph) => {
  const between = [];
  for (let next = list.nextElementSibling; next !== paragraph; next = next.nextElementSibling) {
    if (!next?.matches("p")) return;
    between.push(next);
  }
  return between;
};

// Make a paragraph an item of the list before it if `number` continues that list, or else of a new one.
const addItem = (paragraph, number) => {
  let list = paragraph.previousElementSibling;
  const tag = number ? "ol" : "ul";
  if (!list?.matches(tag) || (number && Number(number) !== list.start + list.children.length)) {
    list = create(tag);
    if (number) list.start = number;
    paragraph.before(list);
  }
  return list.appendChild(create("li", [paragraph]));
};

// Turn paragraphs that are marked as list items into lists, which is how Word copies them.
export const buildWordLists = (body) => {
  let parents = []; // These are the items that can still take inner ones, from the outermost to the innermost.
  for (const paragraph of body.querySelectorAll("p")) {
    const { marker, depth } = asWordItem(paragraph) ?? {};
    if (!marker) continue;
    parents = parents.filter((parent) => parent.depth < depth);
    const explanations = parents.length && explanationsBetween(parents[0].item.parentElement, paragraph);
    if (explanations) parents.at(-1).item.append(...explanations, paragraph);
    else parents = [];

    const label = marker.textContent.trim();
    const number = /^(\d{1,6})[.)]$/.exec(label)?.[1];
    if (number || BULLET.test(label) || label === UNREADABLE) {
      marker.remove();
      parents.push({ depth, item: addItem(paragraph, number) });
    } else {
      marker.replaceWith(`${label} `);
    }
  }
};
