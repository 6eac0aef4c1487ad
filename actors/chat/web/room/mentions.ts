// The node cannot read a message's text, so the page sends the mentioned users as a list.
import type { Person } from "../types";

const wordCharacter = /^[\p{L}\p{N}]/u;

/** The incomplete mention that ends at the caret, without its @. */
export const partialMention = (beforeCaret: string): string | undefined => /(?:^|[^\w@])@([^\s@]{0,30})$/u.exec(beforeCaret)?.[1];

/** The users whose `@name` is in the text. The longest name wins; of equal names, the first in `people`. */
export function mentionedIn(text: string, people: readonly Pick<Person, "id" | "name">[]): string[] {
  const named = people.map(({ id, name }) => ({ id, name: name || id })).sort((first, second) => second.name.length - first.name.length);
  const found = [...text.matchAll(/(?<![\w@])@/g)].flatMap(({ index }) => {
    const rest = text.slice(index + 1);
    return named.find(({ name }) => rest.startsWith(name) && !wordCharacter.test(rest.slice(name.length)))?.id ?? [];
  });
  return [...new Set(found)];
}
