// The layout of the minutes, with the cluster's logo and primary colour.
// All text comes as data from applications/minutes_text.py and is never parsed as markup.
//
// A section has a heading and any of: `facts` (pairs of label and text), `labels` with `figures` (one row of numbers),
// `columns` with `votes` (for each member: names, vote, lines), `text` (with its line breaks), `files` (each with
// `name` and `sha256`), `sentences`. With `is_unbroken`, it stays on one page.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let soft = rgb("#f2f2f2")
#let muted = rgb("#5b5b5b")
#let hairline = 0.5pt + rgb("#b5b5b5")

#let emblem(size) = image(bytes(data.mark), format: "svg", height: size, width: size * data.mark_ratio, fit: "contain")
// The portal's ornament is a hairline with one notch, under the middle of the logo.
#let notched(middle) = layout(size => box(width: size.width, height: 11pt, place(curve(
  stroke: 0.9pt + primary,
  curve.move((0pt, 0pt)),
  curve.line((middle - 10pt, 0pt)),
  curve.line((middle, 10pt)),
  curve.line((middle + 10pt, 0pt)),
  curve.line((size.width, 0pt)),
))))

#let lines(text) = text.split("\n").join(linebreak())

#set document(title: data.title, author: data.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), size: 10.5pt, lang: data.language, fill: rgb("#202020"), number-type: "lining")
#set par(leading: 0.62em, spacing: 0.8em, justify: false)
#set page(
  paper: "a4",
  margin: (left: 28mm, right: 20mm, top: 24mm, bottom: 24mm),
  header: context if counter(page).get().first() > 1 {
    set text(size: 9pt, fill: muted)
    data.title
    v(-0.5em)
    line(length: 100%, stroke: hairline)
  },
  footer: context {
    set text(size: 9pt, fill: muted)
    grid(columns: (1fr, auto), column-gutter: 12pt, data.cluster, counter(page).display("1 / 1", both: true))
  },
)
#show heading.where(level: 2): it => block(above: 1.7em, below: 0.8em, sticky: true, text(
  size: 11.5pt, weight: 600, fill: primary, it.body,
))

#grid(
  columns: (auto, 1fr),
  column-gutter: 12pt,
  align: left + horizon,
  pdf.artifact(emblem(34pt)),
  {
    text(size: 13pt, weight: 600, fill: primary, data.cluster)
    if data.particulars != "" { block(above: 7pt, text(size: 9pt, fill: muted, data.particulars)) }
  },
)
#v(-4pt)
#pdf.artifact(notched(17pt * data.mark_ratio))
#v(10pt)

#if data.example != "" {
  block(stroke: 1pt + rgb("#8a5a00"), inset: (x: 8pt, y: 5pt), radius: 3pt, text(weight: 600, fill: rgb("#6b4500"), data.example))
}
#block(below: 12pt, { show heading: it => text(size: 18pt, weight: 600, it.body); heading(level: 1, data.title) })
#block(above: 12pt, below: 9pt, text(size: 12pt, data.subject))
#block(above: 9pt, below: 9pt, data.date)
#if data.edition != "" { block(above: 9pt, text(style: "italic", data.edition)) }

#block(width: 100%, above: 1.4em, fill: soft, stroke: (left: 3pt + muted), inset: (x: 12pt, y: 10pt), {
  block(below: 9pt, text(size: 9pt, fill: muted, data.decision.heading))
  block(above: 9pt, below: 9pt, text(size: 12.5pt, weight: 600, data.decision.sentence))
  block(above: 9pt, data.decision.grounds)
})

// In a narrow column, a word that is wider than the column may break anywhere.
#let fitted(name) = layout(column => name.split(" ").map(word => {
  if measure(word).width > column.width { word.replace(sym.zws, "").clusters().join(sym.zws) } else { word }
}).join(" "))

#let facts(pairs) = table(
  columns: (50mm, 1fr),
  stroke: (_, y) => (bottom: hairline),
  inset: (x: 0pt, y: 4.5pt),
  ..pairs.map(((label, value)) => (text(fill: muted, label), lines(value))).flatten(),
)
#let figures(labels, numbers) = table(
  columns: (1fr,) * labels.len(),
  align: center + horizon,
  stroke: (_, y) => if y == 0 { (top: hairline, bottom: hairline) } else { (bottom: hairline) },
  inset: (x: 3pt, y: 5pt),
  table.header(..labels.map(label => text(size: 9pt, fill: muted, label))),
  ..numbers.map(number => text(size: 12pt, number)),
)
// A row stays on one page, unless it is so long that this would leave much of a page empty.
#let is-long(text) = text.len() > 900 or text.matches("\n").len() > 15
#let votes(columns, rows) = table(
  // The answers to several decisions, which cite their numbers, need more room.
  columns: (1fr, if rows.any(row => row.at(1).contains(regex("\\d"))) { 46mm } else { 33mm }, 1.6fr),
  stroke: (_, y) => (bottom: hairline),
  inset: (x, y) => (left: if x == 0 { 0pt } else { 6pt }, right: 6pt, y: 5pt),
  table.header(..columns.map(column => text(size: 9pt, fill: muted, column))),
  ..rows.map(((names, vote, details)) => (
    {
      block(below: 0.62em, text(weight: 600, fitted(names.first())))
      for name in names.slice(1).filter(name => name != "") {
        block(spacing: 0.62em, text(size: 9pt, fill: muted, fitted(name)))
      }
    },
    text(weight: 600, lines(vote)),
    details.map(lines).join(linebreak()),
  ).map(table.cell.with(breakable: is-long(details.sum(default: ""))))).flatten(),
)
// A checksum fits on one line. Without the invisible breaks of a long word, it can be copied and compared.
#let file(name: "", sha256: "") = block(breakable: false, below: 1em, {
  name
  linebreak()
  text(size: 9pt, fill: muted, ligatures: false, "SHA-256: " + sha256.replace(sym.zws, ""))
})
#let signature(role, captions) = block(above: 13mm, grid(
  columns: (40mm, 1fr, 1.5fr, 24mm),
  column-gutter: 5mm,
  row-gutter: 2pt,
  grid.cell(colspan: 4, role),
  [],
  ..captions.map(caption => block(
    width: 100%, stroke: (top: 0.5pt), inset: (top: 4pt), align(center, text(size: 9pt, fill: muted, caption)),
  )),
))

// This is `BAR` of tabbed_rows.py, which separates the cells of rows that were pasted from a spreadsheet.
#let bar = "\u{a0}| "
#let pasted-table(bar-lines) = {
  let rows = bar-lines.map(line => line.split(bar))
  let width = calc.max(..rows.map(row => row.len()))
  // The words of narrower columns would overlap.
  if width > 5 { return par(bar-lines.join(linebreak())) }
  let cells = rows.map(row => row + ("",) * (width - row.len())).flatten()
  set text(size: 9.5pt)
  table(columns: width, stroke: (_, y) => (bottom: hairline), inset: (left: 0pt, right: 9pt, y: 4pt), ..cells)
}
#let typed(text) = {
  let runs = ()
  for line in text.split("\n") {
    if runs == () or (bar in runs.last().last()) != (bar in line) { runs.push(()) }
    runs.at(-1).push(line)
  }
  for run in runs {
    if bar in run.first() { pasted-table(run) } else { par(run.join(linebreak())) }
  }
}

#let show-section(section) = {
  heading(level: 2, section.heading)
  if "text" in section { typed(section.text) }
  if "files" in section { for one in section.files { file(..one) } }
  if "facts" in section { facts(section.facts) }
  if "figures" in section { figures(section.labels, section.figures) }
  if "votes" in section { votes(section.columns, section.votes) }
  if "sentences" in section { par(section.sentences.join(" ")) }
}

#for section in data.sections.slice(0, -1) {
  if "is_unbroken" in section { block(breakable: false, above: 2em, show-section(section)) } else { show-section(section) }
}
// The signatures stay with the closing remarks, so that nobody signs an empty page.
#block(breakable: false, above: 2em, {
  show-section(data.sections.last())
  for role in data.signatures.roles { signature(role, data.signatures.captions) }
})
