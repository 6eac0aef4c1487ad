import { useEffect, useRef, useState } from "preact/hooks";
import { type Answer, type Outcome, useAnswer } from "./use_answer";

/** A filtered list can have empty pages before its end. */
const emptyPagesMax = 10;
/** Beyond this, the pages after the first are dropped, earliest first. */
const pagesMax = 50;

export interface Pages<Page, Item> extends Answer<{ first: Page; items: Item[] }> {
  /** Loads the next page. Undefined at the end of the list. */
  more: (() => void) | undefined;
}

/** A list with a `nextCursor`. `again` reloads as many pages as are shown. */
export function usePages<Page extends { nextCursor?: string }, Item>(
  fetchPage: (cursor: string | undefined, signal: AbortSignal) => Promise<Outcome<Page>>, itemsOf: (page: Page) => Item[], about: readonly unknown[],
): Pages<Page, Item> {
  const subject = JSON.stringify(about), list = useRef({ subject, wanted: 1, pages: [] as Page[], stale: false });
  if (list.current.subject !== subject) list.current = { subject, wanted: 1, pages: [], stale: false };
  const state = list.current;

  const answer = useAnswer(async (signal): Promise<Outcome<{ first: Page; items: Item[] }>> => {
    const pages = state.stale ? [] : [...state.pages];
    state.stale = false;
    for (let empty = 0; pages.length < state.wanted && (!pages.length || pages.at(-1)!.nextCursor); ) {
      const page = await fetchPage(pages.at(-1)?.nextCursor, signal);
      if (!page.ok) return page;
      if (itemsOf(page.value).length || !page.value.nextCursor || ++empty > emptyPagesMax) empty = 0;
      else state.wanted = Math.max(state.wanted, pages.length + 2);
      pages.push(page.value);
    }
    if (pages.length > pagesMax) pages.splice(1, pages.length - pagesMax);
    Object.assign(state, { pages, wanted: Math.min(state.wanted, Math.max(pages.length, 1)) });
    return { ok: true, value: { first: pages[0]!, items: pages.flatMap(itemsOf) } };
  }, about);

  return {
    ...answer,
    again: () => { state.stale = true; answer.again(); },
    more: state.pages.at(-1)?.nextCursor ? () => { state.wanted = state.pages.length + 1; answer.again(); } : undefined,
  };
}

const typingPauseMs = 250;

/** The text of a search field, once the user has paused typing. */
export function useSettled(text: string): string {
  const [settled, setSettled] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(text), typingPauseMs);
    return () => clearTimeout(timer);
  }, [text]);
  return settled;
}
