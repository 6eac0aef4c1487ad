import type { JSX } from "preact";
import { Link } from "wouter-preact";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Empty, Loaded, Table } from "../../design/states";
import { count } from "../../shared/format";
import { asMe, Shown } from "../contracts/shown";
import { usePolled } from "../../shared/pace";
import { connectorAddress, listConnectors } from "./connectors";
import { Lag, Status } from "./parts";

export function ConnectorsPage(): JSX.Element {
  const connectors = usePolled(listConnectors);
  return (
    <Page title="Connectors" about="Connections to message brokers, and webhook endpoints.">
      <Loaded from={connectors}>
        {(rows) => rows.length === 0 ? <Empty><p>There are no connectors. Declare one under <code>[kafka]</code> or <code>[amqp]</code> in the config file, or register a webhook.</p></Empty> : (
          <div class="list">
            <Table label="Connectors, by ID">
              <thead>
                <tr><th>Connector</th><th>Target</th><th>Status</th><th class="number">Lag</th><th class="number">Delivered</th><th class="number">Failed</th><th class="number">Dead letters</th></tr>
              </thead>
              <tbody>
                {rows.map((row) => (
                  <tr key={row.id}>
                    <td class="unbroken"><Link href={connectorAddress(row.id)}>{row.id}</Link></td>
                    <td class="prose anywhere"><span class="muted">{row.incoming ? "from" : "to"}</span> {row.target}</td>
                    <td class="unbroken"><Status of={row} /> {row.problem && <code>{row.problem.code}</code>}</td>
                    <td class="number"><Lag of={row} /></td>
                    <td class="number">{count(row.delivered)}</td>
                    <td class="number">{count(row.failed)}</td>
                    <td class="number">{row.deadLetterCount !== undefined && count(row.deadLetterCount)}</td>
                  </tr>
                ))}
              </tbody>
            </Table>
          </div>
        )}
      </Loaded>
      <Shown request={{ path: "/api/bv/connectors" }} line={asMe("connectors", "list")} />
    </Page>
  );
}
