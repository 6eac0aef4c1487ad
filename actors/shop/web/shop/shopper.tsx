// Whose cart this is. A visitor is nobody until he puts something into it; then he becomes a guest.
import { signal } from "@preact/signals";
import type { FunctionComponent } from "preact";
import { useEffect } from "preact/hooks";
import { request } from "../../../../protocols/web/shared/node";
import { kept } from "../../../../protocols/web/shared/offline";
import { me, start } from "../../../../protocols/web/shared/who";

const atFirst = start.believesNames || start.proof !== "nothing" ? me : "";
const latestKey = "bv-shopper";

/** His principal; empty while he is nobody. */
export const shopper = signal(atFirst);

/** Opened without a network, where people log in: he may be anybody. */
export const unrecognized = kept && !start.believesNames;

/** Gives the status of HTTP, 0 if no answer came. Who has a cookie by now stays who he is. */
export async function becomeGuest(): Promise<number> {
  const ask = async (): Promise<number> => {
    const answer = await request("/auth/guest", { method: "POST", body: new URLSearchParams() });
    if (answer.ok) localStorage.setItem(latestKey, (shopper.value = ((await answer.json()) as { principal: string }).principal));
    return answer.status;
  };
  // Two tabs that asked at once would become two guests.
  return (navigator.locks?.request(latestKey, ask) ?? ask()).catch(() => 0);
}

/** When another tab finds that somebody else is here now, this one shows no more of who was before. */
export function watchShopper(): void {
  if (unrecognized) return;
  localStorage.setItem(latestKey, shopper.value);
  addEventListener("storage", ({ key, newValue }) => key === latestKey && newValue !== shopper.value && location.reload());
}

/** For a view that asks what he may: the node says that in the page, so one who has become a guest since needs a new page. */
export const withRights = <Props extends object>(View: FunctionComponent<Props>): FunctionComponent<Props> => (props) => {
  const outdated = shopper.value !== atFirst;
  useEffect(() => void (outdated && location.reload()), [outdated]);
  return outdated ? null : <View {...props} />;
};
