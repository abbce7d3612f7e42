// The sign-in sheet of an event. All text comes as data from news/events/desk/downloads.py and is never read as markup.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let muted = rgb("#5b5b5b")
#let hairline = 0.5pt + rgb("#848484")

#set document(title: data.title + ": " + data.event, author: data.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), size: 11pt, lang: data.language, fill: rgb("#202020"), number-type: "lining")
#set page(
  paper: "a4",
  margin: (x: 20mm, y: 22mm),
  // Each page is signed separately, so each names the event.
  footer: context {
    set text(size: 9pt, fill: muted)
    grid(columns: (1fr, auto), column-gutter: 12pt, data.event + " · " + data.facts.first(), counter(page).display("1 / 1", both: true))
  },
)

#grid(
  columns: (auto, 1fr), column-gutter: 12pt, align: left + horizon,
  image(bytes(data.mark), format: "svg", height: 30pt, width: 30pt * data.mark_ratio, fit: "contain", alt: data.cluster), text(size: 12pt, weight: 600, fill: primary, data.cluster),
)
#v(6pt)
#{ show heading: it => text(size: 19pt, weight: 600, it.body); heading(level: 1, data.title) }
#block(above: 12pt, text(size: 13pt, weight: 600, data.event))
#block(above: 8pt, below: 14pt, data.facts.join(linebreak()))

#set table.cell(breakable: false)
#table(
  columns: (auto, 1fr, 1fr, 45mm), align: (x, _) => horizon + if x == 0 { right } else { left }, stroke: hairline,
  inset: (_, y) => (x: 6pt, y: if y == 0 { 6pt } else { 10pt }),
  table.header(..data.columns.map(column => text(size: 9pt, weight: 600, column))),
  ..data.rows.enumerate(start: 1).map(((number, row)) => (str(number), ..row, "")).flatten(),
)
#block(above: 16mm, width: 90mm, stroke: (top: hairline), inset: (top: 5pt), text(size: 9pt, fill: muted, data.signed))
