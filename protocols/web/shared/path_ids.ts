import { useParams } from "wouter-preact";

/** The router leaves the escapes of such characters as # : and @ in. No id has a % of its own. */
export const idOf = (segment: string): string => segment.replace(/%[2-7][0-9a-f]/gi, decodeURIComponent);

/** The `:id` of the route. */
export const useIdInPath = (): string => idOf(useParams<{ id: string }>().id ?? "");
