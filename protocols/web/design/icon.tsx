import type { JSX } from "preact";

/** Paths on a grid of 24, drawn as lines. An application keeps those that it alone needs. */
export const person = "M12 12a4 4 0 1 0 0-8 4 4 0 0 0 0 8zM4.5 20.5c.8-3.5 3.7-5.5 7.5-5.5s6.7 2 7.5 5.5";
export const cross = "M6 6l12 12M18 6L6 18";
export const tick = "M5 12.5l4.5 4.5L19 7.5";
export const plus = "M12 5v14M5 12h14";
export const lens = "M10.5 17a6.5 6.5 0 1 0 0-13 6.5 6.5 0 0 0 0 13zM15.5 15.5L20 20";
export const bars = "M4 7h16M4 12h16M4 17h16";

/** Says nothing to a screen reader: what has it needs words of its own. */
export const Icon = ({ of }: { of: string }): JSX.Element => (
  <svg class="icon" viewBox="0 0 24 24" aria-hidden="true"><path d={of} /></svg>
);
