// What a view shows stands in its address.
import { useLocation, useSearch } from "wouter-preact";

export type Changes = Record<string, string | undefined>;

export interface Query {
  get: (name: string) => string;
  /** This view's address with these changes; on its first page, unless they name a `cursor`. */
  href: (changes: Changes) => string;
  go: (changes: Changes, replace?: boolean) => void;
}

export function useQuery(): Query {
  useSearch(); // only to hear of changes: it decodes what URLSearchParams would decode again
  const [, navigate] = useLocation(), now = new URLSearchParams(location.search);
  const href = (changes: Changes): string => {
    const kept = Object.entries<string | undefined>({ ...Object.fromEntries(now), cursor: undefined, ...changes }).filter((pair): pair is [string, string] => !!pair[1]);
    return location.pathname + (kept.length ? `?${new URLSearchParams(kept)}` : "");
  };
  return { get: (name) => now.get(name) ?? "", href, go: (changes, replace = false) => navigate(href(changes), { replace }) };
}
