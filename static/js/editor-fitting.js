// Fits a pasted or stored text to the formatting that an editor has. Tiptap itself would drop the rest without a word.

import { BLOCKS, create, hasWords, innermostFirst, nodesIn, rename } from "./editor-dom.js";
import { completeGrid, flattenTable } from "./editor-tables.js";

// The same characters are raised and lowered on the way out, in cluster_portal/base/text/plain.py.
const SHIFTABLE = "0123456789+-−–=()n®™°*";
const SHIFTS = {
  sup: { sign: "^", characters: "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁻⁼⁽⁾ⁿ®™°*" },
  sub: { sign: "_", characters: "₀₁₂₃₄₅₆₇₈₉₊₋₋₋₌₍₎" },
};
const UNDERLINED_SIGNS = new Map(Object.entries({ "+": "±", "<": "≤", ">": "≥" }));
// A text without the white space around it.
const WORDS = /\S(?:[^]*\S)?/;
// These only group their content. Any other tag that the editor does not know counts as lost formatting.
const GROUPING = "div, span, thead, tbody, tfoot, colgroup, col, wbr, time, nobr";
const GROUPING_BLOCKS = "article, aside, center, figcaption, figure, footer, header, main, nav, section, summary";
const LOST_ATTRIBUTES = "[title], img[width], img[height], img[align]";

// Replace a <sup> or <sub> by raised or lowered characters such as "⁶" if all of them exist, or else by "^(+0,1)".
const writeOutShift = (element) => {
  const { sign, characters } = SHIFTS[element.localName];
  const written = element.textContent.replace(WORDS, (words) => {
    const shifted = [...words].map((character) => characters[SHIFTABLE.indexOf(character)]);
    return shifted.every(Boolean) ? shifted.join("") : `${sign}(${words})`;
  });
  element.replaceWith(written);
};

const fitShifts = (body, isKept) => {
  for (const element of innermostFirst(body, "sup, sub")) {
    // Word splits an exponent wherever its writer paused.
    if (element.previousSibling?.nodeName === element.nodeName) {
      element.previousSibling.append(...element.childNodes);
      element.remove();
    } else if (!isKept(element) || element.parentElement.closest("sup, sub")) {
      writeOutShift(element);
    }
  }
};

// Remove the struck-out words that would read as valid. Their cells and list items stay, so that no others move up.
const fitStruck = (body, isKept, losses) => {
  for (const element of body.querySelectorAll("s, del, strike")) {
    if (isKept(element)) continue;
    if (hasWords(element)) losses.add("struck");
    for (const text of nodesIn(element)) text.data = text.data.replace(WORDS, "");
    rename(element, "span");
  }
};

// People underline a sign to make one that their keyboard lacks.
const fitUnderlinedSigns = (body) => {
  for (const element of body.querySelectorAll("u")) {
    const sign = UNDERLINED_SIGNS.get(element.textContent.trim());
    if (sign && !element.querySelector("s, del, strike, sup, sub")) {
      element.replaceWith(element.textContent.replace(WORDS, sign));
    }
  }
};

const fitTables = (body, isKept, losses) => {
  for (const table of innermostFirst(body, "table")) {
    if (table.caption) table.before(create("div", table.caption.childNodes));
    table.deleteCaption();
    if (table.tFoot) table.append(table.tFoot);
    if (isKept(table)) completeGrid(table);
    else if (flattenTable(table)) losses.add("table");
  }
};

// Keep apart the lines that the editor would run together, and keep each item in its list.
const fitBlocks = (body, isKept) => {
  for (const block of body.querySelectorAll(GROUPING_BLOCKS)) rename(block, "div");
  for (const block of body.querySelectorAll("details, option, legend")) {
    block.append(create("div", block.childNodes));
  }
  for (const code of body.querySelectorAll("pre")) {
    if (isKept(code)) continue;
    for (const text of nodesIn(code)) {
      text.replaceWith(...text.data.split("\n").flatMap((line) => [create("br"), line]).slice(1));
    }
  }
  // The editor ends a list at an item that does not begin with a paragraph.
  for (const item of body.querySelectorAll("li")) {
    const first = nodesIn(item, NodeFilter.SHOW_ALL).find((node) =>
      node.nodeType === Node.TEXT_NODE ? hasWords(node) : node.matches(BLOCKS) && isKept(node),
    );
    if (first?.matches?.(":not(p)")) item.prepend(create("p"));
  }
};

// Rewrite `body` so that it means the same in an editor with this `schema`. Add the names of the notices that it needs
// to the set `losses`.
export const fitToSchema = (body, schema, losses) => {
  const types = [...Object.values(schema.nodes), ...Object.values(schema.marks)];
  const knownTags = types.flatMap((type) => type.spec.parseDOM ?? []).flatMap((rule) => rule.tag ?? []).join();
  // A block of code holds bare text.
  const isKept = (element) => element.matches(knownTags) && !element.matches("pre :not(code, br)");
  fitStruck(body, isKept, losses);
  fitUnderlinedSigns(body);
  fitShifts(body, isKept);
  fitBlocks(body, isKept);
  fitTables(body, isKept, losses);
  const isLost = (element) => element.matches(LOST_ATTRIBUTES) || !(isKept(element) || element.matches(GROUPING));
  if ([...body.querySelectorAll("*")].some(isLost)) losses.add("formatting");
};
