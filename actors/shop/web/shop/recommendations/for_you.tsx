import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";

const loaded = signal<typeof import("./recommended")>();

/** Keeps the list's code out of the first page. If the code fails to load, the page has no list. */
export function ForYou(): JSX.Element | null {
  useEffect(() => void import("./recommended").then((code) => (loaded.value = code), () => undefined), []);
  const Recommended = loaded.value?.Recommended;
  return Recommended ? <Recommended skus={[]} /> : null;
}
