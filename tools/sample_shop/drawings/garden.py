"""For plants."""
from functools import partial

from .shapes import (BLUSH, BRASS, MOSS, PINE, ROUND, RUST, SAGE, STRAW, WALNUT, WHITE, Parts, Picture, box, darker, fill, leaf, line, moved, oval, patterned, shadow)

LEAVES = [(156, 196, -68, 84, PINE), (244, 192, 66, 86, MOSS), (170, 156, -36, 92, MOSS), (228, 150, 32, 94, PINE), (198, 138, -3, 90, MOSS), (206, 204, 14, 66, "#88a07a")]


def planter(colour: str) -> Parts:
    yield shadow(200, 118, 334) + fill(oval(200, 222, 70, 7), darker(WALNUT, .4))
    for x, y, degrees, length, green in LEAVES:
        yield line(f"M200 226Q200 {y + 14} {x} {y}", PINE, 3.5) + leaf(x, y, degrees, length, green)
    flutes = "".join(f"M{200 + n * 15} 238L{200 + n * 12.5} 326" for n in range(-4, 5))
    yield patterned("M126 222h148l-12 92q-2 12-14 12h-96q-12 0-14-12z", colour, ROUND, [line(flutes, darker(colour, .14), 6)])
    yield fill("M124 320h152q0 15-15 15H139q-15 0-15-15z", darker(colour, .06), ROUND)


def watering_can() -> Parts:
    yield shadow(226, 128) + line("M204 152c-6-84 150-90 132 36-6 40-24 70-46 88", BRASS, 9)
    yield fill("M164 304L78 164l11-8 80 104z", darker(PINE, .05), ROUND)
    yield moved("translate(84 162) rotate(-35)", [fill("M-8 4l-20-34h56L8 4z", BRASS, ROUND), fill(oval(0, -30, 28, 9), "#e2c277"), line("M-18-30h38M-9-34h20M-9-26h20", WALNUT, 2.5, dashes="0 7")])
    yield patterned("M166 152h120l14 162q0 11-11 11H163q-11 0-11-11z", "#43705f", ROUND, [line("M150 184h150M150 292h160", darker(PINE), 3, .6)])
    yield fill(box(161, 146, 130, 9, 4.5), PINE, ROUND)


PICTURES = {
    "planter-red": Picture(SAGE, partial(planter, RUST), "A fluted terracotta planter on its saucer, with a leafy plant"),
    "planter-white": Picture(BLUSH, partial(planter, WHITE), "A fluted white planter on its saucer, with a leafy plant"),
    "can-2": Picture(STRAW, watering_can, "A green watering can with a brass handle and rose"),
}
