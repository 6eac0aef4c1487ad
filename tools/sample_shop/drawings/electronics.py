"""What has a plug or a battery."""
from .shapes import (BALL, BLUSH, CREAM, FLAT, GREY, INK, MIST, MOSS, NAVY, OCHRE, PINE, ROSE, ROUND, RUST, SAGE, SAND, SKY, SLATE, STEEL, STONE, STRAW, WALNUT, WHITE,
                     Parts, Picture, box, cast, darker, fill, line, moved, oval, patterned, shadow, turned, within)

KEY = 24
ROWS: list[list[float]] = [[1] * 13, [1.5, *[1] * 10, 1.5], [1.75, *[1] * 9, 2.25], [2, *[1] * 11], [1.25, 1.25, 1.25, 5.25, 1, 1, 1, 1]]
KEY_COLOURS = {(0, 0): RUST, (2, 10): OCHRE, (4, 3): WHITE}


def keys() -> Parts:
    for row, widths in enumerate(ROWS):
        for column, width in enumerate(widths):
            x, y = 45 + KEY * sum(widths[:column]), 138 + KEY * row
            colour = KEY_COLOURS.get((row, column), "#9db096" if width > 1 or row == 4 else WHITE)
            yield fill(box(x, y, KEY * width - 2, KEY - 2, 4), darker(colour, .17)) + fill(box(x + 2, y + 1, KEY * width - 6, KEY - 7, 3), colour)


def keyboard() -> Parts:
    yield turned(-14, [
        line("M110 130c0-60 70-20 110-44s20-80 60-130", SLATE, 5), cast(box(34, 127, 332, 146, 12)), fill(box(34, 131, 332, 143, 12), darker(CREAM, .2)),
        fill(box(34, 127, 332, 140, 12), CREAM, FLAT), fill(box(42, 135, 316, 124, 5), SLATE), *keys()], .93)


def mouse() -> Parts:
    shell = "M76 288c-4-30 30-60 56-110 22-44 40-82 76-80 60 4 112 110 116 180 2 30-40 38-120 38s-124-6-128-28z"
    yield shadow(200, 165, 310, 20)
    yield patterned(shell, "#414955", BALL, [
        fill("M60 300c50-20 96-36 104-96 6-46 14-84 40-110H60z", darker(INK, .1)), line("M70 296c44-18 86-34 94-92 6-46 14-84 40-110", STEEL, 4),
        line("M222 100c14 36 20 84 16 124M168 216q64 20 144-6", darker(INK), 2.5), line("M60 290q140 40 280-4", darker(INK), 12),
        line("M146 184l-6 18M135 216l-8 14", GREY, 8)])
    yield line("M233 140l4 34", darker(INK), 20) + line("M233 140l4 34", OCHRE, 12)


def headphones() -> Parts:
    yield shadow(200, 135, 328) + line("M112 300c0 44 50 40 90 36s110-10 150 6", INK, 4)
    yield line("M92 226V186a108 112 0 0 1 216 0v40", STEEL, 8) + line("M105 140a106 110 0 0 1 190 0", INK, 20) + line("M132 116a98 100 0 0 1 136 0", WALNUT, 13)
    cup = [fill(box(118, 188, 42, 128, 21), WALNUT, ROUND), fill(box(86, 198, 42, 108, 18), INK, ROUND), fill(box(120, 196, 6, 112, 3), STEEL),
           line("M92 190v60", STEEL, 8), fill(oval(92, 252, 8), STEEL, BALL), fill(box(84, 166, 16, 28, 4), INK)]
    for side in "", "matrix(-1 0 0 1 400 0)":
        yield moved(f"{side} rotate(-5 92 180)", cup)


def plug(x: float, y: float, degrees: float) -> str:
    return moved(f"translate({x} {y}) rotate({degrees})", [
        cast(box(-15, -52, 30, 52, 7)), fill(box(-11, -74, 22, 28, 5), STEEL, ROUND), fill(box(-8, -4, 16, 16, 3), INK), fill(box(-16, -52, 32, 52, 7), SLATE, ROUND)])


def cable() -> Parts:
    for coil in "M104 140v84c0 130 190 130 190 14", oval(202, 228, 90, 84), oval(198, 236, 76, 72), "M296 136v92c0 126-174 118-174 8":
        yield moved("translate(3 6)", [line(coil, "#321", 16, .07)])
        yield line(coil, darker(RUST, .22), 13) + line(coil, RUST, 10) + line(coil, ROSE, 3.5, .7, "1 7")
    yield plug(104, 134, 0) + plug(296, 134, 0)


def hub() -> Parts:
    case = box(60, 152, 290, 100, 16)
    ports = (fill(box(x, 176, 20, 48, 3), INK) + fill(box(x + 4, 181, 6, 38, 1), SKY) + fill(oval(x + 10, 237, 3), MOSS) for x in range(84, 320, 37))
    yield turned(-28, [
        line("M60 202c-60 0-50 96 20 96h70", INK, 8), fill(box(44, 193, 20, 18, 3), INK), plug(156, 298, 90),
        cast(case), fill(box(60, 160, 290, 100, 16), darker(STEEL, .28)), fill(case, STEEL, FLAT), *ports], .92)


def monitor() -> Parts:
    screen = box(57, 87, 286, 166, 2)
    yield shadow(200, 105) + fill("M178 250h44l6 68h-56z", STEEL, ROUND) + fill(box(177, 260, 46, 14), INK, opacity=.15) + fill(box(140, 315, 120, 10, 5), STEEL, FLAT)
    yield fill(box(50, 80, 300, 188, 8), STEEL) + fill(box(50, 80, 300, 180, 8), INK)
    yield patterned(screen, "#f2cfa8", FLAT, [
        fill(oval(258, 156, 32), RUST), fill("M50 196l80-64 70 62 40-18 110 44v40H50z", SKY), fill("M50 224q70-40 150-8t150-18v62H50z", NAVY),
        fill("M50 240q110-14 170 2t130-6v24H50z", darker(NAVY, .3)), fill("M57 87h130L97 253H57z", WHITE, opacity=.1)])


def drive() -> Parts:
    case = box(122, 112, 156, 216, 26)
    yield turned(14, [
        line("M200 70c0-50 90-40 130 0s30 120 110 130", INK, 7), fill(box(187, 68, 26, 42, 6), SLATE, ROUND), fill(box(191, 108, 18, 6), STEEL), cast(case),
        fill(case, OCHRE, FLAT), patterned(box(130, 120, 140, 200, 19), NAVY, FLAT, [line("".join(f"M130 {y}h140" for y in range(190, 320, 14)), darker(NAVY, .3), 4)]),
        fill(oval(244, 146, 10), OCHRE), fill(oval(244, 146, 6), darker(STONE, .08)), fill(box(150, 143, 18, 5, 2.5), SKY)])


def radio() -> Parts:
    holes = (fill(oval(x, y, 3), darker(WALNUT, .3)) for x in range(92, 210, 12) for y in range(186, 304, 12) if (x - 146) ** 2 + (y - 240) ** 2 < 50 ** 2)
    yield shadow(200, 170) + line("M290 156L150 72", STEEL, 4) + line("M290 156l-62-37", GREY, 7) + fill(oval(150, 72, 6), GREY, BALL)
    yield fill(box(92, 148, 34, 14, 3) + box(280, 148, 20, 14, 3) + box(94, 316, 30, 9, 3) + box(276, 316, 30, 9, 3), INK)
    yield fill(box(66, 158, 268, 162, 24), RUST, FLAT) + fill(oval(146, 240, 60), CREAM, FLAT) + within(oval(146, 240, 60), holes)
    yield fill(box(222, 182, 92, 44, 7), CREAM) + line("".join(f"M{232 + n * 8} 216v-{8 if n % 3 else 16}" for n in range(10)), SLATE, 1.5) + line("M276 188v32", PINE, 3)
    yield fill(oval(286, 272, 26), CREAM, BALL) + line("M286 272l11-14", INK, 3) + fill(oval(236, 282, 13), INK, BALL)


PICTURES = {
    "keys-75": Picture(BLUSH, keyboard, "A compact keyboard with white and pale green keys"),
    "mouse-1": Picture(SAGE, mouse, "A tall, dark mouse with a yellow wheel and a rest for the thumb"),
    "phones-1": Picture(STRAW, headphones, "Black headphones with brown cushions and a cable"),
    "cable-c1": Picture(MIST, cable, "A coiled, braided red cable with two grey plugs"),
    "hub-7": Picture(SAND, hub, "An aluminium hub with seven ports in a row"),
    "monitor-27": Picture(MIST, monitor, "A monitor on a silver stand that shows mountains at sunset"),
    "ssd-2t": Picture(STONE, drive, "A ribbed blue drive in a yellow bumper, with its cable"),
    "radio-1": Picture(SAGE, radio, "A red radio with a round speaker, a dial and an aerial"),
}
