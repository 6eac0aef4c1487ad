"""For nights outside."""
from .shapes import (BALL, BLUSH, BRASS, CREAM, FLAT, GREY, INK, MIST, MOSS, NAVY, OAK, OCHRE, PINE, ROUND, RUST, SAGE, SAND, SKY, SLATE, STEEL, STONE, STRAW, WALNUT, WHITE,
                     Parts, Picture, box, cast, darker, fill, glow, line, moved, oval, patterned, rays, shadow)


def tent() -> Parts:
    yield shadow(204, 190, 296, 22) + line("M100 190L36 300M316 196l52 94", SLATE, 1.5) + line("M34 294l4 12M370 284l-4 12", INK, 3)
    yield fill("M164 110c30-8 60-8 80-2 60 20 96 100 104 176l-84 16z", darker(OCHRE, .14), FLAT)
    yield fill("M58 296C70 190 110 110 164 110s94 84 104 192z", OCHRE, FLAT)
    yield fill("M164 152c-30 26-52 84-56 145l112 4c-4-64-26-122-56-149z", darker(WALNUT, .5))
    yield fill("M164 152c-30 26-52 84-56 145l14-44q34-30 42-101zM164 152c30 27 52 85 56 149l-14-46q-34-32-42-103z", CREAM, FLAT)
    yield fill(box(134, 282, 58, 17, 8), RUST, FLAT) + line("M58 296C70 190 110 110 164 110s94 84 104 192M244 108c60 20 96 100 104 176", SLATE, 4)
    yield line("M208 106c54 24 92 106 102 184", darker(OCHRE, .3), 2)


def backpack() -> Parts:
    yield shadow(200, 145, 330) + line("M176 84c0-36 48-36 48 0", WALNUT, 8)
    yield fill(box(88, 216, 40, 96, 14) + box(272, 216, 40, 96, 14), darker(MOSS, .18)) + fill(box(86, 210, 42, 26, 9) + box(272, 210, 42, 26, 9), darker(MOSS, .3))
    yield patterned("M150 82h100q32 0 34 40l6 178q0 30-30 30H140q-30 0-30-30l6-178q2-40 34-40z", MOSS, ROUND, [fill(box(100, 302, 200, 30), WALNUT)])
    yield fill(box(142, 226, 116, 66, 10), darker(MOSS, .12), FLAT) + line("M152 242h96", BRASS, 2.5)
    flap = "M150 78h100q36 0 37 42v32q0 36-36 36H149q-36 0-36-36v-32q1-42 37-42z"
    yield moved("translate(0 6)", [fill(flap, INK, opacity=.18)]) + fill(flap, darker(MOSS, .1), ROUND) + line("M122 130v22q0 27 27 27h102q27 0 27-27v-22", CREAM, 1.2, .5, "4 4")
    for x in 152, 234:
        yield fill(box(x, 78, 14, 142, 5), "#a06c46", FLAT) + line(box(x - 2, 168, 18, 18, 3) + f"M{x + 7} 168v11", "#e6c36f", 3)


def bottle() -> Parts:
    yield shadow(168, 84, 334, 13) + shadow(274, 58, 334, 10) + line("M148 86c-4-44 44-44 40 0", STEEL, 6)
    yield fill(box(143, 100, 50, 24), STEEL, ROUND) + fill(box(138, 78, 60, 28, 6), OAK, ROUND)
    yield patterned("M143 118h50c4 16 28 22 28 56v144q0 16-16 16h-74q-16 0-16-16V174c0-34 24-40 28-56z", NAVY, ROUND, [fill(box(110, 316, 120, 20), STEEL)])
    yield line("M133 180v112", WHITE, 5, .16) + fill("M238 268h72l-5 56q-1 10-11 10h-40q-10 0-11-10z", STEEL, ROUND) + fill(box(236, 264, 76, 7, 3.5), darker(STEEL, .1), ROUND)
    yield line("M264 248c-14-18 12-24 0-44M286 248c-12-14 10-20 0-34", WHITE, 5, .85)


def stove() -> Parts:
    yield shadow(200, 118, 328) + glow(200, 110, 70)
    for x, size in (174, .6), (226, .6), (200, 1):
        yield moved(f"translate({x} 140) scale({size})", [fill("M0-82C10-54 26-44 26-22a26 24 0 0 1-52 0C-26-44-10-54 0-82z", OCHRE), fill("M0-44c14 22 16 44 0 44s-14-22 0-44z", SKY)])
    yield line("M192 176l-50-22-8-28h-26M208 176l50-22 8-28h26", SLATE, 7) + fill(box(191, 150, 18, 60), STEEL, ROUND) + fill("M166 136h68q0 22-34 22t-34-22z", GREY, ROUND)
    yield line("M212 196h34l26-8q10 8 0 16l-26-8", INK, 3) + fill(box(184, 186, 32, 22, 4), BRASS, ROUND) + fill(box(174, 207, 52, 10, 3), STEEL, ROUND)
    yield patterned("M122 320v-48c0-40 36-57 78-57s78 17 78 57v48z", RUST, ROUND, [fill(box(120, 274, 160, 26), CREAM), fill("M180 296l14-18 8 10 6-6 12 14z", PINE)])
    yield fill(box(118, 317, 164, 11, 5), STEEL, ROUND)


def head_lamp() -> Parts:
    back, front = "M62 176c0-70 276-70 276 0v48c0-70-276-70-276 0z", "M62 176c0 70 276 70 276 0v48c0 70-276 70-276 0z"
    yield shadow(200, 165, 296, 22) + fill(back, darker(RUST, .3), FLAT)
    yield patterned(front, RUST, ROUND, [line("M62 200c0 70 276 70 276 0", CREAM, 9), line("M62 200c0 70 276 70 276 0", NAVY, 3, dashes="6 8")])
    yield fill(box(212, 188, 34, 14, 5), OCHRE) + fill(box(128, 196, 144, 100, 28), "#3a414b", BALL)
    yield fill(oval(186, 246, 38), STEEL, FLAT) + fill(oval(186, 246, 31), "#f7e7b0") + glow(186, 246, 52) + fill(oval(186, 246, 11), WHITE)
    yield fill(oval(246, 232, 8), CREAM, BALL) + fill(oval(246, 260, 8), RUST, BALL)


def compass() -> Parts:
    yield cast(oval(200, 220, 114)) + line(oval(200, 76, 22), darker(BRASS, .12), 7) + fill(box(186, 88, 28, 24, 5), BRASS, ROUND)
    yield fill(oval(200, 220, 114), BRASS, BALL) + fill(oval(200, 220, 100), darker(BRASS, .25)) + fill(oval(200, 220, 96), WHITE, FLAT)
    yield line(rays(200, 220, 83, 89, 72), SLATE, 1) + line(rays(200, 220, 75, 89, 8), INK, 2.5) + line(oval(200, 220, 52), STEEL, 1)
    yield moved("translate(200 220)", [
        *(moved(f"rotate({degrees})", [fill("M0-66l11 55L0 0z", STEEL), fill("M0-66l-11 55L0 0z", STONE)]) for degrees in range(0, 360, 90)),
        moved("rotate(36)", [fill("M0-80l13 80h-26z", RUST, ROUND), fill("M0 80l13-80h-26z", NAVY, ROUND)]), fill(oval(0, 0, 8), BRASS, BALL)])


PICTURES = {
    "tent-2": Picture(SAGE, tent, "A yellow tunnel tent, pitched, with its door rolled open"),
    "bag-35": Picture(SAND, backpack, "A green canvas backpack with two leather straps and side pockets"),
    "bottle-1": Picture(BLUSH, bottle, "A dark blue steel bottle with a wooden lid, beside a steaming cup"),
    "stove-1": Picture(MIST, stove, "A small burner with a flame, on a red gas cartridge"),
    "headlamp-1": Picture(STRAW, head_lamp, "A black head lamp, lit, on a red striped band"),
    "compass-1": Picture(MIST, compass, "A round brass compass with a red and blue needle"),
}
