import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../../../protocols/web/design/page";
import { Loaded } from "../../../../protocols/web/design/states";
import { useQuery } from "../../../../protocols/web/shared/address";
import { List } from "../../../../protocols/web/design/admin/lists";
import { node } from "../../../../protocols/web/shared/node";
import { useAnswer } from "../../../../protocols/web/shared/use_answer";
import { deviceAddress } from "../addresses";
import { chip } from "../icons";
import { pollMs, usePolling } from "../../../../protocols/web/shared/refresh";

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
