import type { JSX } from "preact";
import { Link } from "wouter-preact";
import { Field } from "../../design/field";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded, Table } from "../../design/states";
import { node } from "../../shared/node";
import { useEvents } from "../../shared/use_events";
import { usePages } from "../../shared/use_pages";
import { queryOf } from "../contracts/calls";
import { asMe, Shown } from "../contracts/shown";
import { useAddressPart, useRestingPart } from "../entities/address_part";
import { When } from "../measures";
import { usePaced } from "../../shared/pace";
import { OutcomeBadge, scheduleAddress } from "./parts";

const pageSize = 50;

export function SchedulesPage(): JSX.Element {
  const prefix = useAddressPart("prefix"), [typedPrefix, setTypedPrefix] = useRestingPart("prefix");
  const schedules = usePages((cursor, signal) => node.query("ListBvSchedules", { prefix, limit: pageSize, cursor }, { signal }), (page) => page.items, [prefix]);
  useEvents({ types: ["bv_schedule"] }, usePaced(schedules.again));
  return (
    <Page title="Schedules" about="Each schedule starts a saga at the times of its rule.">
      <div class="filters">
        <Field label="Name begins with">
          <input maxLength={128} autocapitalize="off" value={typedPrefix} onInput={(input) => setTypedPrefix(input.currentTarget.value)} />
        </Field>
      </div>
      <Loaded from={schedules}>
        {({ items }) => items.length === 0 ? <Empty>{prefix ? "No schedule matches." : <p>There are no schedules. Declare one in code, or run <code>bv schedules set</code>.</p>}</Empty> : (
          <div class="list">
            <Table label="Schedules, by name">
              <thead><tr><th>Schedule</th><th>Rule</th><th>Saga</th><th>Last outcome</th><th class="number">Next</th></tr></thead>
              <tbody>
                {items.map((row) => (
                  <tr key={row.id}>
                    <td class="unbroken"><Link href={scheduleAddress(row.id)}>{row.id}</Link></td>
                    <td class="prose"><code>{row.rule}</code> <span class="muted">{row.zone || "UTC"}</span></td>
                    <td class="unbroken">{row.saga}</td>
                    <td class="unbroken">{row.last && <><OutcomeBadge outcome={row.last.outcome} /> <span class="muted"><When at={row.last.at} /></span></>}</td>
                    <td class="number">{row.paused ? <Badge tone="warn">paused</Badge> : <When at={row.nextAt} />}</td>
                  </tr>
                ))}
              </tbody>
            </Table>
          </div>
        )}
      </Loaded>
      {schedules.more && <p><button type="button" onClick={schedules.more}>Show more</button></p>}
      <Shown request={{ path: `/api/bv/schedules${queryOf({ prefix })}` }} line={asMe("schedules", "list", ...(prefix ? ["--prefix", prefix] : []))} />
    </Page>
  );
}
