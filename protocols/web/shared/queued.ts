// The items of an outbox.

export interface Queued<Content> {
  id: string;
  order: number;
  content: Content;
  rejection?: string | undefined;
  /** The failed attempt may have taken effect, so the text must not be sent under another ID. */
  unsure?: boolean | undefined;
}

/** Undefined for a stored value that is not an item. */
export function parseQueued<Content extends { text: string }>(stored: string | null): Queued<Content> | undefined {
  try {
    const item = JSON.parse(stored ?? "") as Queued<Content>;
    return typeof item.id === "string" && typeof item.order === "number" && typeof item.content.text === "string" ? item : undefined;
  } catch {
    return undefined;
  }
}

/** After 401, the item waits for the same user's next login. */
export function failureOf(status: number): "temporary" | "rejected" | "unsure" {
  if ([0, 401, 408, 429, 502, 503, 504].includes(status)) return "temporary";
  return status >= 400 && status < 500 ? "rejected" : "unsure";
}
