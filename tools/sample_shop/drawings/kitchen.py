"""Mugs, and what one cooks with."""
from .shapes import (BALL, BLUSH, BRASS, CREAM, FLAT, INK, MIST, MOSS, NAVY, OAK, PINE, ROUND, RUST, SAGE, SAND, SLATE, STEEL, STRAW, WALNUT, WHITE,
                     Parts, Picture, box, cast, darker, fill, leaf, line, moved, oval, patterned, shadow, turned, within)


def enamel_mug() -> Parts:
    yield shadow(188, 128, 313, 22)
    yield line("M262 152h24c50 0 50 100-4 104h-20", NAVY, 15)
    yield fill("M92 118V280c0 26 40 36 88 36s88-10 88-36V118z", WHITE, ROUND)
    yield fill(oval(180, 118, 88, 22), darker(WHITE, .1))
    yield within(oval(180, 118, 88, 22), [fill(oval(180, 138, 84, 22), darker(WALNUT, .35), FLAT)])
    yield line(oval(180, 118, 89, 22), NAVY, 8)


def stoneware_mug() -> Parts:
    body = "M108 112c-2 50-20 84-18 134 2 52 40 72 92 72s90-20 92-72c2-50-16-84-18-134z"
    yield shadow(190, 118, 315, 20)
    yield line("M256 158c84-26 90 92 8 100", darker(MOSS, .1), 19)
    yield patterned(body, "#dcc3a0", ROUND, [
        fill("M80 100V246c24 2 26 22 48 18s24 10 46 8 22-14 44-10 34-14 66-18V100z", MOSS),
        fill("M80 100v56c20 0 22 22 38 16s18 22 36 12 20 8 40 4 18-18 36-12 22-18 54-22v-54z", PINE, opacity=.5),
        *(fill(oval(100 + n * 53 % 165, 190 + n * 37 % 122, .9 + n % 3 * .3), INK, opacity=.35) for n in range(46))])
    yield fill(oval(182, 112, 74, 18), darker(PINE, .15), FLAT) + line(oval(182, 112, 73, 18), "#cdbf9b", 4)


def kettle() -> Parts:
    yield shadow(208, 135, 320)
    yield line("M140 290c-62 2-42-62-48-104-3-22-12-34-34-32", INK, 11)
    yield line("M258 172l44-14", INK, 9) + line("M304 156l36 96", WALNUT, 23) + line("M300 158l35 94", WHITE, 5, .14)
    yield fill(box(199, 126, 10, 20), INK) + fill(box(186, 108, 36, 24, 9), WALNUT, ROUND)
    yield fill("M156 156c6-22 90-22 96 0z", SLATE, ROUND)
    yield fill("M152 154h104q8 0 10 9l26 140q3 19-16 19H132q-19 0-16-19l26-140q2-9 10-9z", "#353b44", ROUND)
    yield line("M149 156h110", BRASS, 4)


def pan() -> Parts:
    handle, lips = "M246 180H314c44-16 68-6 68 12s-24 28-68 12H246z", oval(146, 90, 20, 16) + oval(146, 294, 20, 16)
    yield moved("translate(14 -6)", [turned(-38, [
        cast(handle + oval(146, 192, 108)), fill(handle, "#353b44", FLAT), fill(oval(358, 192, 11, 6), darker(STRAW, .08)), fill(lips, "#353b44"),
        fill(oval(146, 192, 108), "#3d444e", FLAT), fill(oval(146, 192, 99), darker(INK, .25)), fill(oval(146, 192, 84), INK, BALL),
        fill("M96 176c4-34 44-42 66-32s42 18 38 48-22 50-54 48-54-28-50-64z", WHITE, FLAT), fill(oval(144, 186, 22), "#eeab2c", BALL)])])


def knife() -> Parts:
    blade, handle = "M244 174H110C60 174 16 182-6 192c40 36 120 48 240 46q10 0 10-10z", "M252 174H380q18 0 18 18v12q0 14-16 10-20-8-50-7H252z"
    yield turned(-42, [
        cast(blade + handle), patterned(blade, STEEL, FLAT, [line("M-6 194c40 36 120 48 250 44", WHITE, 20, .6), line("M0 174h244", SLATE, 12, .2)]),
        fill(handle, "#a8683f", FLAT), fill(box(240, 173, 20, 35, 3), darker(STEEL, .12), FLAT),
        *(fill(oval(x, 191, 4.5), CREAM) for x in (288, 326, 364))], .94)
    yield leaf(262, 296, 20, 56, MOSS) + leaf(262, 296, 85, 48, MOSS) + leaf(262, 296, -45, 36, PINE)


def board() -> Parts:
    top = box(56, 94, 288, 212, 22)
    blocks = (fill(box(56 + column * 36 - row % 2 * 18, 94 + row * 26.5, 36, 26.5), WALNUT, opacity=(column * 7 + row * row * 3) % 5 * .09)
              for row in range(8) for column in range(9))
    yield turned(-8, [
        cast(box(56, 94, 288, 220, 22)), fill(box(56, 104, 288, 212, 22), darker(OAK, .28)), patterned(top, "#deb47c", FLAT, blocks),
        line(box(72, 110, 256, 180, 12), darker(WALNUT), 5, .35), cast(oval(262, 232, 28)), fill(oval(262, 232, 30), RUST, BALL),
        *(leaf(260, 228, degrees, 17, PINE) for degrees in range(0, 360, 72))])


def grinder() -> Parts:
    yield shadow(192, 120)
    yield fill(box(185, 92, 10, 50), SLATE) + line("M190 102h40c22 0 22-12 44-12h26", INK, 7) + fill(box(181, 92, 18, 16, 4), BRASS, ROUND)
    yield fill("M296 88c-20-14-14-36 4-36s24 22 4 36z", WALNUT, BALL)
    yield fill("M126 130c2 34 28 48 44 52v10h40v-10c16-4 42-18 44-52z", BRASS, ROUND) + fill(box(121, 125, 138, 8, 4), darker(BRASS, .1), ROUND)
    yield fill(box(114, 196, 152, 118), WALNUT, FLAT) + fill(box(114, 202, 152, 6), INK, opacity=.2)
    yield fill(box(102, 188, 176, 14, 5), "#a06c46", FLAT) + fill(box(100, 309, 180, 16, 5), "#a06c46", FLAT)
    yield fill(box(138, 242, 104, 54, 4), OAK, FLAT) + fill(oval(190, 269, 9), INK, BALL)
    for x, y in (302, 326), (324, 320), (78, 330):
        yield fill(oval(x, y, 10, 6.5), darker(WALNUT, .35), BALL) + line(f"M{x - 7} {y + 1}q7-4 14-2", OAK, 1.2, .7)


PICTURES = {
    "mug-1": Picture(MIST, enamel_mug, "A white enamel mug of coffee, with a dark blue rim and handle"),
    "mug-2": Picture(SAND, stoneware_mug, "A speckled stoneware mug whose green glaze has run towards its bare foot"),
    "kettle-1": Picture(BLUSH, kettle, "A black kettle with a thin, curved spout and a wooden handle"),
    "pan-24": Picture(STRAW, pan, "A black cast iron pan from above, with a fried egg in it"),
    "knife-20": Picture(SAND, knife, "A broad chef's knife with a riveted wooden handle, beside some basil"),
    "board-1": Picture(SAGE, board, "A cutting board of small oak blocks, with a groove and a tomato on it"),
    "grinder-1": Picture(MIST, grinder, "A wooden coffee grinder with a brass bowl, a crank and a drawer"),
}
