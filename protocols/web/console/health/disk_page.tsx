import type { JSX } from "preact";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Loaded, Table } from "../../design/states";
import { count } from "../../shared/format";
import { usePolled } from "../../shared/pace";
import { call } from "../contracts/calls";
import { Shown } from "../contracts/shown";
import { bytes, counted, lasting, When } from "../measures";
import { Figure } from "./figure";

interface Sized {
  bytes: number;
  growthBytesPerDay?: number;
}

interface Rule {
  keepSeconds: number;
  name?: string;
  bytesPerShardMax?: number;
}

interface Usage {
  measuredAt: string;
  growthPeriodSeconds?: number;
  disk: { sizeBytes: number; freeBytes: number; growthBytesPerDay?: number; daysUntilFull?: number };
  log: Sized & { batchBytes: number; cursorBytes: number; unreclaimedBytes: number; otherBytes: number };
  derived: Sized & { readModelBytes: number; entityBytes: number; otherBytes: number };
  other: Sized;
  sample: { isEstimate: boolean; reads: number; failedReads: number; untypedBytes: number };
  types: (Sized & { name: string; retention: Rule[] })[];
  readModels: (Sized & { name: string })[];
}

const usageRequest = { path: "/api/bv/usage" };

const growth = (perDay: number | undefined): string => (perDay === undefined ? "–" : `${perDay > 0 ? "+" : perDay < 0 ? "−" : ""}${bytes(Math.abs(perDay))}`);

const ruleText = ({ name, keepSeconds, bytesPerShardMax }: Rule): string =>
  `${name ? `${name} ` : ""}${lasting(1000 * keepSeconds)}${bytesPerShardMax ? `, at most ${bytes(bytesPerShardMax)} per shard` : ""}`;

const Cells = ({ name, of }: { name: string; of: Sized }): JSX.Element => (
  <><th scope="row" class="roomy">{name}</th><td class="number">{bytes(of.bytes)}</td><td class="number">{growth(of.growthBytesPerDay)}</td></>
);

function Sizes({ title, note, head, last, children }: { title: string; note: string; head: string; last?: string; children: JSX.Element[] }): JSX.Element {
  return (
    <section class="stack">
      <h2>{title}</h2>
      <p class="small muted">{note}</p>
      <div class="list" style={{ "--caption-3": '"Per day "' }}>
        <Table label={title}>
          <thead><tr><th>{head}</th><th class="number">Size</th><th class="number">Per day</th>{last && <th>{last}</th>}</tr></thead>
          <tbody>{children}</tbody>
        </Table>
      </div>
    </section>
  );
}

function Report({ usage: { measuredAt, growthPeriodSeconds, disk, log, derived, other, sample, types, readModels } }: { usage: Usage }): JSX.Element {
  const directories: [string, Sized, string][] = [
    ["log/", log, `Batches ${bytes(log.batchBytes)}, cursors ${bytes(log.cursorBytes)}, not yet reclaimed ${bytes(log.unreclaimedBytes)}, write-ahead log and metadata ${bytes(log.otherBytes)}`],
    ["derived/", derived, `Read models ${bytes(derived.readModelBytes)}, entity index and snapshots ${bytes(derived.entityBytes)}, write-ahead log and dropped tables ${bytes(derived.otherBytes)}`],
    ["Other files", other, ""],
  ];
  const used = log.bytes + derived.bytes + other.bytes, nonEmpty = readModels.filter((model) => model.bytes > 0);
  const isGrowthKnown = disk.growthBytesPerDay !== undefined;
  return (
    <>
      {sample.failedReads > 0 && <p class="notice bad" role="alert">{counted(sample.failedReads, "batch", "batches")} could not be read. Run <code>bv admin check</code>.</p>}
      <ul class="plain figures">
        <Figure name="Data directory" value={bytes(used)} note={`of which the log is ${bytes(log.bytes)}`} />
        <Figure name="Free disk" value={bytes(disk.freeBytes)} note={`of ${bytes(disk.sizeBytes)}`} />
        <Figure name="Days until full" value={disk.daysUntilFull === undefined ? "–" : count(disk.daysUntilFull)} note={disk.daysUntilFull !== undefined ? `at ${growth(disk.growthBytesPerDay)} per day` : isGrowthKnown ? "disk use is not growing" : "not known yet"} />
      </ul>
      <p class="small muted">
        Measured <When at={measuredAt} />. {growthPeriodSeconds ? `Growth is the average of the last ${lasting(1000 * growthPeriodSeconds)}.` : "Growth is shown from the next measurement, in a minute."}
      </p>
      <Sizes title="Directories" note="Space on the disk." head="Directory" last="Contents">
        {directories.map(([name, of, contents]) => <tr key={name}><Cells name={name} of={of} /><td class="prose">{contents}</td></tr>)}
      </Sizes>
      <Sizes title="Aggregate types" head="Type" last="Retention" note={`Records in the log, before compression${sample.isEstimate ? `, estimated from ${count(sample.reads)} batches` : ""}. Another ${bytes(sample.untypedBytes)} belongs to no type.`}>
        {types.map((type) => <tr key={type.name}><Cells name={type.name} of={type} /><td>{type.retention.map(ruleText).join("; ") || "forever"}</td></tr>)}
      </Sizes>
      <Sizes title="Read models" head="Read model" note="Rows on the disk, and those that are still only in memory. Empty read models are omitted.">
        {nonEmpty.map((model) => <tr key={model.name}><Cells name={model.name} of={model} /></tr>)}
      </Sizes>
      <Shown request={usageRequest} line={["admin", "usage"]} />
    </>
  );
}

export const DiskPage = (): JSX.Element => (
  <Page title="Disk" about="What uses the disk of the node that served this page.">
    <Loaded from={usePolled((signal) => call<Usage>(usageRequest, { signal }))}>{(usage) => <Report usage={usage} />}</Loaded>
  </Page>
);
