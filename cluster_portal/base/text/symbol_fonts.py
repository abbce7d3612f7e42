"""Fonts that draw symbols in the place of letters. `static/js/editor-symbols.js` has the same tables for pasting."""

import re

_UNREADABLE = "[?]"


def _map_codes_to_symbols(first_code: int, symbols: str) -> dict[str, str]:
    """Map the characters with consecutive codes to the symbols that are drawn for them."""
    return {chr(code): symbol for code, symbol in enumerate(symbols, first_code)}


_SYMBOL = {
    **_map_codes_to_symbols(0x20, " !∀#∃%&∋()*+,-./0123456789:;<=>?"),
    **_map_codes_to_symbols(0x40, "≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_"),
    **_map_codes_to_symbols(0x60, "‾αβχδεφγηιϕκλµνοπθρστυϖωξψζ{|}∼"),
    **_map_codes_to_symbols(0xA0, "€ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…⏐⎯↵"),
    **_map_codes_to_symbols(0xC0, "ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓"),
    **_map_codes_to_symbols(0xE0, "◊⟨®©™∑⎛⎜⎝⎡⎢⎣⎧⎨⎩⎪"),
    **_map_codes_to_symbols(0xF1, "⟩∫⌠⎮⌡⎞⎟⎠⎤⎥⎦⎫⎬⎭"),
}
_FONTS = {
    "symbol": _SYMBOL,
    "symbolmt": _SYMBOL,
    "wingdings": dict(zip("(*JKLlnoqvx§¨Øçèïðóßàáâûüýþ", "☎✉☺😐☹●■☐❑❖☒▪☐➢←→⇦⇨⇔←→↑↓✗✓☒☑", strict=True)),
    "wingdings2": dict(zip("OPRT£", "✗✓☑☒☐", strict=True)),
}
_OTHER_SYMBOL_FONTS = re.compile("(wing|web)dings|dingbats|^mtextra|^marlett|^monotypesorts|^(aig|am)?gdt$")


def symbol_font_to_unicode(text: str, font_family: str) -> str:
    """Return the text as it looks in the first font of a CSS `font-family`, in characters that need no such font."""
    font = re.sub(r"[\"'\s]", "", font_family.partition(",")[0].lower())
    if font not in _FONTS and not _OTHER_SYMBOL_FONTS.search(font):
        return text
    symbols = _FONTS.get(font, {})
    # Office also writes a symbol as the private-use character whose code is 0xF000 higher.
    return re.sub("[!-~¡-ÿ\uf020-\uf0ff]", lambda found: symbols.get(chr(ord(found[0]) % 0xF000), _UNREADABLE), text)
