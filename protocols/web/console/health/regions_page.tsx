import type { JSX } from "preact";
import { Page } from "../../design/page";
import { Badge, Empty, Loaded, Table, type Tone } from "../../design/states";
import { call } from "../contracts/calls";
import { Shown } from "../contracts/shown";
import { counted, lasting, When } from "../measures";
import { usePolled } from "../../shared/pace";

interface Reason {
  code: string;
  message: string;
}

interface RegionNode {
  name: string;
  region: string;
  role: "primary" | "fenced" | "follower";
  self: boolean;
  ready: boolean;
  silent?: boolean;
  missing?: boolean;
  followState?: string;
  followProblem?: Reason;
  source?: string;
  lagMs?: number;
}

interface Regions {
  self: RegionNode;
  nodes: RegionNode[];
  rejected?: { name?: string; reason: Reason }[];
  promotionObstacle?: Reason;
  lastPromotion?: { region: string; planned: boolean; at: string; cut: string };
  operation?: { kind: string; state: string; detail?: string; failure?: Reason };
  lastRejoin?: { at: string; file?: string; lostCommands: number };
  outboxPending?: number;
}

const statusRequest = { path: "/api/bv/region" };

function stateOf({ role, ready, silent, missing, followState = "" }: RegionNode): [Tone, string] {
  if (silent) return ["bad", missing ? "missing" : "silent"];
  if (role === "fenced") return ["warn", "read-only"];
  if (role === "primary") return ready ? ["good", "ready"] : ["warn", "not ready"];
  return [followState === "following" ? "good" : ["diverged", "failed"].includes(followState) ? "bad" : "warn", followState.replace("_", " ")];
}

function Notices({ regions: { self, nodes, rejected = [], promotionObstacle, operation, outboxPending = 0 } }: { regions: Regions }): JSX.Element {
  return (
    <>
      {!nodes.some((node) => node.region !== self.region && !node.silent) && <p class="notice bad" role="alert">No node of the other region is reachable.</p>}
      {promotionObstacle && <p class="notice bad anywhere">The follower cannot be promoted: {promotionObstacle.message}</p>}
      {rejected.map(({ name, reason }, at) => <p key={at} class="notice bad anywhere">The link to {name || "a node"} was rejected: {reason.message}</p>)}
      {nodes.map(({ name, followProblem }) => followProblem && <p key={name} class="notice warn anywhere">{name}: {followProblem.message}</p>)}
      {operation?.state === "running" && <p class="notice info">The {operation.kind} is running: {operation.detail}.</p>}
      {operation?.state === "failed" && <p class="notice warn anywhere">The last {operation.kind} failed: {operation.failure?.message}.</p>}
      {outboxPending > 0 && <p class="notice info">{counted(outboxPending, "write waits", "writes wait")} for the primary.</p>}
    </>
  );
}

function Row({ node }: { node: RegionNode }): JSX.Element {
  const [tone, state] = stateOf(node);
  return (
    <tr>
      <th scope="row" class="unbroken">{node.name}{node.self && <span class="muted"> (served this page)</span>}</th>
      <td>{node.role}</td>
      <td><Badge tone={tone}>{state}</Badge></td>
      <td class="number">{node.role === "follower" && node.lagMs !== undefined && lasting(node.lagMs)}</td>
      <td class="unbroken">{node.source}</td>
    </tr>
  );
}

function Status({ regions }: { regions: Regions }): JSX.Element {
  const { nodes, lastPromotion, lastRejoin } = regions;
  return (
    <>
      <Notices regions={regions} />
      <Table label="Nodes of both regions">
        <thead><tr><th>Node</th><th>Role</th><th>State</th><th class="number">Lag</th><th>Reads from</th></tr></thead>
        <tbody>{nodes.map((node) => <Row key={node.name} node={node} />)}</tbody>
      </Table>
      {lastPromotion && (
        <p>
          {lastPromotion.region} became the primary <When at={lastPromotion.at} />
          {lastPromotion.planned ? ", by a planned switch." : `, by a forced promotion. It has all commands up to ${lastPromotion.cut}.`}
        </p>
      )}
      {lastRejoin?.file && <p class="anywhere">This node lost {counted(lastRejoin.lostCommands, "command")} when it rejoined. They are listed in <code>{lastRejoin.file}</code>.</p>}
      <div>
        <p class="small muted">To change the roles, run these commands on a node's machine, and then without <code>--dry-run</code>.</p>
        <Shown label="Switch the roles without a loss" line={["region", "switch", "--dry-run"]} />
        <Shown label="Promote the follower after an outage" line={["region", "promote", "--dry-run"]} />
        <Shown label="Rejoin a fenced region" line={["region", "rejoin", "--dry-run"]} />
        <Shown request={statusRequest} line={["region", "status"]} />
      </div>
    </>
  );
}

export function RegionsPage(): JSX.Element {
  const status = usePolled((signal) => call<Regions>(statusRequest, { signal }));
  return (
    <Page title="Regions" about="Roles and lag, as seen by the node that served this page.">
      {status.problem?.status === 404
        ? <Empty><p>There is no second region. Set one up with a <code>[region]</code> table in the config file.</p></Empty>
        : <Loaded from={status}>{(regions) => <Status regions={regions} />}</Loaded>}
    </Page>
  );
}
