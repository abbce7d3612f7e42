// The layout of a record in several parts, such as a person's data or a submitted application.
// All text comes as data from cluster_portal/reports/documents.py and is never parsed as markup.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let muted = rgb("#5b5b5b")
#let hairline = 0.5pt + rgb("#b5b5b5")

#set document(title: data.title, author: data.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), size: 10pt, lang: data.language, fill: rgb("#202020"), number-type: "lining")
#set page(
  paper: "a4",
  margin: (x: 22mm, y: 22mm),
  footer: context {
    set text(size: 9pt, fill: muted)
    grid(columns: (1fr, auto), data.cluster, counter(page).display("1 / 1", both: true))
  },
)
#show heading.where(level: 2): it => block(above: 2em, below: 0.4em, sticky: true, text(size: 15pt, weight: 600, it.body))
// In a section without a title, a part's heading moves up to level 2 so that no level is skipped. It looks the same.
#let part-title(level, title) = {
  show heading: it => block(above: 1.8em, below: 0.8em, sticky: true, text(size: 12pt, fill: primary, it.body))
  heading(level: level, title)
}

#if "request" in data {
  align(center, text(size: 13pt, weight: 600, data.request.author))
  block(above: 2.5em, below: 2.5em, text(size: 12pt, data.request.addressee))
  align(center, {
    show heading: it => text(size: 13pt, weight: 600, upper(it.body))
    heading(level: 1, data.title)
    block(above: 10pt, [#data.about \ #data.hint])
  })
  block(above: 2em, text(size: 12pt, data.request.text))
  block(text(size: 12pt, data.request.undertaking))
} else [
  #grid(
    columns: (auto, 1fr), column-gutter: 12pt, align: left + horizon,
    image(bytes(data.mark), format: "svg", height: 30pt, width: 30pt * data.mark_ratio, fit: "contain", alt: data.cluster), text(size: 12pt, weight: 600, fill: primary, data.cluster),
  )
  #v(6pt)
  #{ show heading: it => text(size: 19pt, weight: 600, it.body); heading(level: 1, data.title) }
  #block(above: 8pt, text(fill: muted, data.about))
  #data.hint
]

#let with-colon(label) = if label.ends-with(regex("[?:]")) { label } else { label.trim(".", at: end) + ":" }
#let value(part) = [#text(fill: muted, with-colon(part.label)) #part.text]

#for section in data.sections {
  if section.title != "" { heading(level: 2, section.title) }
  for part in section.parts {
    part-title(if section.title == "" { 2 } else { 3 }, part.title)
    for row in part.rows {
      // A signature must not stand alone on a page.
      let sticky = "request" in data and part == section.parts.last()
      block(width: 100%, stroke: (bottom: hairline), inset: (bottom: 5pt), spacing: 6pt, sticky: sticky, {
        row.filter(part => not part.long).map(value).join(text(fill: muted, "  ·  "))
        for part in row.filter(part => part.long) { block(above: 5pt, below: 0pt, value(part)) }
      })
    }
    if part.left != "" { text(fill: muted, part.left) }
  }
}

#if "request" in data {
  let blank(caption) = block(width: 100%, stroke: (top: 0.5pt), inset: (top: 4pt), align(center, caption))
  block(breakable: false, inset: (top: 4em), grid(columns: (1fr, 1fr, 1fr), column-gutter: 2em, ..data.request.signature.map(blank)))
}
