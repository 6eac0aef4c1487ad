import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../design/page";
import { Loaded } from "../../design/states";
import { useQuery } from "../../desk/parts/address";
import { List } from "../../desk/parts/lists";
import { node } from "../../shared/node";
import { useAnswer } from "../../shared/use_answer";
import { deviceAddress } from "../addresses";
import { chip } from "../icons";
import { pollMs, usePolling } from "../refresh";

export function SendersPage(): JSX.Element {
  const cursor = useQuery().get("cursor") || undefined;
  const senders = useAnswer((signal) => node.query("ListTelemetryDevices", { cursor }, { signal }), [cursor], true);
  usePolling(senders, 5 * pollMs);
  return (
    <Page title="Senders" about="Every device ID with telemetry, whether or not it is registered.">
      <Loaded from={senders}>
        {(page) => (
          <List label="Senders" heads={["Device", "#Series"]} of={page} icon={chip} none="No device has sent telemetry.">
            {({ id, series }) => <tr key={id}><td class="roomy"><Link href={deviceAddress(id)}>{id}</Link></td><td class="number">{series}</td></tr>}
          </List>
        )}
      </Loaded>
    </Page>
  );
}
