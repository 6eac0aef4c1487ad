// Each folder with an index.html is an application; README.md says how the node serves what comes out.
import { existsSync, readdirSync } from "node:fs";
import { defineConfig } from "vite";

const pages = readdirSync(".").map((folder) => `${folder}/index.html`).filter((page) => existsSync(page));
const worker = "shared/worker.ts";

export default defineConfig({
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
