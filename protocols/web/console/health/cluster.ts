// The cluster as the answering node sees it, and what follows from that.
import type { Outcome } from "../../shared/use_answer";
import { call } from "../contracts/calls";
import { counted } from "../measures";

export interface Member {
  id: string;
  address?: string;
  standing: string;
  self: boolean;
  reached: boolean;
  /** Absent without a link. */
  transport?: string;
}

export interface Shard {
  shard: number;
  /** Empty if nobody is known to lead. */
  leader: string;
  lastOffset: number;
  mending?: boolean;
  voters: string[];
  /** Its voters are a wish still. */
  moving: boolean;
}

export interface Cluster {
  alone: boolean;
  /** A shard is stored on its voters only. */
  partial?: boolean;
  nodes: Member[];
  shards: Shard[];
}

export interface Overview {
  featureLevel?: number;
  nodes: Member[];
  shards: Omit<Shard, "voters" | "moving">[];
}

interface Membership {
  partial?: boolean;
  nodes: { id: number | bigint; name: string }[];
  shards: { voters: (number | bigint)[]; settled: boolean }[];
}

export const overviewRequest = { path: "/api/cluster" };

export async function readCluster(signal: AbortSignal): Promise<Outcome<Cluster>> {
  const overview = await call<Overview>(overviewRequest, { signal });
  if (!overview.ok) return overview;
  const { featureLevel, nodes, shards } = overview.value, alone = featureLevel === undefined;
  if (alone) return { ok: true, value: { alone, nodes, shards: shards.map((one) => ({ ...one, voters: nodes.map(({ id }) => id), moving: false })) } };

  // Stale, because a node in a minority is when this page is needed.
  const members = await call<Membership>({ path: "/api/actors/cluster/members?consistency=stale" }, { signal });
  if (!members.ok) return members;
  const names = new Map(members.value.nodes.map((one) => [one.id, one.name]));
  const placed = shards.map((one) => {
    const place = members.value.shards[one.shard];
    return { ...one, voters: place?.voters.map((id) => names.get(id) ?? String(id)) ?? [], moving: !place?.settled };
  });
  return { ok: true, value: { alone, partial: members.value.partial ?? false, nodes, shards: placed } };
}

/** How many more of its voters it can lose; below 0 it has no majority. */
export function spareVoters({ nodes }: Cluster, { voters }: Shard, without?: string): number {
  const alive = voters.filter((name) => name !== without && nodes.some((one) => one.id === name && one.reached));
  return alive.length - (Math.floor(voters.length / 2) + 1);
}

export function ifItDied(cluster: Cluster, name: string): { tone: "good" | "warn" | "bad"; text: string } {
  if (cluster.alone) return { tone: "warn", text: "Service would stop until it restarts. A lost disk would require a backup." };
  const stopped = cluster.shards.filter((one) => spareVoters(cluster, one, name) < 0).length;
  if (stopped > 0) return { tone: "bad", text: `${stopped} of ${counted(cluster.shards.length, "shard")} would lose quorum and reject commands.` };
  const led = cluster.shards.filter((one) => one.leader === name).length;
  return { tone: "good", text: led ? `Service would continue, after an election in ${counted(led, "shard")}.` : "Service would continue, without an election." };
}
