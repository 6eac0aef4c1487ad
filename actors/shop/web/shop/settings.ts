// The merchant's storefront settings. They come with the page, so that a visitor never sees the defaults first.
import { computed, effect, signal } from "@preact/signals";
import type { BvStorefrontView } from "../../../../protocols/web/shared/client";
import { paletteOf } from "../shared/palette";
import { pictureAddress } from "../shared/pictures";
import { start } from "../../../../protocols/web/shared/who";
import { reader } from "./asking";

const logoWidth = 480;

export const settings = signal(start.frame as BvStorefrontView.BvStorefrontFrame | undefined);

export const logo = computed(() => {
  const id = settings.value?.appearance.logo;
  return id ? pictureAddress(id, logoWidth) : undefined;
});

/** The content security policy forbids inline styles, but allows properties that a script sets. */
function applyColours(): void {
  const { accentColour = "", bannerColour = "" } = settings.value?.appearance ?? {}, root = document.documentElement;
  if (!accentColour && !bannerColour) return;
  for (const [name, colour] of Object.entries(paletteOf(accentColour, bannerColour))) root.style.setProperty(`--${name}`, colour);
  root.classList.add("branded");
}

function applyIcon(): void {
  if (logo.value) document.querySelector('link[rel="icon"]')?.setAttribute("href", logo.value);
}

export function applySettings(): void {
  effect(applyColours);
  effect(applyIcon);
  // The page lacks them if the node rejected the query at that moment.
  if (!settings.value) void reader().query("GetBvStorefrontFrame", {}).then((response) => response.ok && (settings.value = response.value));
}
