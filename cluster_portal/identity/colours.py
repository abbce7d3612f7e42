"""The portal's colour palette, derived from the primary and signal colours that a cluster chooses.

Contrast is calculated as in WCAG 2.2 (relative luminance, sRGB). A derived colour keeps the hue of its source. Where it
has to be readable, it is made lighter or darker until its contrast is high enough.
"""

import colorsys
import re
from functools import lru_cache
from hashlib import sha256
from pathlib import Path

HEX = re.compile(r"#[0-9a-f]{6}")
# The minimum contrast for text in WCAG 2.2, criterion 1.4.3.
MIN_CONTRAST = 4.5

# The cluster's colours are combined with these. A test keeps them equal to those in `static/css/shared/colours*.css`.
WHITE = "#ffffff"
BLACK = "#000000"
GREY_PANEL = "#eff3f0"
LIGHTEST_DARK_PANEL = "#212925"
TEXT_COLOUR = "#1c211f"

# The steps by which `readable_shade` changes the lightness.
LIGHTER = 0.01
DARKER = -0.01


def _parse_rgb_channels(colour: str) -> tuple[float, float, float]:
    """Return the red, green and blue of a "#rrggbb" colour, each from 0 to 1."""
    red, green, blue = (int(colour[start : start + 2], 16) / 255 for start in (1, 3, 5))
    return red, green, blue


def linearise(channel: float) -> float:
    """Convert an sRGB channel value to linear light, by the formula of WCAG."""
    if channel <= 0.04045:
        return channel / 12.92
    return ((channel + 0.055) / 1.055) ** 2.4


def luminance(colour: str) -> float:
    """Return the relative luminance of a colour, from 0 (black) to 1 (white)."""
    weights = (0.2126, 0.7152, 0.0722)
    return sum(
        weight * linearise(channel) for weight, channel in zip(weights, _parse_rgb_channels(colour), strict=True)
    )


def contrast(one: str, other: str) -> float:
    """Return the contrast ratio of two colours, from 1 to 21."""
    darker, lighter = sorted((luminance(one), luminance(other)))
    return (lighter + 0.05) / (darker + 0.05)


def lightness_of(colour: str) -> float:
    """Return the HSL lightness of a colour, from 0 to 1."""
    _hue, lightness, _saturation = colorsys.rgb_to_hls(*_parse_rgb_channels(colour))
    return lightness


def shade(colour: str, *, lightness: float, saturation: float = 1) -> str:
    """Return the colour with the given lightness (0 to 1) and with its saturation multiplied by `saturation`."""
    hue, _lightness, original_saturation = colorsys.rgb_to_hls(*_parse_rgb_channels(colour))
    values = colorsys.hls_to_rgb(hue, lightness, min(original_saturation * saturation, 1))
    return "#" + "".join(f"{round(value * 255):02x}" for value in values)


def readable_shade(colour: str, *, on: str, ratio: float, start: float, step: float, saturation: float = 1) -> str:
    """Return a shade of `colour` whose contrast with the colour `on` is at least `ratio`.

    The search begins at the lightness `start` and moves by `step`. If no shade is good enough, the result is white or
    black.
    """
    lightness = start
    while 0 < lightness < 1:
        candidate = shade(colour, lightness=lightness, saturation=saturation)
        if contrast(candidate, on) >= ratio:
            return candidate
        lightness += step
    return WHITE if step > 0 else BLACK


def _light_primary_tint(primary: str) -> str:
    """Return a light tint of the primary colour, the background of selected rows and of placeholder logos."""
    return shade(primary, lightness=0.91, saturation=0.45)


def lowest_contrasts(primary: str, signal: str) -> tuple[float, float]:
    """Return the lowest text contrast ratios that pages would have, as a pair: for `primary` and for `signal`.

    `primary` is the colour of links and buttons, and `signal` marks what needs action. Only these two need validation,
    because the derived colours are adjusted until they are readable.
    """
    return _lowest_primary_contrast(primary), contrast(TEXT_COLOUR, signal)


def darken_until_readable(primary: str) -> str:
    """Return the colour itself if it may be the primary colour, and otherwise its nearest darker shade that may."""
    candidate = primary
    lightness = lightness_of(primary)
    while _lowest_primary_contrast(candidate) < MIN_CONTRAST:
        lightness += DARKER
        candidate = shade(primary, lightness=lightness)
    return candidate


def _lowest_primary_contrast(primary: str) -> float:
    backgrounds = (WHITE, GREY_PANEL, _light_primary_tint(primary))
    return min(contrast(primary, background) for background in backgrounds)


@lru_cache(maxsize=32)
def palette_css_variables(primary: str, signal: str) -> dict[str, dict[str, str]]:
    """Derive the colour palette from a cluster's two colours, as {"light" or "dark": {CSS variable: value}}."""
    return {"light": light_mode_variables(primary, signal), "dark": dark_mode_variables(primary, signal)}


def light_mode_variables(primary: str, signal: str) -> dict[str, str]:
    """Return light mode's CSS colour variables by name, derived from the cluster's main and highlight colours.

    The "band" variables are for the dark strip at the bottom of a page.
    """
    lightness = lightness_of(primary)
    strong = shade(primary, lightness=lightness * 0.7)
    band = readable_shade(primary, on=WHITE, ratio=10, start=min(lightness * 0.8, 0.3), step=DARKER)
    signal_soft = shade(signal, lightness=0.93)
    return {
        "primary": primary,
        "primary-rgb": _format_rgb_triplet(primary),
        "primary-strong": strong,
        "primary-strong-rgb": _format_rgb_triplet(strong),
        "primary-soft": _light_primary_tint(primary),
        "on-primary": WHITE,
        "band": band,
        "band-ink": WHITE,
        "band-muted": readable_shade(primary, on=band, ratio=7, start=0.8, step=LIGHTER, saturation=0.4),
        "band-line": shade(primary, lightness=0.34, saturation=0.6),
        "band-primary": readable_shade(primary, on=band, ratio=5.5, start=0.65, step=LIGHTER, saturation=0.7),
        "band-strong": shade(band, lightness=0.12),
        "band-soft": shade(primary, lightness=0.9, saturation=0.5),
        "band-raised": readable_shade(primary, on=WHITE, ratio=7, start=0.3, step=DARKER),
        "signal": signal,
        "signal-soft": signal_soft,
        "signal-ink": readable_shade(signal, on=signal_soft, ratio=7, start=0.25, step=DARKER),
    }


def dark_mode_variables(primary: str, signal: str) -> dict[str, str]:
    """Return the CSS colour variables that dark mode overrides, derived from the main and highlight colours."""
    dark_primary = readable_shade(primary, on=LIGHTEST_DARK_PANEL, ratio=7, start=0.6, step=LIGHTER, saturation=0.7)
    lightness = lightness_of(dark_primary)
    strong = shade(dark_primary, lightness=lightness + (1 - lightness) * 0.4)
    signal_soft = shade(signal, lightness=0.14, saturation=0.65)
    return {
        "primary": dark_primary,
        "primary-rgb": _format_rgb_triplet(dark_primary),
        "primary-strong": strong,
        "primary-strong-rgb": _format_rgb_triplet(strong),
        "primary-soft": shade(primary, lightness=0.15, saturation=0.5),
        "on-primary": shade(primary, lightness=0.07, saturation=0.7),
        "band": readable_shade(primary, on=WHITE, ratio=12, start=0.16, step=DARKER, saturation=0.8),
        "band-line": shade(primary, lightness=0.28, saturation=0.5),
        "signal-soft": signal_soft,
        "signal-ink": readable_shade(signal, on=signal_soft, ratio=7, start=0.76, step=LIGHTER),
    }


def _format_rgb_triplet(colour: str) -> str:
    """Format a "#rrggbb" colour as "35, 75, 107", the form that Bootstrap's `-rgb` variables need."""
    return ", ".join(str(round(value * 255)) for value in _parse_rgb_channels(colour))


@lru_cache(maxsize=32)
def style_sheet(primary: str, signal: str) -> str:
    """Return the CSS that defines the palette's variables for light and dark mode."""
    palette = palette_css_variables(primary, signal)
    light = "".join(f"--{name}:{value};" for name, value in palette["light"].items())
    dark = "".join(f"--{name}:{value};" for name, value in palette["dark"].items())
    return f":root{{{light}}}@media (prefers-color-scheme:dark){{:root:not(.light){{{dark}}}}}\n"


# Browsers cache the style sheet for a year. This hash is part of its URL, so any change to this file gives a new URL.
VERSION = sha256(Path(__file__).read_bytes()).hexdigest()[:8]
