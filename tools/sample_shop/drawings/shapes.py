"""What all drawings are made of. The canvas is 400 by 400, things stand at y = 325, and light comes from the upper left.

An *outline* is the data of an SVG path, a *part* is SVG. Shadows are gradients and strokes: a filter would take longer than all else.
"""
import math
import zlib
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

Parts = Iterator[str]

SAND, SAGE, MIST, BLUSH, STONE, STRAW = "#ebe0cf", "#d8e0d1", "#d6e0e6", "#efdad1", "#e1ded9", "#efe3c2"  # grounds
INK, SLATE, GREY, STEEL, CREAM, WHITE = "#2c3138", "#4b5460", "#8d939a", "#c0c6cb", "#f3ebdb", "#fdfbf6"
OAK, WALNUT, BRASS, RUST, OCHRE, ROSE = "#d3a56b", "#8a5a3b", "#cfa54e", "#c45f3f", "#e0a83c", "#dfa593"
MOSS, PINE, NAVY, SKY = "#6b8562", "#33584e", "#2f486b", "#8db0c8"

# Shadings, which lie over a colour.
ROUND, FLAT, BALL = "round", "flat", "ball"
DEFINITIONS = """<defs>
<linearGradient id="round"><stop stop-color="#fff" stop-opacity=".04"/><stop offset=".2" stop-color="#fff" stop-opacity=".22"/>
  <stop offset=".5" stop-color="#fff" stop-opacity="0"/><stop offset=".5" stop-color="#210" stop-opacity="0"/><stop offset="1" stop-color="#210" stop-opacity=".2"/></linearGradient>
<linearGradient id="flat" x2="1" y2="1"><stop stop-color="#fff" stop-opacity=".14"/><stop offset=".5" stop-color="#fff" stop-opacity="0"/>
  <stop offset=".5" stop-color="#210" stop-opacity="0"/><stop offset="1" stop-color="#210" stop-opacity=".11"/></linearGradient>
<radialGradient id="ball" cx=".33" cy=".28" r=".85"><stop stop-color="#fff" stop-opacity=".26"/><stop offset=".5" stop-color="#fff" stop-opacity="0"/>
  <stop offset=".5" stop-color="#210" stop-opacity="0"/><stop offset="1" stop-color="#210" stop-opacity=".24"/></radialGradient>
<radialGradient id="shadow"><stop stop-color="#321" stop-opacity=".4"/><stop offset=".55" stop-color="#321" stop-opacity=".2"/><stop offset="1" stop-color="#321" stop-opacity="0"/></radialGradient>
<radialGradient id="glow"><stop stop-color="#fffbe6" stop-opacity=".95"/><stop offset="1" stop-color="#fffbe6" stop-opacity="0"/></radialGradient>
</defs>"""


@dataclass(frozen=True)
class Picture:
    ground: str
    draw: Callable[[], Parts]
    text: str  # what it shows, for who can't see it

    def svg(self) -> str:
        return f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 400 400">{DEFINITIONS}{fill(box(0, 0, 400, 400), self.ground)}{"".join(self.draw())}</svg>'


def box(x: float, y: float, width: float, height: float, radius: float = 0) -> str:
    arc, across, down = f"a{radius} {radius} 0 0 1", width - 2 * radius, height - 2 * radius
    return f"M{x + radius} {y}h{across}{arc} {radius} {radius}v{down}{arc} {-radius} {radius}h{-across}{arc} {-radius} {-radius}v{-down}{arc} {radius} {-radius}z"


def oval(x: float, y: float, radius: float, radius_y: float | None = None) -> str:
    arc = f"a{radius} {radius_y or radius} 0 0 1"
    return f"M{x - radius} {y}{arc} {2 * radius} 0{arc} {-2 * radius} 0z"


def cylinder(x: float, top: float, bottom: float, radius: float, depth: float) -> str:
    """Its side, seen from a little above: `depth` is the short radius of its ends."""
    return f"M{x - radius} {top}V{bottom}a{radius} {depth} 0 0 0 {2 * radius} 0V{top}z"


def rays(x: float, y: float, inner: float, outer: float, count: int) -> str:
    directions = [(math.sin(math.tau * n / count), math.cos(math.tau * n / count)) for n in range(count)]
    return "".join(f"M{x + inner * dx:.2f} {y - inner * dy:.2f}L{x + outer * dx:.2f} {y - outer * dy:.2f}" for dx, dy in directions)


def darker(colour: str, by: float = .2) -> str:
    return "#" + "".join(f"{round(channel * (1 - by)):02x}" for channel in bytes.fromhex(colour[1:]))


def fill(outline: str, colour: str, shading: str = "", opacity: float = 1) -> str:
    return f'<path d="{outline}" fill="{colour}" fill-opacity="{opacity}"/>' + (fill(outline, f"url(#{shading})") if shading else "")


def line(outline: str, colour: str, width: float, opacity: float = 1, dashes: str = "none") -> str:
    return (f'<path d="{outline}" fill="none" stroke="{colour}" stroke-width="{width}" stroke-opacity="{opacity}" stroke-dasharray="{dashes}"'
            ' stroke-linecap="round" stroke-linejoin="round"/>')


def shadow(x: float, radius: float, y: float = 325, depth: float = 15) -> str:
    """Under what stands."""
    return fill(oval(x, y, radius, depth), "url(#shadow)")


def cast(outline: str) -> str:
    """Behind what lies or hangs."""
    return "".join(moved(f"translate({reach / 2} {reach})", [line(outline, "#321", 2.2 * reach, .028)]) for reach in range(1, 9))


def glow(x: float, y: float, radius: float) -> str:
    return fill(oval(x, y, radius), "url(#glow)")


def moved(transform: str, parts: Iterable[str]) -> str:
    return f'<g transform="{transform}">{"".join(parts)}</g>'


def turned(degrees: float, parts: Iterable[str], scale: float = 1) -> str:
    """About the middle of the canvas."""
    return moved(f"translate(200 200) rotate({degrees}) scale({scale}) translate(-200 -200)", parts)


def within(outline: str, parts: Iterable[str]) -> str:
    name = f"clip{zlib.crc32(outline.encode())}"
    return f'<clipPath id="{name}"><path d="{outline}"/></clipPath><g clip-path="url(#{name})">{"".join(parts)}</g>'


def patterned(outline: str, colour: str, shading: str, parts: Iterable[str]) -> str:
    """A shape with a pattern under its shading."""
    return fill(outline, colour) + within(outline, parts) + fill(outline, f"url(#{shading})")


def leaf(x: float, y: float, degrees: float, length: float, colour: str) -> str:
    """It grows from (x, y); 0 degrees is upwards."""
    return moved(f"translate({x} {y}) rotate({degrees}) scale({length / 100})", [
        fill("M0 0C-36-20-34-68 0-100 34-68 36-20 0 0z", colour), fill("M0-100C34-68 36-20 0 0z", darker(colour, .14))])
