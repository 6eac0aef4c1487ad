// run.mjs PROGRAM NODE_MODULES TEST.ts: runs a test that is written in TypeScript, which Node 18 and 20 can't read themselves.
import { rmSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const [, modules, test] = process.argv.slice(2);
// Beside the packages, so that it finds them.
const outfile = resolve(modules, ".tests", `${basename(test, ".ts")}-${process.pid}.mjs`);
process.env.BV_ROOT = fileURLToPath(new URL("../..", import.meta.url));
createRequire(resolve(join(modules, "any.js")))("esbuild").buildSync({
  entryPoints: [test], outfile, bundle: true, packages: "external", platform: "node", format: "esm", sourcemap: "inline", sourcesContent: false,
});
process.setSourceMapsEnabled(true);
process.on("exit", () => rmSync(outfile));
await import(pathToFileURL(outfile));
