import type { JSX } from "preact";
import "../../design/list.css";
import { Page } from "../../design/page";
import { Badge, Loaded, Table } from "../../design/states";
import { count } from "../../shared/format";
import { usePolled } from "../../shared/pace";
import { call } from "../contracts/calls";
import { Shown } from "../contracts/shown";
import { bytes, counted } from "../measures";
import { Figure } from "./figure";

/** A node that did not respond has no sizes and no `held`. */
interface StoringNode {
  id: string;
  name: string;
  zone: string;
  standing: string;
  held?: number[];
  logBytes?: number;
  dataBytes?: number;
  freeBytes?: number;
}

interface PlacedShard {
  shard: number;
  leader: string;
  holders: string[];
  logBytes?: number;
  eventsPerS?: number;
  hot?: boolean;
}

interface Move {
  shard: number;
  to: string;
  batchesCopied: number;
  batches: number;
  logBytes: number;
}

interface Placement {
  copies: "all" | "replicas";
  replicas: number;
  nodes: StoringNode[];
  shards: PlacedShard[];
  moves: Move[];
  warnings: string[];
}

const placementRequest = { path: "/api/bv/placement" };

const size = (value: number | undefined): string => (value === undefined ? "–" : bytes(value));

function Section({ title, note, head, children }: { title: string; note: string; head: [string, string?][]; children: JSX.Element[] }): JSX.Element {
  const captions = Object.fromEntries(head.map(([name], at) => [`--caption-${at + 1}`, `"${name} "`]));
  return (
    <section class="stack">
      <h2>{title}</h2>
      <p class="small muted">{note}</p>
      <div class="list" style={captions}>
        <Table label={title}>
          <thead><tr>{head.map(([name, kind]) => <th key={name} class={kind}>{name}</th>)}</tr></thead>
          <tbody>{children}</tbody>
        </Table>
      </div>
    </section>
  );
}

function NodeRow({ node: { name, zone, standing, held, logBytes, dataBytes, freeBytes }, shardCount }: { node: StoringNode; shardCount: number }): JSX.Element {
  return (
    <tr>
      <th scope="row" class="roomy">{name} {!held ? <Badge tone="bad">no response</Badge> : standing !== "active" && <Badge tone="warn">{standing}</Badge>}</th>
      <td>{zone || "–"}</td>
      <td class="number">{size(logBytes)}</td>
      <td class="number">{size(dataBytes)}</td>
      <td class="number">{size(freeBytes)}</td>
      <td class="prose">{!held ? "–" : held.length === shardCount ? "all" : held.join(", ") || "none"}</td>
    </tr>
  );
}

function Report({ placement: { copies, replicas, nodes, shards, moves, warnings } }: { placement: Placement }): JSX.Element {
  const zones = new Set(nodes.map((node) => node.zone).filter(Boolean)).size, hot = shards.filter((shard) => shard.hot);
  const logBytes = shards.reduce((sum, shard) => sum + (shard.logBytes ?? 0), 0);
  return (
    <>
      {warnings.map((text) => <p key={text} class="notice warn" role="alert">{text[0]!.toUpperCase()}{text.slice(1)}.</p>)}
      <ul class="plain figures">
        <Figure name="Copies of a shard" value={count(copies === "all" ? nodes.length : Math.min(replicas, nodes.length))} note={`on ${counted(nodes.length, "node")}${zones ? ` in ${counted(zones, "zone")}` : ""}`} />
        <Figure name="Log" value={bytes(logBytes)} note={`one copy of ${counted(shards.filter((shard) => shard.logBytes !== undefined).length, "shard")}`} />
        <Figure name="Hot shards" value={hot.map(({ shard }) => shard).join(", ") || "none"} note="over twice the average event rate" />
      </ul>
      {moves.length > 0 && (
        <Section title="Moves" note="A leader copies one shard at a time." head={[["Shard"], ["To"], ["Log", "number"], ["Copied"]]}>
          {moves.map((move) => (
            <tr key={`${move.shard} ${move.to}`}>
              <th scope="row" class="roomy">{move.shard}</th>
              <td>{move.to}</td>
              <td class="number">{bytes(move.logBytes)}</td>
              <td><progress aria-label={`Shard ${move.shard} to ${move.to}`} value={move.batchesCopied} max={move.batches} /> {count(move.batchesCopied)} of {counted(move.batches, "batch", "batches")}</td>
            </tr>
          ))}
        </Section>
      )}
      <Section title="Nodes" note="The directory also has the entity index and the read models." head={[["Node"], ["Zone"], ["Log", "number"], ["Directory", "number"], ["Free", "number"], ["Shards"]]}>
        {nodes.map((node) => <NodeRow key={node.id} node={node} shardCount={shards.length} />)}
      </Section>
      <Section title="Shards" note="Sizes are estimates, after compression. Rates cover the last 15 to 30 seconds." head={[["Shard"], ["Leader"], ["Stored on"], ["Log", "number"], ["Events per second", "number"]]}>
        {shards.map((shard) => (
          <tr key={shard.shard}>
            <th scope="row" class="roomy">{shard.shard} {shard.hot && <Badge tone="warn">hot</Badge>}</th>
            <td>{shard.leader || <Badge tone="bad">none</Badge>}</td>
            <td>{shard.holders.join(", ") || "–"}</td>
            <td class="number">{size(shard.logBytes)}</td>
            <td class="number">{shard.eventsPerS?.toFixed(1) ?? "–"}</td>
          </tr>
        ))}
      </Section>
      <div>
        <Shown label="Show which losses the cluster survives" line={["admin", "copies"]} />
        <Shown request={placementRequest} line={["admin", "nodes"]} />
      </div>
    </>
  );
}

export function PlacementPage(): JSX.Element {
  const answer = usePolled((signal) => call<Placement>(placementRequest, { signal }));
  return (
    <Page title="Placement" about="Which nodes store each shard, how large it is, and how busy.">
      {answer.problem?.status === 404
        ? <p class="notice info">This is a single node, so it stores all shards.</p>
        : <Loaded from={answer}>{(placement) => <Report placement={placement} />}</Loaded>}
    </Page>
  );
}
