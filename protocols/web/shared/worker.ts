// The service worker of all applications; each registers it for its own address (offline.ts).
//
//   built files      from the cache: their names have a hash
//   pages            from the node; if that is silent, the page that it gives to somebody who shows nothing
//   offline paths    from the node; if that is silent, what it has said last
//   all else         is not touched, so nothing of a person is ever kept here
//
// It imports nothing: a chunk that it shared with the pages would make it a module, which not all browsers run as a worker.

interface Lasting extends Event {
  waitUntil(work: Promise<unknown>): void;
}
interface Fetching extends Lasting {
  request: Request;
  respondWith(answer: Promise<Response>): void;
}
/** As much of it as is used: TypeScript can't have a worker's types beside a page's. */
interface WorkerScope {
  registration: { scope: string };
  clients: { claim(): Promise<void> };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install" | "activate", hear: (event: Lasting) => void): void;
  addEventListener(type: "fetch", hear: (event: Fetching) => void): void;
}
type Manifest = Record<string, { file: string; imports?: string[]; dynamicImports?: string[]; css?: string[]; assets?: string[] }>;

const worker = self as unknown as WorkerScope;
const home = new URL(worker.registration.scope).pathname;
const filesCache = `bv-files:${home}`, catalogueCache = "bv-catalogue";
/** The build joins the patterns of the pages' offline_paths.txt files. */
declare const OFFLINE_PATHS: string;
const catalogue = new RegExp(`^(${OFFLINE_PATHS})$`);

/** A node that takes longer counts as silent, if there is something to show in its place. */
const patienceMs = 5000;
/** A tab that has been open since an earlier build still loads that one's views. */
const earlierFilesMax = 100;
const catalogueAnswersMax = 400;

/** A cache lists the oldest first. */
async function trim(cache: Cache, entriesMax: number, spared = new Set<string>()): Promise<void> {
  const others = (await cache.keys()).filter((one) => !spared.has(new URL(one.url).pathname));
  await Promise.all(others.slice(0, -entriesMax).map((one) => cache.delete(one)));
}

function filesOf(manifest: Manifest): Set<string> {
  const sources = new Set([`${home.slice(1)}/index.html`]), files = new Set<string>();
  for (const name of sources) {
    const { file, imports = [], dynamicImports = [], css = [], assets = [] } = manifest[name]!;
    for (const one of [file, ...css, ...assets]) files.add(`/${one}`);
    for (const one of [...imports, ...dynamicImports]) sources.add(one);
  }
  return files;
}

/** The page comes last, so that one that is kept has all its files. */
async function keepApplication(): Promise<void> {
  const [page, manifest] = await Promise.all([fetch(home, { credentials: "omit" }), fetch("/assets.json", { cache: "no-cache" })]);
  if (!page.ok || !manifest.ok) return;
  const cache = await caches.open(filesCache), files = filesOf((await manifest.json()) as Manifest);
  await Promise.all([...files].map(async (file) => (await cache.match(file, { ignoreVary: true })) ?? cache.add(file)));
  const marked = (await page.text()).replace('id="bv-start"', "$& data-kept");
  await cache.put(home, new Response(marked, { headers: page.headers }));
  await trim(cache, earlierFilesMax, files.add(home));
}

const keptIn = (cacheName: string, address: string) => caches.match(address, { cacheName, ignoreVary: true });

async function freshOrKept(fresh: Promise<Response>, cacheName: string, address: string): Promise<Response> {
  const impatient = new Promise<undefined>((over) => setTimeout(over, patienceMs));
  const answer = await Promise.race([fresh, impatient]).catch(() => undefined);
  return answer && answer.status < 500 ? answer : ((await keptIn(cacheName, address)) ?? fresh);
}

async function keepAnswer(address: string, answer: Response): Promise<void> {
  const cache = await caches.open(catalogueCache);
  if (answer.status === 404) await cache.delete(address);
  if (!answer.ok) return;
  await cache.put(address, answer);
  await trim(cache, catalogueAnswersMax);
}

/** Without a network, or without room, what is kept stays as it is. */
const ifPossible = (work: Promise<unknown>): Promise<unknown> => work.catch(() => undefined);

worker.addEventListener("install", (event) => event.waitUntil(keepApplication().then(() => worker.skipWaiting())));
worker.addEventListener("activate", (event) => event.waitUntil(worker.clients.claim()));
worker.addEventListener("fetch", (event) => {
  const { request } = event, { pathname } = new URL(request.url);
  if (request.method !== "GET") return;
  if (request.mode === "navigate") {
    if (!`${pathname}/`.startsWith(`${home}/`)) return;
    // Going back, the browser would take its own copy without asking, and that names who was here before.
    const page = fetch(new Request(request, { cache: "no-cache" }));
    event.respondWith(freshOrKept(page, filesCache, home));
    event.waitUntil(ifPossible(page.then(keepApplication)));
  } else if (pathname.startsWith("/assets/")) {
    event.respondWith(keptIn(filesCache, pathname).then((kept) => kept ?? fetch(request)));
  } else if (catalogue.test(pathname)) {
    const answer = fetch(request);
    event.waitUntil(ifPossible(answer.then((said) => keepAnswer(request.url, said.clone()))));
    event.respondWith(freshOrKept(answer, catalogueCache, request.url));
  }
});

export {};
