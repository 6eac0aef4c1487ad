"""Books, in covers of our own: a motif each, and no title."""
from collections.abc import Callable

from .shapes import (BLUSH, CREAM, FLAT, INK, MIST, MOSS, NAVY, OCHRE, PINE, ROSE, RUST, SAGE, SAND, SKY, STONE, STRAW, WHITE,
                     Parts, Picture, box, darker, fill, leaf, line, moved, oval, patterned, shadow)


def book(ground: str, cloth: str, motif: Callable[[], Parts], text: str) -> Picture:
    """The motif has a cover of 180 by 254 to itself."""
    def draw() -> Parts:
        yield shadow(204, 150, 326, 14)
        yield fill("M280 70l32 10v238l-32 5z", darker(cloth, .3)) + fill("M280 72l27 11v233l-27 6z", CREAM)
        yield line("M291 80v238M296 82v234M301 84v231", darker(CREAM), 1)
        yield patterned(box(92, 68, 194, 258, 4), cloth, FLAT, [
            moved("translate(106 70)", motif()), fill(box(92, 68, 14, 258), darker(cloth, .14)), line("M107 68v258", INK, 2, .25), line("M97 68v258", WHITE, 3, .16)])
    return Picture(ground, draw, text)


def contexts() -> Parts:
    yield fill(oval(70, 88, 46), OCHRE) + fill(oval(114, 130, 46), RUST, opacity=.9) + fill(oval(68, 166, 40), CREAM, opacity=.88)
    yield line("M62 76l64 52-62 46z", INK, 2) + fill(oval(62, 76, 5) + oval(126, 128, 5) + oval(64, 174, 5), INK)


def streams() -> Parts:
    for n, colour in enumerate([CREAM, OCHRE, ROSE, INK, CREAM]):
        yield line(f"M{30 + n * 17} -10V{100 - n * 8}c0 44 52 30 52 76V270", colour, 10)


def tree() -> Parts:
    for level in range(4):
        step = 152 / 2 ** level
        for x in (14 + step * (n + .5) for n in range(2 ** level)):
            y = 62 + level * 44
            yield line(f"M{x - step / 4} {y + 44}L{x} {y}l{step / 4} 44", OCHRE, 2.5) if level < 3 else ""
            yield fill(oval(x, y, 15 - level * 3), CREAM if level % 2 else OCHRE)


def brackets() -> Parts:
    for n, colour in enumerate([RUST, CREAM, NAVY, CREAM]):
        radius = 26 + n * 15
        yield line(oval(90, 127, radius), colour, 8, dashes=f"{radius * 1.05} {radius * 1.04} {radius * 1.05} 0")
    yield fill(oval(90, 127, 11), NAVY)


def moon() -> Parts:
    yield from (fill(oval(12 + n * n * 37 % 160, 10 + n * 61 % 200, 1 + n % 2 * .6), CREAM) for n in range(22))
    yield fill(oval(112, 76, 44), CREAM) + fill(oval(98, 62, 9) + oval(128, 86, 12) + oval(102, 98, 5), darker(CREAM, .12))
    yield fill(oval(40, 310, 110), SKY) + line("M40 196q4-20 16-36", CREAM, 2.5, dashes="1 7")
    yield moved("translate(68 144) rotate(36)", [fill("M0-20q10 10 8 28l5 8h-26l5-8q-2-18 8-28z", OCHRE), fill(oval(0, -2, 3.5), NAVY)])


def pond() -> Parts:
    yield fill(oval(122, 62, 24), CREAM)
    for x, top, colour in (24, 84, PINE), (158, 104, PINE), (62, 62, darker(PINE)), (104, 112, PINE):
        yield fill(f"M{x} {top}l17 36h-8l19 38h-9l11 26h-60l11-26h-9l19-38h-8z", colour)
    yield fill(box(0, 160, 180, 20), PINE) + fill(box(0, 180, 180, 80), SKY) + line("M96 198h52M108 212h30M30 206h32M52 230h44", CREAM, 3)
    yield fill("M116 180v-18l15-13 15 13v18z", RUST) + fill(box(127, 166, 8, 14), CREAM)


def lemons() -> Parts:
    yield line("M150-4C130 40 100 70 76 112", PINE, 3) + leaf(124, 44, -80, 62, MOSS) + leaf(110, 66, 120, 62, PINE) + leaf(136, 24, 115, 42, MOSS)
    yield moved("translate(72 156) rotate(10)", [fill(oval(0, 0, 36, 46) + oval(0, 44, 9, 10), "#edc047"), line("M-22-6q0-18 12-26", WHITE, 4, .6)])
    yield line("M132 186q16 34-26 46", RUST, 11) + line("M131 183l-3-10", PINE, 4)


PICTURES = {
    "book-ddd": book(SAND, NAVY, contexts, "A dark blue book with three overlapping circles on its cover"),
    "book-ddia": book(MIST, RUST, streams, "A rust red book with five winding lines on its cover"),
    "book-taocp1": book(STONE, INK, tree, "A black book with a golden binary tree on its cover"),
    "book-sicp": book(SAGE, OCHRE, brackets, "A yellow book with brackets within brackets on its cover"),
    "book-moon": book(BLUSH, darker(NAVY, .25), moon, "A night blue book on whose cover a projectile flies to the moon"),
    "book-walden": book(STRAW, "#94a883", pond, "A green book with firs and a hut by a pond on its cover"),
    "book-cook": book(SAGE, "#f0d9c4", lemons, "A pale book with a lemon and a chilli on its cover"),
}
