// The layout of a certificate of membership.
// All text comes as data from members/certificates.py and is never parsed as markup.

#let data = json(bytes(sys.inputs.data))
#let primary = rgb(data.primary)
#let muted = rgb("#5b5b5b")
#let (lt, en) = data.texts

#set document(title: lt.title, author: lt.cluster)
#set text(font: ("Libertinus Serif", "Noto Emoji"), size: 12pt, lang: "lt", fill: rgb("#202020"), number-type: "lining")
#set page(paper: "a4", flipped: true, margin: (x: 32mm, y: 24mm), background: pdf.artifact(
  rect(width: 100% - 20mm, height: 100% - 20mm, stroke: 1.2pt + primary),
))
#set align(center)

#pdf.artifact(image(bytes(data.mark), format: "svg", height: 46pt, width: 46pt * data.mark_ratio, fit: "contain"))
#v(4pt)
#text(size: 15pt, weight: 600, fill: primary, lt.cluster)
#v(10pt)
#{ show heading: it => text(size: 25pt, weight: 600, it.body); heading(level: 1, lt.title) }
#block(above: 10pt, text(size: 13pt, fill: muted, lang: "en", en.title))
#v(14pt)
#lt.sentence
#v(2pt)
#text(size: 22pt, weight: 600, data.name)
#v(2pt)
#(lt.code, lt.since).filter(part => part != "").join(" · ")
#v(8pt)
#text(size: 10.5pt, fill: muted, lang: "en")[#en.sentence #data.name \ #(en.code, en.since).filter(part => part != "").join(" · ")]
#v(1fr)
#set align(left + horizon)
#grid(
  columns: (64pt, 1fr), column-gutter: 14pt,
  image(bytes(data.qr), format: "svg", width: 64pt, alt: data.url),
  text(size: 9.5pt, fill: muted)[
    #lt.issued / #text(lang: "en", en.issued) \
    #lt.check \ #text(lang: "en", en.check) \
    #link(data.url, data.url)
  ],
)
