// Tables on their way into the editor. Each value stays in its column, also beside empty and merged cells.

import { BLOCKS, HEADINGS, create, hasWords, innermostFirst, nodesIn } from "./editor-dom.js";
import { writeOutMarkers } from "./editor-lists.js";

// Add empty cells to the end of short rows, where the editor might add them to the start. Return the cells of each row,
// with a merged cell in every place that it covers.
export const completeGrid = (table) => {
  const rows = [...table.rows];
  const grid = rows.map(() => []);
  rows.forEach((row, top) => {
    const rowsLeft = row.parentElement.rows.length - row.sectionRowIndex;
    let column = 0;
    for (const cell of row.cells) {
      // A browser ends a merged cell with the table's head or body. Zero means all the way to that end.
      if (cell.rowSpan === 0 || cell.rowSpan > rowsLeft) cell.rowSpan = rowsLeft;
      while (grid[top][column]) column++;
      for (const end = column + cell.colSpan; column < end; column++) {
        for (const places of grid.slice(top, top + cell.rowSpan)) places[column] = cell;
      }
    }
  });
  const length = Math.max(0, ...grid.map((places) => places.length));
  return rows.map((row, top) => Array.from({ length }, (_, column) => grid[top][column] ?? row.insertCell()));
};

// Return a copy of a cell's content on one line, in which nothing can be taken for the border of a cell.
const onOneLine = (original) => {
  if (!hasWords(original)) return ["–"];
  const cell = original.cloneNode(true);
  innermostFirst(cell, "ol").forEach(writeOutMarkers);
  for (const block of cell.querySelectorAll(BLOCKS)) block.replaceWith(create("br"), ...block.childNodes, create("br"));
  let lastWords;
  let isNewLine = false;
  for (const node of nodesIn(cell, NodeFilter.SHOW_ALL)) {
    if (node.nodeName === "BR") {
      isNewLine = true;
      node.replaceWith(" ");
    } else if (node.nodeType === Node.TEXT_NODE && hasWords(node)) {
      if (isNewLine && lastWords) lastWords.data = lastWords.data.trimEnd().replace(/[^,:;]$/, "$&;");
      node.data = node.data.replaceAll("|", "¦");
      lastWords = node;
      isNewLine = false;
    }
  }
  return [...cell.childNodes];
};

// Replace a table by a line for each row, such as "Frame | – | 60". Return whether it had several columns.
export const flattenTable = (table) => {
  const rows = completeGrid(table).filter((cells) => cells.some(hasWords));
  // A cell that fills its row is a subheading, or only lays out an email.
  const isDivided = (cells) => cells[0] !== cells.at(-1);
  for (const cells of rows) {
    if (isDivided(cells)) table.before(create("p", cells.flatMap((cell) => [" | ", ...onOneLine(cell)]).slice(1)));
    else table.before(create("div", cells[0].childNodes));
  }
  table.remove();
  return rows.some(isDivided);
};

// Return whether a table only lays out a newsletter. A table of values within one has several rows of plain cells.
const isLayout = (table) => {
  const rows = [...table.rows];
  if (rows.every((row) => row.cells.length === 1)) return true;
  if (!table.matches("table table, :has(table), [role=presentation]")) return false;
  const hasValues = (row) => [...row.cells].filter(hasWords).length > 1 && !row.querySelector(`table, ${HEADINGS}`);
  return rows.filter(hasValues).length < 2;
};

// Replace each layout table by the content of its cells, one below the other.
export const unwrapLayoutTables = (body) => {
  for (const table of innermostFirst(body, "table").filter(isLayout)) {
    const parts = [table.caption, ...[...table.rows].flatMap((row) => [...row.cells])];
    const filled = parts.filter((part) => part && (hasWords(part) || part.querySelector("img")));
    table.replaceWith(...filled.map((part) => create("div", part.childNodes)));
  }
};
