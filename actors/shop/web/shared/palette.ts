// Derives the storefront's colours from the merchant's choice. Each is mixed with black or white until text on it, or
// in it, has a contrast of 4.5:1 (WCAG 2, "relative luminance").

type Rgb = readonly number[];
const black: Rgb = [0, 0, 0], white: Rgb = [255, 255, 255];

/** The accent of design/tokens.css. */
export const defaultAccent = "#14634f";

/** The text colours of design/tokens.css are readable on backgrounds within these limits, and so is an accent within these. */
const light = { washMin: 0.86, accentMax: 0.145 }, dark = { washMax: 0.027, accentMin: 0.32 };
const mixSteps = 100;

const parse = (hex: string): Rgb => [1, 3, 5].map((at) => parseInt(hex.slice(at, at + 2), 16));
const format = (colour: Rgb): string => `#${colour.map((channel) => channel.toString(16).padStart(2, "0")).join("")}`;
const mix = (from: Rgb, to: Rgb, share: number): Rgb => from.map((channel, at) => Math.round(channel + (to[at]! - channel) * share));

function luminance(colour: Rgb): number {
  const [red, green, blue] = colour.map((channel) => (channel <= 10 ? channel / 255 / 12.92 : ((channel / 255 + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red! + 0.7152 * green! + 0.0722 * blue!;
}

function mixUntil(from: Rgb, to: Rgb, fits: (luminance: number) => boolean): Rgb {
  for (let step = 0; step < mixSteps; ++step) {
    const mixed = mix(from, to, step / mixSteps);
    if (fits(luminance(mixed))) return mixed;
  }
  return to;
}

export type Palette = Record<`${"light" | "dark"}-${"accent" | "hover" | "wash"}`, string>;

/** Colours are `#rrggbb`, or empty for the default. */
export function paletteOf(accentColour: string, bannerColour: string): Palette {
  const accent = parse(accentColour || defaultAccent), banner = bannerColour ? parse(bannerColour) : accent;
  const onLight = mixUntil(accent, black, (value) => value <= light.accentMax), onDark = mixUntil(accent, white, (value) => value >= dark.accentMin);
  return {
    "light-accent": format(onLight),
    "light-hover": format(mix(onLight, black, 0.22)),
    "light-wash": format(mixUntil(banner, white, (value) => value >= light.washMin)),
    "dark-accent": format(onDark),
    "dark-hover": format(mix(onDark, white, 0.25)),
    "dark-wash": format(mixUntil(banner, black, (value) => value <= dark.washMax)),
  };
}
