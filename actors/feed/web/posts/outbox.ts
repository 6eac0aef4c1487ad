import { connect, type Problem } from "../../../../protocols/web/shared/client";
import { request } from "../../../../protocols/web/shared/node";
import { openOutbox } from "../../../../protocols/web/shared/outbox";
import { me, start } from "../../../../protocols/web/shared/who";
import { showOwnPost } from "../home/timeline";
import { myEntity, type PostRef } from "../types";
import { refresh } from "./versions";

export interface Outgoing {
  text: string;
  /** For a comment. */
  parent?: PostRef | undefined;
}

const sessionTimeoutMs = 15_000;
/** The outbox retries, so that the session is checked before each attempt. */
const node = connect({ fetch: request, retryForMs: 0 });

/** Undefined if the browser's session is still this user's. Reloads the page if another user has logged in from another tab. */
async function sessionProblem(): Promise<Problem | undefined> {
  if (start.believesNames) return undefined;
  const page = await request("/feed", { cache: "no-store", signal: AbortSignal.timeout(sessionTimeoutMs) }).then((response) => response.text()).catch(() => "");
  const embedded = /id="bv-start"[^>]*>(.*?)<\/script>/s.exec(page)?.[1];
  if (!embedded) return { ok: false, status: 0, code: "node_unreachable", detail: "the session could not be checked" };
  const { principal, proof } = JSON.parse(embedded) as typeof start;
  if (principal === me) return undefined;
  if (proof !== "nothing") location.reload();
  return { ok: false, status: 401, code: "login_required", detail: "the session has ended" };
}

export const outbox = openOutbox<Outgoing>("feed", async ({ id, content: { text, parent } }) => {
  const problem = await sessionProblem();
  if (problem) return problem;
  const outcome = await (parent ? node.ask(myEntity, "comment", { ...parent, commentId: id, text }, { key: id }) : node.ask(myEntity, "post", { postId: id, text }, { key: id }));
  // The item stays in the queue, and so on the screen, until its result is there.
  if (outcome.ok) await (parent ? refresh(parent) : showOwnPost({ author: me, postId: id }));
  return !outcome.ok && outcome.code === "post_unknown" ? { ...outcome, detail: "the post was deleted" } : outcome;
});
