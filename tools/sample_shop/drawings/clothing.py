"""What comes in several colours."""
from functools import partial

from .shapes import (BALL, BLUSH, CREAM, FLAT, GREY, INK, MIST, MOSS, NAVY, OCHRE, ROUND, RUST, SAGE, SAND, WALNUT, WHITE,
                     Parts, Picture, box, cast, darker, fill, line, oval, patterned, rays, shadow)


def shirt(colour: str) -> Parts:
    cloth = "M164 76q36 12 72 0l52 18q10 4 16 14l46 62-46 32-24-28 4 152q-84 8-168 0l4-152-24 28-46-32 46-62q6-10 16-14z"
    seam = darker(colour, .18)
    yield cast(cloth) + patterned(cloth, colour, FLAT, [
        fill("M120 174q18 70 6 156h-14zM280 174q-26 90-14 156h20z", INK, opacity=.07), line("M110 96q14 40 10 78M290 96q-14 40-10 78", seam, 1.5),
        line("M56 162l46 32M344 162l-46 32M116 316q84 8 168 0", seam, 1.5, dashes="4 3"),
        fill("M164 70c0 54 72 54 72 0z", darker(colour, .3)), line("M163 72c2 52 72 52 74 0M164 78q36 12 72 0", darker(colour, .1), 9), fill(box(193, 90, 14, 9, 1), CREAM)])
    yield fill("M222 146h38v36l-19 8-19-8z", darker(colour, .07)) + line("M222 153h38", seam, 1.5)


def beanie(colour: str) -> Parts:
    ribs = "".join(f"M{200 + n * 14} 256Q{200 + n * 15.5} 140 {200 + n * 2} 116" for n in range(-7, 8))
    yield shadow(200, 145, 322, 18) + fill(oval(200, 92, 31), darker(colour, .08)) + line(rays(200, 92, 22, 33, 30), darker(colour, .08), 6)
    yield fill(oval(200, 92, 35), "none", BALL) + line(rays(200, 92, 12, 26, 14), darker(colour, .22), 1.5, .6)
    yield patterned("M102 256c-6-90 36-138 98-138s104 48 98 138z", colour, BALL, [line(ribs, darker(colour), 3, .6), line("M96 246q104-18 208 0", INK, 14, .14)])
    yield patterned("M104 244q96-16 192 0 10 2 10 12v52q0 10-10 12-96 12-192 0-10-2-10-12v-52q0-10 10-12z", colour, ROUND,
                    [line("".join(f"M{x} 230v100" for x in range(101, 306, 11)), darker(colour), 3.5, .6)])
    yield fill(box(244, 264, 32, 30, 3), WALNUT, FLAT) + line(box(248, 268, 24, 22, 1), CREAM, 1, .7, "2 3")


PICTURES = {
    **{f"tee-{name}": Picture(ground, partial(shirt, colour), f"A {name} T-shirt with a chest pocket, laid flat")
       for name, colour, ground in [("red", RUST, SAND), ("blue", NAVY, MIST), ("white", WHITE, SAGE)]},
    **{f"beanie-{name}": Picture(ground, partial(beanie, colour), f"A ribbed {name} beanie with a bobble and a deep cuff")
       for name, colour, ground in [("yellow", OCHRE, MIST), ("green", MOSS, SAND), ("grey", GREY, BLUSH)]},
}
