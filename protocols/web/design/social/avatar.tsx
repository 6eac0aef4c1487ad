import type { JSX } from "preact";
import "./social.css";

const tones = ["good", "warn", "bad", "info"];
const initialOf = (name: string): string => (name.match(/[\p{L}\p{N}]\p{M}*/u)?.[0] ?? [...name][0] ?? "?").toUpperCase();

/** Decoration: the name must be next to it. The colour depends on `id`, so it survives a change of name. */
export function Avatar({ id, name, online, children }: { id: string; name: string; online?: boolean | undefined; children?: JSX.Element }): JSX.Element {
  const hash = [...id].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) % 1009, 0);
  return <span class={`avatar ${children ? "neutral" : tones[hash % tones.length]}${online ? " online" : ""}`} aria-hidden="true" data-initial={children ? "" : initialOf(name)}>{children}</span>;
}
