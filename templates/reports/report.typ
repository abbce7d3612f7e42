// The layout of a report.
// All text comes as data from cluster_portal/reports/documents.py and is never parsed as markup.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let muted = rgb("#545e59")
#let hairline = 0.5pt + rgb("#aeb8b2")

#set document(title: data.title, author: data.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), fallback: false, size: 10pt, lang: data.language, fill: rgb("#1c211f"), number-type: "lining")
#set page(
  paper: "a4",
  margin: (x: 22mm, y: 22mm),
  footer: context {
    set text(size: 9pt, fill: muted)
    grid(columns: (1fr, auto), data.cluster, counter(page).display("1 / 1", both: true))
  },
)
#show heading.where(level: 2): it => block(above: 1.8em, below: 0.8em, sticky: true, text(size: 12pt, fill: primary, it.body))

#grid(
  columns: (auto, 1fr), column-gutter: 12pt, align: left + horizon,
  image(bytes(data.mark), format: "svg", height: 30pt, alt: data.cluster), text(size: 12pt, weight: 600, fill: primary, data.cluster),
)
#v(6pt)
#{ show heading: it => text(size: 19pt, weight: 600, it.body); heading(level: 1, data.title) }
#block(above: 8pt, text(fill: muted, data.date))

#for (table-data, links) in data.tables.zip(data.links) {
  heading(level: 2, table-data.title)
  if table-data.hint != "" { text(fill: muted, table-data.hint) }
  // A column of long text would otherwise take the whole width and leave none for the first column.
  let has-sentences = table-data.columns.len() == 1 and table-data.rows.any(row => str(row.last()).clusters().len() > 50)
  table(
    columns: if has-sentences { (1fr, 2fr) } else { (1fr,) + (auto,) * table-data.columns.len() },
    align: (x, _) => if x == 0 or has-sentences { left } else { right },
    stroke: (_, y) => (bottom: hairline),
    inset: (x: 4pt, y: 4.5pt),
    table.header([], ..table-data.columns.map(column => text(size: 9pt, weight: 600, column))),
    ..table-data.rows.zip(links).map(((row, address)) => {
      let (label, ..values) = row
      (if address == "" { label } else { link(address, label) }, ..values)
    }).flatten(),
  )
}
