import type { JSX } from "preact";
import { useLocation } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded, Refusal } from "../../../../../protocols/web/design/states";
import type { Endpoints } from "../../../../../protocols/web/shared/client";
import { count, moment } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useIdInPath } from "../../../../../protocols/web/shared/path_ids";
import { type Outcome, useAct, useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { plug } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { CommandButton, mistake } from "../../../../../protocols/web/design/admin/command";
import { Check, When } from "../../../../../protocols/web/design/admin/fields";
import { Figure, List, Tabs, useChoice } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import { useSecret } from "./secret";
import { AimFields, Health, manages, typedAim } from "./webhooks";

const pagesMax = 10;
const piles = { all: "All attempts", failed: "Failed" };

/** Its state is for admins; the list is what all staff may read. */
async function askRow(id: string, signal: AbortSignal): Promise<Outcome<Endpoints.WebhookRow>> {
  for (let pages = 0, cursor: string | undefined; pages === 0 || (cursor && pages < pagesMax); ++pages) {
    const page = await node.query("ListWebhooks", { limit: 200, cursor }, { signal });
    if (!page.ok) return page;
    const value = page.value.items.find((one) => one.id === id);
    if (value) return { ok: true, value };
    cursor = page.value.nextCursor;
  }
  return mistake("there is no such webhook");
}

function CurrentAim({ id }: { id: string }): JSX.Element {
  const state = useAnswer((signal) => node.state(`bv_webhook/${id}`, { signal }), [id]);
  return <Loaded from={state}>{(known) => <AimFields of={known} />}</Loaded>;
}

function TakeoverNotice({ id }: { id: string }): JSX.Element | null {
  const state = useAnswer((signal) => node.state(`bv_webhook/${id}`, { signal }), [id]).value;
  if (!state?.pausedFor) return null;
  return <p class="notice info">Paused because {state.maker} no longer has the required permissions. Check the URL before you resume: you will take the webhook over.</p>;
}

function Acts({ hook, onDone }: { hook: Endpoints.WebhookRow; onDone: () => void }): JSX.Element {
  const entity = `bv_webhook/${hook.id}` as const, [, navigate] = useLocation(), secret = useSecret(), switching = useAct(), active = hook.status === "active";
  return (
    <>
      <button type="button" aria-disabled={switching.busy} onClick={() => void switching.run(() => node.ask(entity, active ? "pause" : "resume")).then(onDone)}>{active ? "Pause" : "Resume"}</button>
      <CommandButton label="Replay" title="Send past events again" says="They are being sent." onDone={onDone}
        send={(typed, how) => typed.text("since") || typed.checked("onlyMissed")
          ? node.ask(entity, "replay", { since: typed.instant("since"), before: typed.instant("before"), onlyMissed: typed.checked("onlyMissed") }, how)
          : mistake("enter a start time, or select only abandoned deliveries")}>
        <div class="fields"><When label="Since" name="since" /><When label="Before" name="before" /></div>
        <Check label="Only abandoned deliveries" name="onlyMissed" />
      </CommandButton>
      <CommandButton label="Change" title="Change the webhook" verb="Save" says="The webhook is saved." onDone={onDone}
        send={(typed, how) => node.ask(entity, "change", typedAim(typed), how)}><CurrentAim id={hook.id} /></CommandButton>
      <CommandButton label="New secret" title="Sign with a new secret?" verb="Generate secret" says="It has a new secret." onDone={secret.show}
        send={(_, how) => node.ask(entity, "rotate", { secret: secret.next() }, how)}><p class="muted">For one day, requests are signed with both secrets.</p></CommandButton>
      <CommandButton label="Remove" title="Remove this webhook?" verb="Remove permanently" danger says="The webhook is removed." onDone={() => navigate("/desk/webhooks", { replace: true })}
        send={(_, how) => node.ask(entity, "remove", {}, how)}><p class="muted">Pending events will not be delivered.</p></CommandButton>
      <Refusal why={switching.problem} />
      {secret.dialog}
    </>
  );
}

export function OneWebhook(): JSX.Element {
  const id = useIdInPath(), cursor = useQuery().get("cursor") || undefined, onlyFailed = useChoice("show", piles) === "failed";
  const row = useAnswer((signal) => askRow(id, signal), [id]), hook = row.value;
  const attempts = useAnswer((signal) => node.query("ListWebhookAttempts", { webhook: id, onlyFailed, cursor }, { signal }), [id, onlyFailed, cursor]);
  const again = (): void => { row.again(); attempts.again(); };
  useLive(manages ? { entity: `bv_webhook/${id}` } : undefined, 2, again);
  return (
    <Page title={hook?.description || "Webhook"} about={hook && <div class="row"><Health of={hook} /><span>{hook.url}</span><span>{hook.events.join(", ")}</span></div>}
      acts={hook && (manages ? <Acts hook={hook} onDone={again} /> : <button type="button" onClick={again}>Refresh</button>)}>
      <Loaded from={row}>
        {(known) => (
          <div class="stack">
            {manages && known.status === "paused" && <TakeoverNotice id={id} />}
            <dl class="columns counts">
              <Figure name="Delivered" value={count(known.delivered)} /><Figure name="Failed attempts" value={count(known.failed)} /><Figure name="Waiting for a retry" value={count(known.retrying)} />
            </dl>
            <Tabs label="Which attempts" name="show" options={piles} />
            <Loaded from={attempts}>
              {(page) => (
                <List label="Attempts" heads={["Response", "Event", "About", "When", "#Took"]} of={page} icon={plug} none={onlyFailed ? "None has failed." : "Nothing has been sent yet."}>
                  {(one) => (
                    <tr key={`${one.event} ${one.at}`}>
                      <td><Badge tone={one.status >= 200 && one.status < 300 ? "good" : "bad"}>{one.status || "None"}</Badge> {one.problem}</td>
                      <td>{one.type}</td>
                      <td class="clipped">{one.entity}</td>
                      <td class="whole">{moment(one.at!)}</td>
                      <td class="number">{count(one.tookMs)} ms</td>
                    </tr>
                  )}
                </List>
              )}
            </Loaded>
          </div>
        )}
      </Loaded>
    </Page>
  );
}
