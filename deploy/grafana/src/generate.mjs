// @ts-check
// Writes each dashboard as JSON. Usage: node generate.mjs DIRECTORY
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import business from "./business.mjs";
import cluster from "./cluster.mjs";
import connectors from "./connectors.mjs";
import sagas from "./sagas.mjs";
import service from "./service.mjs";
import slos from "./slos.mjs";

const directory = process.argv[2];
if (!directory || process.argv.length > 3) {
  console.error("usage: node generate.mjs DIRECTORY");
  process.exit(2);
}
mkdirSync(directory, { recursive: true });
for (const [name, dashboard] of Object.entries({ business, cluster, connectors, sagas, service, slos })) {
  const model = dashboard.uid(`bitvelocity-${name}`).build();
  writeFileSync(join(directory, `${name}.json`), JSON.stringify(model, null, 2) + "\n");
}
