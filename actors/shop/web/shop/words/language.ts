import { signal } from "@preact/signals";
import { toast } from "../../../../../protocols/web/design/toasts";
import { type Dictionary, speak, t } from "../../../../../protocols/web/shared/words";
import { english } from "./english";

type Language = "en" | "de";
const chosenKey = "bv-language";

export const language = signal<Language>("en");

async function change(to: Language): Promise<boolean> {
  const words: Dictionary | undefined = to === "de" ? await import("./german").then((all) => all.german, () => undefined) : english;
  if (!words) return false;
  speak(to, words);
  language.value = to;
  return true;
}

export async function choose(to: Language): Promise<void> {
  if (await change(to)) localStorage.setItem(chosenKey, to);
  else toast(t("There is no connection."));
}

/** What he chose last, or else the first of his browser's languages that the shop has. */
export async function speakAsChosen(): Promise<void> {
  const wished = localStorage.getItem(chosenKey) ?? navigator.languages.find((one) => /^(en|de)\b/.test(one));
  if (!(wished?.startsWith("de") && (await change("de")))) await change("en");
}

/** The name of a category, an option or an attribute. The catalogue has these in one language; a dictionary knows common ones. */
export const term = (name: string): string => t(name.charAt(0).toUpperCase() + name.slice(1));
