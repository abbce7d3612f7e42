// Small operations on the HTML that is on its way into the editor. It stays in a document that runs and loads nothing.

export const HEADINGS = "h1, h2, h3, h4, h5, h6";
export const BLOCKS = `p, div, ul, ol, li, blockquote, pre, hr, table, ${HEADINGS}`;
// The relative units are those of a text of 12 points.
const POINTS_IN = { pt: 1, px: 0.75, mm: 2.835, cm: 28.35, in: 72, em: 12, rem: 12, ex: 6, "%": 0.12 };

const inert = document.implementation.createHTMLDocument();

export const parse = (html) => new DOMParser().parseFromString(`<body>${html}`, "text/html").body;

// Return a new element with the tag `name`, into which the nodes and strings of `content` are moved.
export const create = (name, content = []) => {
  const element = inert.createElement(name);
  element.append(...content);
  return element;
};

export const rename = (element, name) => element.replaceWith(create(name, element.childNodes));

export const unwrap = (element) => element.replaceWith(...element.childNodes);

export const hasWords = (node) => node.textContent.trim() !== "";

// Return a CSS length in points, or 0 for any other value.
export const inPoints = (length) => parseFloat(length) * POINTS_IN[length.replace(/^[-\d.]+/, "")] || 0;

export const innermostFirst = (root, selector) => [...root.querySelectorAll(selector)].reverse();

// Return the nodes within `root` that are of one `NodeFilter` kind, by default the pieces of text.
export const nodesIn = (root, kind = NodeFilter.SHOW_TEXT) => {
  const walker = root.ownerDocument.createTreeWalker(root, kind);
  const nodes = [];
  while (walker.nextNode()) nodes.push(walker.currentNode);
  return nodes;
};
