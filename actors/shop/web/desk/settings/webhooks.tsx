import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../../protocols/web/design/page";
import { Badge, Loaded } from "../../../../../protocols/web/design/states";
import type { Endpoint, Endpoints } from "../../../../../protocols/web/shared/client";
import { count } from "../../../../../protocols/web/shared/format";
import { node } from "../../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../../protocols/web/shared/use_answer";
import { may } from "../../../../../protocols/web/shared/who";
import { plug } from "../icons";
import { useQuery } from "../../../../../protocols/web/shared/address";
import { addressOf } from "../parts/address_of";
import { CommandButton } from "../../../../../protocols/web/design/admin/command";
import { Input } from "../../../../../protocols/web/design/admin/fields";
import { List } from "../../../../../protocols/web/design/admin/lists";
import { useLive } from "../parts/live";
import type { Typed } from "../../../../../protocols/web/design/admin/typed";
import { useSecret } from "./secret";

export const manages = may("webhook:manage");

export function Health({ of }: { of: Endpoints.WebhookRow }): JSX.Element {
  if (of.status !== "active") return of.status === "paused" ? <Badge>Paused</Badge> : <Badge tone="bad">Disabled</Badge>;
  return of.retrying ? <Badge tone="warn">Retrying</Badge> : <Badge tone="good">Active</Badge>;
}

export const AimFields = ({ of }: { of?: Endpoint.State }): JSX.Element => (
  <>
    <Input label="URL" name="url" type="url" value={of?.url} placeholder="https://" maxLength={2000} required autofocus />
    <Input label="Events" name="events" value={of?.events.join(", ")} hint="Separated by commas, such as order.paid, product." required />
    <Input label="Description" name="description" value={of?.description} maxLength={200} />
    <Input label="Contact for permanent failures" name="tell" type="email" value={of?.tell} placeholder="E-mail address" maxLength={254} />
  </>
);

export const typedAim = (typed: Typed) => ({ url: typed.text("url"), events: typed.list("events"), description: typed.maybe("description"), tell: typed.maybe("tell") });

export function Webhooks(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined, secret = useSecret();
  const hooks = useAnswer((signal) => node.query("ListWebhooks", { cursor }, { signal }), [cursor]);
  useLive(manages ? { types: ["bv_webhook"] } : undefined, 1, hooks.again);
  const make = manages && (
    <CommandButton label="New webhook" class="primary" title="New webhook" verb="Create it" says="The webhook is created." onDone={() => { secret.show(); hooks.again(); }}
      send={(typed, how) => node.ask("bv_webhook", "create", { ...typedAim(typed), secret: secret.next() }, how)}><AimFields /></CommandButton>
  );
  return (
    <Page title="Webhooks" about={`External systems that receive the shop’s events.${manages ? "" : " Only admins can create and change them."}`} acts={make}>
      <Loaded from={hooks}>
        {(page) => (
          <List label="Webhooks" heads={["Receiver", "Status", "Events", "#Delivered", "#Failed attempts"]} of={page} icon={plug} none="There are no webhooks.">
            {(one) => (
              <tr key={one.id}>
                <td class="roomy"><Link href={addressOf("webhooks", one.id)}>{one.url}</Link><p class="muted">{one.description}</p></td>
                <td><Health of={one} /></td>
                <td>{one.events.join(", ")}</td>
                <td class="number">{count(one.delivered)}</td>
                <td class="number">{count(one.failed)}</td>
              </tr>
            )}
          </List>
        )}
      </Loaded>
      {secret.dialog}
    </Page>
  );
}
