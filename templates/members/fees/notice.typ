// The layout of payment notices, one on each page.
// All text comes as data from members/fees/notice_pdf.py and is never parsed as markup.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let muted = rgb("#5b5b5b")
#let hairline = 0.5pt + rgb("#b5b5b5")
#let label(words) = text(size: 9.5pt, fill: muted, words)

#set document(title: data.pages.map(notice => notice.title).join(", "), author: data.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), size: 11.5pt, lang: data.language, fill: rgb("#202020"), number-type: "lining")
#set page(paper: "a4", margin: (x: 24mm, y: 22mm))
// Each page asks only for its own amount, so the accountant must see that another follows.
#set page(numbering: "1 / 1") if data.pages.len() > 1
#show heading.where(level: 1): it => block(above: 18mm, below: 11pt, text(size: 22pt, weight: 600, it.body))
#show heading.where(level: 2): it => block(below: 14pt, text(size: 13pt, weight: 600, fill: primary, it.body))

#for notice in data.pages {
  pagebreak(weak: true)
  grid(
    columns: (auto, 1fr), column-gutter: 12pt, align: left + horizon,
    pdf.artifact(image(bytes(data.mark), format: "svg", height: 32pt, width: 32pt * data.mark_ratio, fit: "contain")),
    {
      text(size: 13pt, weight: 600, fill: primary, notice.cluster)
      if notice.particulars != "" { block(above: 7pt, label(notice.particulars)) }
    },
  )
  heading(level: 1, notice.title)
  par(text(fill: muted, notice.issued))
  if notice.replaces != "" { par(strong(notice.replaces)) }

  block(above: 11mm, {
    label(notice.member_label)
    linebreak()
    text(size: 13pt, weight: 600, notice.member.first())
    for line in notice.member.slice(1) { linebreak(); line }
  })

  block(above: 10mm, table(
    columns: (1fr, auto), align: (left + horizon, right + horizon), inset: (x: 0pt, y: 9pt),
    stroke: (_, y) => if y > 0 { (top: hairline) },
    table.header(..notice.columns.map(label)),
    ..notice.sums.flatten(),
    table.hline(stroke: 1pt + primary),
    ..notice.total.map(words => text(size: 15pt, weight: 600, words)),
  ))

  block(above: 10mm, width: 100%, inset: 16pt, radius: 4pt, fill: rgb("#f2f2f2"), {
    heading(level: 2, notice.how)
    grid(
      columns: (auto, 1fr), column-gutter: 20pt, row-gutter: 11pt,
      ..notice.transfer.map(((name, value)) => (text(fill: muted, name), text(weight: 600, value))).flatten(),
    )
    block(above: 16pt, text(size: 10.5pt, notice.hint))
  })

  block(above: 8mm, label(notice.no_invoice))
}
