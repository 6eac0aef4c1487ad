// Each folder with an index.html is an application; README.md says how the node serves what comes out.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { defineConfig, type Plugin } from "vite";

const actors = "../../actors", worker = "shared/worker.ts";
const apps = process.env["APPS"]?.split(",").filter(Boolean) ?? readdirSync(actors);

/** The pages by the path at which Vite sees them: NAME/index.html in this folder, which gives them the address /NAME. */
const pages = new Map<string, { folder: string; app: string }>();

function addPage(name: string, folder: string, app: string): void {
  if (!existsSync(join(folder, "index.html"))) return;
  const id = resolve(name, "index.html"), other = pages.get(id);
  if (other) throw new Error(`${other.folder} and ${folder} both have the address /${name}; rename one of them`);
  pages.set(id, { folder, app });
}

for (const name of readdirSync(".")) addPage(name, name, "");
for (const app of new Set(apps)) {
  const folder = join(actors, app, "web");
  if (!existsSync(folder)) continue;
  addPage(app, folder, app);
  for (const name of readdirSync(folder)) addPage(name, join(folder, name), app);
}

/** Reads each page from its own folder, and tags it with its application. */
const pageLoader: Plugin = {
  name: "page-loader",
  enforce: "pre",
  resolveId: (id) => (pages.has(id) ? id : undefined),
  load(id) {
    const page = pages.get(id);
    if (!page?.app) return undefined;
    return readFileSync(join(page.folder, "index.html"), "utf8")
      .replace(/(?<=(?:src|href)=")\.[^"]+/g, (path) => relative(dirname(id), join(page.folder, path)))
      .replace("</head>", `<meta name="bv-app" content="${page.app}">\n$&`);
  },
};

const offlinePaths = [...pages.values()].map(({ folder }) => join(folder, "offline_paths.txt"))
  .flatMap((file) => (existsSync(file) ? readFileSync(file, "utf8").trim().split(/\s+/) : []));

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
  plugins: [pageLoader, licences],
  define: { OFFLINE_PATHS: JSON.stringify(offlinePaths.join("|")) },
  logLevel: "warn",
  build: {
    target: "es2022",
    manifest: "assets.json",
    modulePreload: { polyfill: false },
    assetsInlineLimit: 0, // the content security policy lets nothing in that is not a file of the node
    reportCompressedSize: false,
    rollupOptions: {
      input: [...pages.keys(), worker],
      // A service worker is known by its address, and looks after what is below that.
      output: { entryFileNames: (chunk) => (chunk.facadeModuleId?.endsWith(worker) ? "worker.js" : "assets/[name]-[hash].js") },
    },
  },
});
