import { useState } from "preact/hooks";
import { me } from "./who";

/** Text that survives navigation and a reload of this tab. Give the component a new `key` when `name` changes. */
export function useDraft(name: string): [string, (text: string) => void] {
  const key = `bv-draft/${me}/${name}`, [draft, setDraft] = useState(() => sessionStorage.getItem(key) ?? "");
  return [draft, (text) => {
    setDraft(text);
    try {
      if (text) sessionStorage.setItem(key, text);
      else sessionStorage.removeItem(key);
    } catch {
      // The storage is full. The text is still in its field.
    }
  }];
}
