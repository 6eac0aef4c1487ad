import type { JSX } from "preact";
import { Page } from "../../design/page";
import { Badge, Loaded, Table } from "../../design/states";
import { count } from "../../shared/format";
import { Shown } from "../contracts/shown";
import { counted } from "../measures";
import { usePolled } from "../../shared/pace";
import { type Cluster, ifItDied, type Member, overviewRequest, readCluster, type Shard, spareVoters } from "./cluster";
import "./health.css";

const roles = { leads: "●", votes: "○", follows: "·", "no copy": "–", mending: "!" };

function roleOf(node: Member, shard: Shard, partial = false): keyof typeof roles {
  if (node.self && shard.mending) return "mending";
  return shard.leader === node.id ? "leads" : shard.voters.includes(node.id) ? "votes" : partial ? "no copy" : "follows";
}

const Role = ({ role }: { role: keyof typeof roles }) => <span class={`role ${role}`} aria-hidden="true">{roles[role]}</span>;

function Acts({ node: { id, reached, standing } }: { node: Member }): JSX.Element {
  return (
    <div>
      {standing === "draining" ? <Shown label="Resume it after a drain" line={["admin", "resume", id]} /> : <Shown label="Drain it for maintenance" line={["admin", "drain", id]} />}
      {!reached && <Shown label="Replace it, if its disk is lost" line={["admin", "replace", id]} />}
      <Shown label="Remove it permanently" line={["admin", "remove", id]} />
    </div>
  );
}

function Node({ cluster, node }: { cluster: Cluster; node: Member }): JSX.Element {
  const outlook = ifItDied(cluster, node.id), { shards } = cluster;
  return (
    <li class="card stack">
      <div class="stack tight">
        <div class="row apart">
          <h2 class="anywhere">{node.id}</h2>
          {node.reached ? <Badge tone={node.standing === "active" ? "good" : "warn"}>{node.standing}</Badge> : <Badge tone="bad">unreachable</Badge>}
        </div>
        <p class="small muted">{[node.address, node.self && "served this page"].filter(Boolean).join(" · ")}</p>
        <p>Leads {count(shards.filter((one) => one.leader === node.id).length)}, votes on {counted(shards.filter((one) => one.voters.includes(node.id)).length, "shard")}</p>
      </div>
      {node.reached && <p class={`notice small ${outlook.tone}`}><strong>If it failed now:</strong> {outlook.text}</p>}
      {!cluster.alone && <Acts node={node} />}
    </li>
  );
}

function Grid({ cluster: { nodes, shards, partial } }: { cluster: Cluster }): JSX.Element {
  return (
    <section class="stack shards">
      <div class="row apart">
        <h2>Shards</h2>
        <p class="row small muted" aria-hidden="true">{(Object.keys(roles) as (keyof typeof roles)[]).filter((role) => role !== (partial ? "follows" : "no copy")).map((role) => <span key={role}><Role role={role} /> {role}</span>)}</p>
      </div>
      <Table label="Nodes by shards">
        <thead><tr><th>Node</th>{shards.map((one) => <th key={one.shard}>{one.shard}</th>)}</tr></thead>
        <tbody>
          {nodes.map((node, at) => (
            <tr key={at} class={node.reached ? undefined : "away"}>
              <th scope="row" class="unbroken">{node.id}</th>
              {shards.map((one) => <td key={one.shard}><Role role={roleOf(node, one, partial)} /><span class="unseen">{roleOf(node, one, partial)}</span></td>)}
            </tr>
          ))}
          <tr class="muted"><th scope="row">Events</th>{shards.map((one) => <td key={one.shard}>{count(one.lastOffset)}</td>)}</tr>
        </tbody>
      </Table>
    </section>
  );
}

function Seen({ cluster }: { cluster: Cluster }): JSX.Element {
  const stopped = cluster.shards.filter((one) => !one.leader || spareVoters(cluster, one) < 0).length, moving = cluster.shards.filter((one) => one.moving).length;
  return (
    <>
      {stopped > 0 && <p class="notice bad" role="alert">{counted(stopped, "shard has", "shards have")} no leader with a majority, as seen from here.</p>}
      {moving > 0 && <p class="notice info">{counted(moving, "shard is", "shards are")} changing voters; the new voters are shown.</p>}
      <ul class="plain columns nodes">{cluster.nodes.map((one, at) => <Node key={at} cluster={cluster} node={one} />)}</ul>
      <Grid cluster={cluster} />
      <div>
        {!cluster.alone && (
          <>
            <p class="small muted">To change the cluster, run these commands on a node's machine. They use its admin socket.</p>
            <Shown label="Admit a waiting node" line={["admin", "join", "NAME"]} />
            <Shown label="Rebalance voters and leaders" line={["admin", "rebalance"]} />
            <Shown label="Transfer the leadership of a shard" line={["admin", "transfer", "SHARD", "NAME"]} />
            <Shown label="Show replication lag and waiting nodes" line={["admin", "nodes"]} />
          </>
        )}
        <Shown request={overviewRequest} line={cluster.alone ? undefined : ["admin", "shards"]} />
      </div>
    </>
  );
}

export const ClusterPage = (): JSX.Element => (
  <Page title="Cluster" about="Leaders and voters, as seen by the node that served this page.">
    <Loaded from={usePolled(readCluster)}>{(cluster) => <Seen cluster={cluster} />}</Loaded>
  </Page>
);
