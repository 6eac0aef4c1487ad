import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";

/** For what takes another's place: `autofocus` counts only when a page or a dialog opens. */
export function useFocus<Focused extends HTMLElement>(wanted = true): RefObject<Focused> {
  const element = useRef<Focused>(null);
  useEffect(() => void (wanted && element.current?.focus()), []);
  return element;
}
