// Who looks at the page, as the node has written it into the page (protocols/web/README.md).

interface Start {
  /** Auth mode `dev`. */
  believesNames: boolean;
  /** How the visitor is known: "cookie", or "nothing". */
  proof: string;
  principal: string;
  roles: string[];
  scopes: string[];
  /** The provider of card payments: "mock", "stripe" or "soap". Empty if no application takes payments. */
  paymentProvider: string;
  /** Present if new IDs should get a placement key. */
  placementKeys?: "generated";
  /** Those that the node serves and the visitor has a scope for. */
  applications: { address: string; title: string }[];
  /** The answer to the page's `bv-first`, at the application's own address. */
  first?: unknown;
  /** The result of the page's `bv-frame`. */
  frame?: unknown;
}

export const start = JSON.parse(document.getElementById("bv-start")?.textContent ?? "") as Start;

// Each application remembers a name of its own: whoever tries them is a customer in one tab and staff in the next.
const nameKey = `bv-name:${location.pathname.split("/")[1]}`;

function believedName(): string {
  const usual = document.querySelector<HTMLMetaElement>('meta[name="bv-name"]')?.content ?? "visitor";
  return localStorage.getItem(nameKey) ?? usual;
}

/** The principal. */
export const me = start.believesNames ? believedName() : start.principal;
export const isGuest = start.roles.includes("guest");
export const loggedIn = start.believesNames || (start.proof !== "nothing" && !isGuest);

/** False if the page's application is off, or the visitor has no scope for it. */
export const hasPage = (address: string): boolean => start.applications.some((page) => page.address === address);

/** No money is collected. */
export const simulatesPayments = start.paymentProvider === "mock";

/** Whether to offer something; the node decides. "order:read" is met by "order:read:any" too. */
export function may(scope: string): boolean {
  const any = scope.endsWith(":any"), enough = any ? [scope, "*:any"] : [scope, `${scope}:any`, "*", "*:any"];
  return start.scopes.some((one) => enough.includes(one));
}

/** Leads back to this view. */
export const loginAddress = (): string => `/auth/login?next=${encodeURIComponent(location.pathname + location.search)}`;

/** Where names are believed. Nothing of the one before stays on the page. */
export function become(name: string): void {
  localStorage.setItem(nameKey, name);
  location.reload();
}
