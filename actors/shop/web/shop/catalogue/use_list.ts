// The list that is shown. It outlives its view: who comes back from a product finds it as he left it.
import { signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import type { Browse, Problem } from "../../../../../protocols/web/shared/client";
import { kept } from "../../../../../protocols/web/shared/offline";
import { useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { start } from "../../../../../protocols/web/shared/who";
import { reader } from "../asking";
import { language } from "../words/language";
import { remember } from "./articles";
import { searchOf } from "./wishes";

const freshForMs = 60_000;

interface Shown {
  /** The language and the wishes. */
  subject: string;
  page: Browse.SearchPage;
  at: number;
}

const shown = signal<Shown | undefined>(start.first ? { subject: "en?", page: start.first as Browse.SearchPage, at: kept ? 0 : Date.now() } : undefined);
let left: { subject: string; scrolled: number } | undefined, wentBack = false;
addEventListener("popstate", () => (wentBack = true));

export interface List {
  /** While another one is asked for, the one before. */
  page: Browse.SearchPage | undefined;
  current: boolean;
  problem: Problem<unknown> | undefined;
  again: () => void;
  /** Adds the next page; false if that did not come. */
  more: () => Promise<boolean>;
}

export function useList(wishes: URLSearchParams): List {
  const subject = `${language.value}?${wishes}`, search = { ...searchOf(wishes), language: language.value }, adding = useAct();
  const answer = useAnswer<unknown>(async (signal) => {
    if (shown.value?.subject === subject && Date.now() - shown.value.at < freshForMs) return { ok: true, value: true };
    const told = await reader().query("SearchCatalogue", search, { signal });
    if (told.ok && !signal.aborted) shown.value = { subject, page: told.value, at: Date.now() };
    return told;
  }, [subject]);

  async function more(): Promise<boolean> {
    const before = shown.value!, next = await adding.run(() => reader().query("SearchCatalogue", { ...search, cursor: before.page.nextCursor }));
    if (!next || shown.value !== before) return false;
    shown.value = { subject, page: { ...next, items: [...before.page.items, ...next.items] }, at: Date.now() };
    return true;
  }

  const current = shown.value?.subject === subject, spoken = shown.value?.subject.startsWith(language.value);
  const page = current || (spoken && !answer.problem) ? shown.value?.page : undefined;
  useEffect(() => remember(page?.items ?? []), [page]);
  useEffect(() => {
    if (left?.subject === subject && wentBack) scrollTo(0, left.scrolled);
  }, []);
  return { page, current, problem: current ? adding.problem : answer.problem, again: answer.again, more };
}

/** When he opens a product of the list. */
export function noteScroll(): void {
  left = { subject: shown.value!.subject, scrolled: scrollY };
  wentBack = false;
}
