// The layout of a report. templates/admin/report.html must show the same in the same order.
// All text comes as data from cluster_portal/reports/documents.py and is never parsed as markup.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let soft = primary.lighten(94%)
#let muted = rgb("#5b5b5b")
#let hairline = 0.5pt + rgb("#d4d4d4")
#let rule = 0.6pt + rgb("#848484")
// A table with more rows than this may continue on the next page.
#let rows-kept-together = 14
#let text-width = 162mm
#let table-gap = 12pt
// A row cannot be broken, so it must stay well below the height of a page.
#let room-below-max = 120mm

#set document(title: data.title, author: data.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), size: 10.5pt, lang: data.language, fill: rgb("#202020"), number-type: "lining")
// The bold italic font lacks some letters, which would be set in another typeface. The semibold one has them all.
#set strong(delta: 200)
#set par(leading: 0.62em, spacing: 1.15em)
#set page(
  paper: "a4",
  margin: (x: (210mm - text-width) / 2, top: 20mm, bottom: 24mm),
  footer: context {
    set text(size: 9pt, fill: muted)
    grid(columns: (1fr, auto), column-gutter: 12pt, data.cluster + " · " + data.title, counter(page).display("1 / 1", both: true))
  },
)
#show heading.where(level: 1): it => block(above: 24pt, text(size: 28pt, weight: 600, it.body))
#show heading.where(level: 2): it => block(
  above: 24pt, below: 11pt, sticky: true, width: 100%, inset: (bottom: 6pt), stroke: (bottom: 0.9pt + primary),
  text(size: 15pt, weight: 600, fill: primary, it.body),
)
#show heading.where(level: 3): it => block(above: 14pt, below: 7pt, sticky: true, text(size: 10.5pt, weight: 600, it.body))
#show link: it => underline(offset: 2pt, text(fill: primary, it))

#let small(words) = text(size: 9pt, fill: muted, words)

#let key-figures(figures) = block(above: 18pt, width: 100%, fill: soft, radius: 4pt, inset: (y: 13pt), grid(
  columns: (1fr,) * figures.len(),
  inset: (left: 11pt, right: 4pt),
  stroke: (x, _) => if x > 0 { (left: hairline) },
  ..figures.map(figure => {
    set par(spacing: 7pt, leading: 0.45em)
    par({
      if figure.at_least != "" { text(size: 11pt, fill: muted, figure.at_least + " ") }
      text(size: 26pt, weight: 600, fill: primary, figure.number)
      text(size: 11pt, fill: muted, " " + box(figure.out_of))
    })
    par(text(size: 9.5pt, figure.label))
    if figure.before != "" { par(small(figure.before)) }
    if figure.caveat != "" { par(small(figure.caveat)) }
  }),
))

#let formatted(run) = {
  if run.text == "\n" { return linebreak() }
  let words = text(run.text)
  if run.is_bold { words = strong(words) }
  if run.is_italic { words = emph(words) }
  if run.url != "" { words = link(run.url, words) }
  words
}

#let written(blocks) = for one in blocks {
  let items = one.items.map(item => [#written(item)])
  if one.tag == "ul" {
    list(tight: false, indent: 6pt, spacing: 0.7em, marker: text(fill: primary, "•"), ..items)
  } else if one.tag == "ol" {
    enum(tight: false, indent: 6pt, spacing: 0.7em, start: one.start, ..items)
  } else {
    par(one.runs.map(formatted).join())
  }
}

#let prose(part, is-sticky) = {
  if part.title != "" { heading(level: 3, part.title) }
  block(sticky: is-sticky or part.line != "", par(part.text.split("\n").join(linebreak())))
  if part.line != "" { block(above: 6pt, small(part.line)) }
}

#let chart(part) = {
  heading(level: 3, part.title)
  if part.caveat != "" { block(above: 6pt, sticky: true, small(part.caveat)) }
  let bar(one) = {
    text(size: 9.5pt, weight: 600, one.number)
    block(above: 4pt, below: 0pt, width: 62%, height: one.height * 0.62pt, radius: (top: 1.5pt), fill: if one.is_pale { primary.lighten(40%) } else { primary })
    block(above: 0pt, width: 100%, stroke: (top: rule), inset: (top: 5pt), small(one.label))
  }
  block(above: 10pt, below: 16pt, breakable: false, width: calc.min(100%, part.bars.len() * 17%), figure(
    alt: part.description, kind: image,
    grid(columns: (1fr,) * part.bars.len(), align: center + bottom, ..part.bars.map(bar)),
  ))
}

// The table's last row is made higher by `room-below`, so that it starts a new page if what follows it would.
// What follows is then pulled up into that room.
#let listing(part, is-sticky: false, room-below: 0pt) = {
  let rows = part.rows
  let is-numbered = part.number_heading != ""
  let is-detail(index) = index >= 0 and index < rows.len() and rows.at(index).is_detail
  // A column of long text would otherwise be squeezed beside the labels.
  let has-sentences = rows.any(row => row.cells.any(cell => cell.text.clusters().len() > 30))
  set text(size: if part.has_words { 9pt } else { 10pt }, number-width: "tabular")
  set table.cell(breakable: false)
  let width = if part.has_words { 27mm } else if has-sentences { 1fr } else { 30mm }
  let is-short = rows.len() <= rows-kept-together and room-below == 0pt
  let room(y) = if y == rows.len() { room-below } else { 0pt }
  let label-column = if is-numbered { 1 } else { 0 }
  let headings = (part.subject, ..part.columns)
  if is-numbered { headings.insert(0, part.number_heading) }
  block(above: 10pt, below: table-gap, breakable: not is-short, sticky: is-short and is-sticky, table(
    columns: (auto,) * label-column + (1fr,) + (width,) * part.columns.len(),
    align: (x, _) => if x <= label-column or part.has_words { left } else { right },
    // The head is row 0, so `y` is the index of the row that follows.
    stroke: (_, y) => (bottom: if y == 0 { rule } else if not is-detail(y) and room(y) == 0pt { hairline }),
    inset: (x, y) => (
      left: if x == 0 { 0pt } else { 6pt }, right: 0pt,
      top: if is-detail(y - 1) { 2pt } else { 5pt }, bottom: room(y) + if is-detail(y) { 2pt } else { 5pt },
    ),
    table.header(..headings.map(column => text(size: 9pt, weight: 600, fill: muted, column))),
    ..rows.enumerate(start: 1).map(((number, row)) => {
      let show-cell(cell) = if row.is_detail or cell.is_unknown { small(cell.text) } else { cell.text }
      let name = if row.is_detail { small(row.label) } else { row.label }
      if row.caveat != "" { name += linebreak() + small(row.caveat) }
      if is-numbered { (str(number) + ".",) }
      (name, ..row.cells.map(show-cell))
    }).flatten(),
  ))
  if room-below > 0pt { v(-room-below) }
}

#let closing(chapter) = {
  for note in chapter.notes { block(sticky: data.signature != "", par(small(note))) }
  if data.signature != "" and chapter == data.chapters.last() {
    block(above: 16mm, width: 90mm, stroke: (top: rule), inset: (top: 5pt), small(data.signature))
  }
}

#grid(
  columns: (auto, 1fr), column-gutter: 12pt, align: left + horizon,
  image(bytes(data.mark), format: "svg", height: 30pt, width: 30pt * data.mark_ratio, fit: "contain", alt: data.cluster),
  {
    text(size: 13pt, weight: 600, fill: primary, data.cluster)
    if data.particulars != "" { block(above: 7pt, small(data.particulars)) }
  },
)
#heading(level: 1, data.title)
#block(above: 12pt, text(fill: muted, data.status))
#if data.key_figures != () { key-figures(data.key_figures) }

#if data.introduction != none {
  heading(level: 2, data.introduction.title)
  set text(lang: data.introduction.language)
  written(data.introduction.blocks)
}

#for chapter in data.chapters {
  heading(level: 2, chapter.title)
  for (index, part) in chapter.parts.enumerate() {
    let following = chapter.parts.slice(index + 1)
    if part.kind == "table" and data.signature != "" and following == () and part.rows != () {
      // A signature shares its page with a row of what it signs, or else with the end of very long notes.
      context {
        let height = table-gap + measure(closing(chapter), width: text-width).height
        listing(part, room-below: calc.min(height, room-below-max))
      }
    } else if part.kind == "table" {
      // The sentences and notes below a table explain it, so they must not start a page without it.
      listing(part, is-sticky: following != () or chapter.notes != ())
    } else if part.kind == "chart" {
      chart(part)
    } else {
      // A sentence that leads to a table stays with it.
      prose(part, following != () and following.first().kind == "table")
    }
  }
  closing(chapter)
}
#if data.nothing != "" { block(above: 24pt, data.nothing) }
