// One GraphQL query returns a page of the home feed with everything that the screen shows.
import { request } from "../../../../protocols/web/shared/node";
import type { Outcome } from "../../../../protocols/web/shared/use_answer";
import type { Home } from "../types";

export type Order = "CHRONOLOGICAL" | "RANKED";
/** GraphQL returns null where REST omits a field. */
export type HomePage = Omit<Home, "me" | "lag">;

const timeoutMs = 15_000;
const statusOfKind: Record<string, number> = { invalid: 400, unauthenticated: 401, forbidden: 403, not_found: 404 };

const query = `query Home($order: BvFeedOrder, $cursor: String) {
  page: getBvFeedHome(order: $order, cursor: $cursor) {
    entries { promoted post { author postId authorName text at edited likes comments liked revision promoted link } sale { ...Sale } }
    olderCursor newerCursor hasNewer resumeCursor experiment ticker { ...Sale }
  }
}
fragment Sale on BvFeedSale { saleId productId sku name price { minor currency } until quota left }`;

interface Response {
  data?: { page: HomePage | null } | null;
  errors?: { message: string; extensions?: { code?: string; kind?: string } }[];
}

export async function fetchHome(order: Order, cursor: string | undefined): Promise<Outcome<HomePage>> {
  try {
    const response = await request("/api/graphql", {
      method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ query, variables: { order, cursor } }), signal: AbortSignal.timeout(timeoutMs),
    });
    const { data, errors: [error] = [] } = (await response.json()) as Response;
    if (data?.page) return { ok: true, value: data.page };
    const status = response.ok ? (statusOfKind[error?.extensions?.kind ?? ""] ?? 503) : response.status;
    return { ok: false, status, code: error?.extensions?.code ?? "bad_answer", detail: error?.message ?? "the feed could not be loaded" };
  } catch (fault) {
    return { ok: false, status: 0, code: "node_unreachable", detail: String(fault) };
  }
}
