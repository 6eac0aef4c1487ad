import { useEffect, useState } from "preact/hooks";
import { useSearch } from "wouter-preact";
import { navigate } from "wouter-preact/use-browser-location";

/** A slider or a typist has come to rest. Browsers limit how often an address may change, and the node how often it is asked. */
const restMs = 200;

/** Changes parts of the query string; an empty value takes one away. */
export function changeAddress(parts: Record<string, string>, replace = true): void {
  const all = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(parts))
    if (value) all.set(name, value);
    else all.delete(name);
  navigate(`${location.pathname}${all.size ? "?" : ""}${all}`, { replace });
}

/** A part of the query string; empty if it is not there. */
export function useAddressPart(name: string): string {
  useSearch(); // renders anew; its own text has lost some of the escapes
  return new URLSearchParams(location.search).get(name) ?? "";
}

/** For a control that changes all the time: what it shows now, and how to change it. The address follows when it rests. */
export function useRestingPart(name: string, along: Record<string, string> = {}): [shown: string, change: (value: string) => void] {
  const settled = useAddressPart(name), [moving, setMoving] = useState<string>();
  useEffect(() => {
    if (moving === undefined) return undefined;
    const timer = setTimeout(() => {
      changeAddress({ [name]: moving, ...along });
      setMoving(undefined);
    }, restMs);
    return () => clearTimeout(timer);
  }, [moving]);
  return [moving ?? settled, setMoving];
}
