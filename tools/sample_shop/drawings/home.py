"""For the living room."""
from .shapes import (BALL, BLUSH, BRASS, CREAM, FLAT, INK, MOSS, NAVY, OAK, OCHRE, PINE, ROUND, RUST, SAGE, SAND, SLATE, STONE, STRAW, WALNUT, WHITE,
                     Parts, Picture, box, cast, cylinder, darker, fill, glow, leaf, line, moved, oval, patterned, rays, shadow, turned)


def blanket() -> Parts:
    cloth = "M104 80q96-6 192 0 20 2 20 22 4 90 0 182-116 8-232 0-4-92 0-182 0-20 20-22z"
    fringe = "".join(f"M{x} 284q-1 12 {x % 3 / 2} 22" for x in range(88, 316, 8))
    stripes = [f"M{x} 60v280" for x in (124, 200, 276)] + [f"M60 {y}h280" for y in (118, 184, 250)]
    threads = "".join(f"M{x} 60v280" for x in (162, 238)) + "".join(f"M60 {y}h280" for y in (151, 217))
    check = [*(line(stripe, SLATE, 26, .36) for stripe in stripes), line(threads, WALNUT, 2.5, .6)]
    for place, wool in ("6 14", "#b9ae9e"), ("-6 -4", "#e9dfcd"):
        yield moved(f"translate({place})", [turned(-7, [cast(cloth), line(fringe, darker(wool, .12), 4), patterned(cloth, wool, BALL, check)])])


def candle() -> Parts:
    wax = "#e6ae45"
    cells = "".join(f"M{x + row % 2 * 8} {166 + row * 14}l8 4.5v9l-8 4.5M{x + row % 2 * 8} {166 + row * 14}l-8 4.5" for row in range(-1, 11) for x in range(136, 270, 16))
    yield shadow(200, 145, 322, 22) + glow(200, 108, 84) + fill(oval(200, 314, 104, 22), darker(WHITE, .16)) + fill(oval(200, 308, 106, 21), WHITE, FLAT)
    yield patterned(cylinder(200, 160, 302, 56, 13), wax, ROUND, [line(cells, darker(wax, .22), 1.4, .7)])
    yield fill(oval(200, 160, 56, 13), "#f2cb75") + fill(oval(200, 161, 36, 7), "#f9e2a4") + line("M200 160v-22", INK, 3)
    yield fill("M202 66c4 26 18 36 18 56a20 21 0 0 1-40 0c0-20 16-32 22-56z", "#ee9a35") + fill("M201 104c14 22 12 37-1 37s-13-15 1-37z", "#fff3c9")


def clock() -> Parts:
    yield cast(oval(200, 198, 132)) + fill(oval(200, 198, 132), OAK, BALL) + fill(oval(200, 198, 118), darker(WHITE, .14)) + fill(oval(201.5, 200, 115.5), WHITE)
    yield line(rays(200, 198, 102, 106, 60), SLATE, 1.2) + line(rays(200, 198, 88, 106, 12), INK, 4)
    yield line("M200 198l-50-35", INK, 9) + line("M200 198l76-46", INK, 6) + line("M206 177l-32 110", RUST, 2.5) + fill(oval(200, 198, 8), RUST, BALL)


def vase() -> Parts:
    glass = "M180 158h40c-8 50 52 62 52 116 0 36-26 58-48 58h-48c-22 0-48-22-48-58 0-54 60-66 52-116z"
    yield shadow(200, 105, 331, 13) + line("M184 322c20-100 20-160 52-232M214 322c-14-90-12-150-52-208", darker(MOSS), 3)
    for x, y, degrees, length in (236, 92, 24, 48), (226, 116, 78, 50), (228, 110, -28, 46), (215, 146, 84, 44), (164, 116, -36, 48), (176, 136, -92, 46), (174, 132, 12, 42):
        yield leaf(x, y, degrees, length, MOSS if length % 4 else PINE)
    yield fill(glass, "#4f8f7a", opacity=.42) + patterned(glass, "none", BALL, [fill(box(120, 252, 160, 90), PINE, opacity=.3), fill(oval(200, 334, 60, 12), PINE, opacity=.5)])
    yield line(glass, PINE, 2, .4) + line("M146 278q-2-26 20-48", WHITE, 6, .6) + line("M178 158h44", "#6ea390", 5)


def rug() -> Parts:
    weave = box(70, 104, 260, 192, 3)
    diamonds = (fill(f"M{x} {200 - size * 1.3}l{size} {size * 1.3}l{-size} {size * 1.3}l{-size} {-size * 1.3}z", colour)
                for x in (138, 200, 262) for size, colour in ((31, CREAM), (21, NAVY), (10, OCHRE)))
    teeth = "".join(f"M{x} 134l10-14 10 14zM{x} 266l10 14 10-14z" for x in range(100, 300, 20))
    yield turned(-10, [
        cast(weave), line("".join(f"M72 {y}l-19 {y % 3 - 1}M328 {y}l19 {y % 3 - 1}" for y in range(108, 296, 8)), WHITE, 3),
        patterned(weave, RUST, FLAT, [
            *diamonds, fill(teeth, CREAM), line("M82 100v200M318 100v200", NAVY, 10), line("M93 100v200M307 100v200", CREAM, 3), line("M102 143h196M102 257h196", OCHRE, 4),
            line("".join(f"M70 {y}h260" for y in range(106, 296, 4)), INK, 1, .07)])])


def gift_card() -> Parts:
    envelope, card = box(78, 100, 256, 170, 6), box(68, 146, 252, 160, 14)
    loop = [line("M0 0l26 48", darker(BRASS, .12), 10), line("M0 0c20-44 62-34 48-10C40 2 16 2 0 0z", "#e2bd68", 9)]
    yield turned(9, [cast(envelope), fill(envelope, CREAM, FLAT), line("M81 103l125 92 125-92", darker(CREAM), 2)])
    yield turned(-9, [
        cast(card), patterned(card, PINE, FLAT, [fill(box(130, 140, 18, 180) + box(60, 212, 270, 18), BRASS)]),
        moved("translate(139 221)", [*loop, moved("scale(-1 1)", loop), fill(box(-10, -11, 20, 21, 7), BRASS, BALL)])])


PICTURES = {
    "blanket-1": Picture(BLUSH, blanket, "A folded, checked blanket of grey and cream wool, with a fringe"),
    "candle-1": Picture(STONE, candle, "A burning beeswax candle with a honeycomb pattern, on a white dish"),
    "clock-1": Picture(SAGE, clock, "A round wall clock with a white face in an oak frame"),
    "vase-1": Picture(SAND, vase, "A round-bellied vase of green glass with two leafy twigs"),
    "rug-1": Picture(STRAW, rug, "A fringed red rug with three diamonds woven into it"),
    "gift-5": Picture(BLUSH, gift_card, "A dark green card with a golden bow, on an envelope"),
}
