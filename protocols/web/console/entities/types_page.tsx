import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Page } from "../../design/page";
import { entityAddress } from "../contracts/addresses";
import type { Contracts } from "../contracts/contracts";

const counted = (many: number, what: string): string => `${many} ${what}${many === 1 ? "" : "s"}`;

export function TypesPage({ contracts }: { contracts: Contracts }): JSX.Element {
  const types = [...contracts.types.values()].sort((a, b) => a.name.localeCompare(b.name));
  const domains = [...new Set(types.map((one) => one.domain))].sort();
  return (
    <Page title="Entities" about="All aggregate types that this node hosts.">
      {domains.map((domain) => (
        <section key={domain} class="stack">
          <h2>{domain}</h2>
          <ul class="plain entity-types">
            {types.filter((one) => one.domain === domain).map((one) => (
              <li key={one.name} class="card stack tight">
                <h3><Link href={entityAddress(one.name)}>{one.name}</Link></h3>
                <p class="small">{one.doc}</p>
                <p class="small muted">{counted(one.commands.length, "command")} · {counted(one.events.length, "event")}</p>
              </li>
            ))}
          </ul>
        </section>
      ))}
    </Page>
  );
}
