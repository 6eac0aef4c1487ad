"""The desk, and what is on it."""
from .shapes import (BALL, BLUSH, BRASS, CREAM, FLAT, GREY, INK, MIST, MOSS, NAVY, OAK, OCHRE, PINE, ROUND, RUST, SAGE, SAND, SLATE, STEEL, STONE, STRAW, WHITE,
                     Parts, Picture, box, cast, darker, fill, glow, leaf, line, moved, oval, shadow, turned)


def lamp() -> Parts:
    yield shadow(146, 92) + glow(268, 196, 92)
    yield line("M146 306L94 196l92-100", BRASS, 9) + line("M186 96l26 8", BRASS, 9)
    yield fill(oval(94, 196, 12) + oval(186, 96, 11), PINE) + fill(oval(94, 196, 4) + oval(186, 96, 4), BRASS)
    yield fill("M86 325v-6c0-14 30-20 60-20s60 6 60 20v6z", PINE, ROUND)
    yield moved("translate(222 96) rotate(-28)", [
        fill(oval(0, 82, 22), WHITE), fill(box(-18, -18, 36, 44, 9), PINE, ROUND), fill("M-68 82c0-84 136-84 136 0z", PINE, ROUND), line("M-68 82H68", BRASS, 4)])


def chair() -> Parts:
    yield shadow(200, 125, 336)
    yield line("M200 298l-52 4M200 298l52 4", SLATE, 8) + line("M114 318l86-20 86 20M200 298v26", INK, 10)
    yield fill(oval(114, 330, 9) + oval(286, 330, 9) + oval(200, 336, 9) + oval(148, 312, 7) + oval(252, 312, 7), INK)
    yield fill(box(194, 246, 12, 40), STEEL, ROUND) + fill(box(190, 274, 20, 30, 3), INK, ROUND) + fill(box(187, 180, 26, 50), INK)
    yield line("M150 246c-32 0-34-12-34-64M250 246c32 0 34-12 34-64", INK, 7) + fill(box(100, 174, 34, 12, 6) + box(266, 174, 34, 12, 6) + box(150, 238, 100, 14, 6), INK)
    yield fill("M168 56h64q26 0 28 28l4 80q0 30-30 30h-68q-30 0-30-30l4-80q2-28 28-28z", RUST, BALL)
    yield line("M150 104q50 8 100 0M148 148q52 8 104 0", darker(RUST), 2, .7)
    yield fill("M150 206h100q18 0 24 20 2 18-16 18H142q-18 0-16-18 6-20 24-20z", RUST, FLAT) + fill(box(126, 224, 148, 21, 10), darker(RUST, .13), ROUND)


def desk() -> Parts:
    yield shadow(200, 180, 324, 14) + fill(box(96, 168, 208, 12), darker(WHITE, .2))
    for x in 96, 304:
        yield fill(box(x - 6, 164, 12, 80), darker(WHITE, .08), ROUND) + fill(box(x - 9, 234, 18, 84), WHITE, ROUND) + fill(box(x - 30, 314, 60, 11, 5), WHITE, FLAT)
    yield fill("M68 138h264l26 18H42z", "#e2bd88", FLAT) + fill(box(42, 155, 316, 13, 3), darker(OAK, .08)) + fill(box(314, 168, 28, 8, 2), INK)
    yield fill(box(132, 82, 94, 62, 5), SLATE, FLAT) + fill(box(137, 87, 84, 52, 2), NAVY, FLAT) + fill("M132 143h94l10 7H122z", STEEL)
    yield leaf(290, 126, -36, 42, MOSS) + leaf(290, 126, 34, 40, MOSS) + leaf(290, 126, 0, 54, PINE) + fill("M275 122h30l-4 27h-22z", RUST, ROUND)


def pen() -> Parts:
    barrel, cap, nib = "M150 183H350q28 2 28 17t-28 17H150z", "M170 246H300q26 2 26 19t-26 19H170z", "M94 190q-10 0-20-5-24 9-52 15 28 6 52 15 10-5 20-5z"
    yield moved("translate(-6 -12)", [turned(-40, [
        cast(barrel + cap + nib + box(92, 187, 60, 26)), fill(nib, BRASS, FLAT), line("M26 200h42", darker(BRASS, .5), 1.5), fill(oval(68, 200, 3), darker(BRASS, .5)),
        fill("M92 186q14 4 60-1v30q-46-5-60-1z", INK), fill(barrel + cap, PINE), line("M168 191H346M196 254h102", WHITE, 4, .22),
        fill(box(148, 182, 8, 36) + box(338, 183, 4, 34) + box(170, 245, 12, 40), BRASS), line("M304 267h-84", BRASS, 7), fill(oval(220, 267, 6), BRASS)], .98)])


def ink() -> Parts:
    glass = "M166 146h68v14q56 8 58 44v100q0 21-21 21H129q-21 0-21-21V204q2-36 58-44z"
    yield shadow(200, 135) + fill(glass, "#b7c5cf", ROUND)
    yield fill("M117 200q0-6 4-10h158q4 4 4 10v96q0 12-12 12H129q-12 0-12-12z", darker(NAVY, .25), ROUND) + line("M126 184q10-12 32-15M129 208v84", WHITE, 4, .4)
    yield fill(box(154, 88, 92, 60, 8), INK, ROUND) + line("".join(f"M{x} 97v36" for x in range(164, 240, 9)), GREY, 1.5, .5) + fill(box(154, 140, 92, 8, 2), BRASS, ROUND)
    yield fill(box(154, 212, 92, 76, 5), CREAM, FLAT) + fill("M200 224c8 14 17 22 17 34a17 17 0 0 1-34 0c0-12 9-20 17-34z", NAVY)


def closed_notebook() -> Parts:
    cover = box(110, 72, 180, 250, 12)
    yield turned(7, [
        cast(cover), fill("M146 310h14v40l-7-7-7 7z", RUST), fill(box(110, 80, 181, 248, 12), darker(OCHRE, .25)), fill(box(114, 76, 174, 249, 10), CREAM),
        fill(cover, OCHRE, FLAT), line("M123 73v248", darker(OCHRE), 2), fill(box(258, 71, 11, 257, 2), INK),
        fill(box(148, 112, 86, 48, 4), CREAM), line("M158 130h66M158 145h66", GREY, 2, dashes="0 6")])


def open_notebook() -> Parts:
    cover = box(50, 92, 300, 216, 9)
    squares = "".join(f"M{x} 110v180" for x in range(68, 340, 12)) + "".join(f"M68 {y}h264" for y in range(110, 300, 12))
    yield turned(-6, [
        cast(cover), fill(cover, NAVY), fill(box(57, 98, 143, 204, 6), WHITE, FLAT), fill(box(200, 98, 143, 204, 6), WHITE, FLAT), line(squares, NAVY, .7, .22),
        line("M200 99v202", INK, 2, .25), fill("M200 98h7l10 234-6-6-6 7z", RUST), line("M80 254l24-36 24 12 24-60 24-24M80 134v132h96", NAVY, 2.5),
        turned(22, [cast(box(272, 96, 13, 150)), fill(box(272, 96, 13, 150, 2), OCHRE, ROUND), fill("M272 245h13l-6.5 24z", OAK), fill("M276 260h5l-2.5 10z", INK)])])


def trays() -> Parts:
    yield shadow(200, 180, 304, 20)
    for y in 304, 226:
        yield moved(f"translate(0 {y})", [
            fill("M98-118h204l40 70V0H58v-48z", darker(RUST, .25)), fill("M98-118h204v40H98z", darker(RUST, .12)),
            fill("M108-90h184l36 72H72z", darker(CREAM, .1)), fill("M112-98l182 2 30 68-250-4z", WHITE, FLAT), line("M132-84h90M126-72h146M120-60h158", STEEL, 3),
            fill("M58-48h66q10 0 14 10l4 10q4 10 14 10h88q10 0 14-10l4-10q4-10 14-10h66V-6q0 6-6 6H64q-6 0-6-6z", RUST, FLAT), line("M60-47l39-70h202l39 70", RUST, 4)])


PICTURES = {
    "lamp-1": Picture(BLUSH, lamp, "A lit desk lamp with a dark green shade on a jointed brass arm"),
    "chair-1": Picture(STONE, chair, "A rust red office chair with armrests, on castors"),
    "desk-160": Picture(SAGE, desk, "A raised desk with an oak top on white legs, with a laptop and a plant"),
    "pen-1": Picture(SAND, pen, "A dark green fountain pen with a golden nib, beside its cap"),
    "ink-1": Picture(STRAW, ink, "A glass bottle of dark blue ink with a black cap"),
    "note-a5": Picture(MIST, closed_notebook, "A yellow notebook with a black elastic band and a red ribbon"),
    "note-a4": Picture(BLUSH, open_notebook, "An open blue notebook with squared pages and a pencil"),
    "tray-1": Picture(SAND, trays, "Two rust red paper trays, one on the other, with sheets in them"),
}
