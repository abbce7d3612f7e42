// Fonts that draw symbols in the place of letters. Without its font, Word's "80 µm" would read "80 mm".

// This stands in the text for a symbol or a formula that could not be read.
export const UNREADABLE = "[?]";

// Return pairs of a character and the symbol that is drawn for it, for consecutive codes from `firstCode`.
const fromCode = (firstCode, symbols) =>
  [...symbols].map((symbol, offset) => [String.fromCharCode(firstCode + offset), symbol]);

const SYMBOL = new Map([
  ...fromCode(0x20, " !∀#∃%&∋()*+,-./0123456789:;<=>?"),
  ...fromCode(0x40, "≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_"),
  ...fromCode(0x60, "‾αβχδεφγηιϕκλµνοπθρστυϖωξψζ{|}∼"),
  ...fromCode(0xa0, "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…⏐⎯↵"),
  ...fromCode(0xc0, "ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓"),
  ...fromCode(0xe0, "◊⟨®©™∑⎛⎜⎝⎡⎢⎣⎧⎨⎩⎪"),
  ...fromCode(0xf1, "⟩∫⌠⎮⌡⎞⎟⎠⎤⎥⎦⎫⎬⎭"),
]);
// Of the fonts with pictures, these are the ones that Word inserts by itself or that people use in running text.
const WINGDINGS = new Map([
  ...Object.entries({ "(": "☎", "*": "✉", J: "☺", K: "😐", L: "☹", l: "●", n: "■", o: "☐", q: "❑", v: "❖", x: "☒" }),
  ...Object.entries({ "§": "▪", "¨": "☐", Ø: "➢", ç: "←", è: "→", ï: "⇦", ð: "⇨", ó: "⇔" }),
  ...fromCode(0xdf, "←→↑↓"),
  ...fromCode(0xfb, "✗✓☒☑"),
]);
const FONTS = new Map([
  ["symbol", SYMBOL],
  ["symbolmt", SYMBOL],
  ["wingdings", WINGDINGS],
  ["wingdings2", new Map(Object.entries({ O: "✗", P: "✓", R: "☑", T: "☒", "£": "☐" }))],
]);
const OTHER_SYMBOL_FONTS = /(wing|web)dings|dingbats|^mtextra|^marlett|^monotypesorts|^(aig|am)?gdt$/;
// Text without formatting names no font. These symbols are far more usual than the pictures that have their codes.
const LIKELY_SYMBOLS = new Map([...SYMBOL].filter(([, symbol]) => " µ∅°±×≤≥≈≠Ω•".includes(symbol)));

// Return the text as it looks in the first font of a CSS `font-family`, in characters that need no particular font.
export const withRealSymbols = (text, fontFamily) => {
  const [font] = fontFamily.toLowerCase().replace(/["'\s]/g, "").split(",");
  const symbols = FONTS.get(font) ?? (OTHER_SYMBOL_FONTS.test(font) ? new Map() : undefined);
  const drawn = symbols ? text.replace(/[!-~¡-ÿ]/g, (character) => symbols.get(character) ?? UNREADABLE) : text;
  // Office also writes a symbol as the private-use character whose code is 0xF000 higher.
  return drawn.replace(/[\ue000-\uf8ff]/g, (character) => {
    const plain = String.fromCharCode(character.charCodeAt(0) - 0xf000);
    return (symbols ?? LIKELY_SYMBOLS).get(plain) ?? UNREADABLE;
  });
};
