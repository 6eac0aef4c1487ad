// Display names. Events and reactions carry only user IDs.
import { type Signal, signal } from "@preact/signals";
import { node } from "../shared/node";
import type { Person } from "./types";

const namesMax = 5000;
const names = new Map<string, Signal<string>>();

function add(user: string, name: string): Signal<string> {
  if (names.size >= namesMax) names.delete(names.keys().next().value!);
  return names.set(user, signal(name)).get(user)!;
}

export function rememberName(user: string, name: string): void {
  (names.get(user) ?? add(user, name)).value = name;
}

/** The user's ID until the name is known, or if there is none. A component that calls it is rendered again with the name. */
export function nameOf(user: string): string {
  if (!names.has(user))
    void node.query("GetBvChatPresence", { user }).then((found) => (found.ok ? rememberName(user, found.value.user.name) : names.delete(user)));
  return (names.get(user) ?? add(user, "")).value || user;
}

export const labelOf = (person: Person): string => person.name || person.id;
