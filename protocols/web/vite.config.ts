// Each folder with an index.html is an application; README.md says how the node serves what comes out.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { defineConfig, type Plugin } from "vite";

const pages = readdirSync(".").map((folder) => `${folder}/index.html`).filter((page) => existsSync(page));
const worker = "shared/worker.ts";

/** Minifying drops the notices that the licences of our packages want kept. */
const licences: Plugin = {
  name: "licences",
  generateBundle() {
    // oxlint-disable-next-line no-control-regex -- the id of a virtual module begins with \0
    const folders = new Set([...this.getModuleIds()].flatMap((id) => id.match(/^[^\0].*\/node_modules\/(@[^/]+\/)?[^/]+/)?.[0] ?? []));
    const texts = [...folders].sort().map((folder) => {
      const { name, license } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8")) as { name: string; license: string };
      const files = readdirSync(folder).filter((file) => /^(un)?licen[cs]e|^notice/i.test(file));
      return [`== ${name} (${license})`, ...files.map((file) => readFileSync(`${folder}/${file}`, "utf8"))].join("\n\n");
    });
    this.emitFile({ type: "asset", fileName: "licences.txt", source: texts.join("\n\n") });
  },
};

export default defineConfig({
  plugins: [licences],
  logLevel: "warn",
  build: {
    target: "es2022",
    manifest: "assets.json",
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0, // the content security policy lets nothing in that is not a file of the node
    reportCompressedSize: false,
    rollupOptions: {
      input: existsSync(worker) ? [...pages, worker] : pages,
      // A service worker is known by its address, and looks after what is below that.
      output: { entryFileNames: (chunk) => (chunk.facadeModuleId?.endsWith(worker) ? "worker.js" : "assets/[name]-[hash].js") },
    },
  },
});
