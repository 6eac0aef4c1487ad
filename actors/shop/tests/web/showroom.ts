// The shop that the quickstart shows.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import type { RunningNode } from "../../../../tests/web/harness/browser";

/** Runs tools/showroom with these options against a node of either mode, and gives what it has printed. */
export async function stock(node: RunningNode, ...options: string[]): Promise<string> {
  const believed = (await fetch(`${node.url}/api/catalog/entries?limit=1`, { headers: { "x-user-id": "showroom" } })).ok;
  const key = believed ? "" : (await node.bvMeanwhile("access", "key", "showroom", "--role", "staff", "--days", "1")).stdout.trim();
  const program = join(process.env["BV_ROOT"]!, "tools", "showroom");
  return (await promisify(execFile)(program, [`http://${node.address}`, ...options], { env: { ...process.env, STAFF_KEY: key } })).stdout;
}
