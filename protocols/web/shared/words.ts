// Texts are written in English where they are used; a dictionary has them in another language.
import { signal } from "@preact/signals";

export type Dictionary = Readonly<Record<string, string>>;

/** For `Intl`: the browser's kind of the language that is spoken. */
export const locale = signal(localeOf("en"));
const dictionary = signal<Dictionary>({});

function localeOf(language: string): string {
  return navigator.languages.find((one) => /^[a-z]+(-[A-Z]{2})?$/.test(one) && one.split("-")[0] === language) ?? language;
}

export function speak(language: string, words: Dictionary): void {
  document.documentElement.lang = language;
  locale.value = localeOf(language);
  dictionary.value = words;
}

/** `t("{count} left", { count })` */
export function t(text: string, values: Readonly<Record<string, string | number>> = {}): string {
  const said = Object.hasOwn(dictionary.value, text) ? dictionary.value[text]! : text;
  return said.replace(/\{(\w+)\}/g, (whole, name: string) => String(values[name] ?? whole));
}

/** The node's messages begin small and have no full stop. */
export const sentence = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1) + (/[.!?]$/.test(text) ? "" : ".");
