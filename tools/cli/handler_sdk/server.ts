// The manifest and the server

export type Definition = AggregateDefinition | SagaDefinition | ViewDefinition | ScheduleDefinition;

export interface HandlerOptions {
  /** The node waits with further code steps while this many are running. Default: 1,000. */
  maxConcurrentSteps?: number;
}

/** The node reads at most 64 MiB of a response. */
const resultSizeMax = 32 * 1024 * 1024;
/** Once a response has this size, results that are not small are postponed, and the node repeats their calls. */
const responseSizeTarget = 16 * 1024 * 1024;
const smallResultLengthMax = 32 * 1024;
/** More than the node sends: a history of 16 MiB in which JSON escapes every byte. */
const requestSizeMax = 128 * 1024 * 1024;

function declarationsOf(definitions: readonly Definition[]): Json & { digest: string } {
  const ofKind = (kind: Definition["kind"]): Json[] =>
    definitions.flatMap((definition) => (definition.kind === kind && "declaration" in definition ? [definition.declaration] : []));
  const declared = { sagas: ofKind("saga"), views: ofKind("view"), schedules: ofKind("schedule") };
  return { digest: createHash("sha256").update(toJson(declared)).digest("hex").slice(0, 16), ...declared };
}

/** The file for the config's `[remote] manifests`: all that the node must know while the handler is down. */
export function manifestOf(definitions: readonly Definition[]): string {
  const members = Object.entries(declarationsOf(definitions)).map(([name, value]) => {
    const lines = Array.isArray(value) ? value.map((declaration) => `\n    ${toJson(declaration)}`) : [];
    return `  "${name}": ${lines.length > 0 ? `[${lines.join(",")}\n  ]` : toJson(value)}`;
  });
  return `{\n${members.join(",\n")}\n}\n`;
}

const titleOf = (kind: string, name: string, version?: number): string => `${kind} ${name}${version ? ` at version ${version}` : ""}`;

type NodeCall = { id: int64 } & (AggregateCall | ProjectCall | (ReplayCall & { op: "resume" }) | ExecuteCall | PollCall);

function responseTo(calls: readonly NodeCall[], results: readonly string[]): string {
  let size = 0;
  const fitting = results.map((result, index) => {
    const { id, op } = calls[index]!;
    if (result.length <= smallResultLengthMax || op === "decide" || op === "evolve") return result;
    if (size >= responseSizeTarget) return toJson({ id, postponed: true });
    size += Buffer.byteLength(result);
    return result;
  });
  return `{"answers":[${fitting.join(",")}]}`;
}

/** Turns the body of a request from the node into the body of the response. Use it to add the handler to your own server. */
export function createHandler(definitions: readonly Definition[], { maxConcurrentSteps = 1000 }: HandlerOptions = {}): (request: string) => Promise<string> {
  const executions = new Executions(maxConcurrentSteps);
  const { digest } = declarationsOf(definitions);
  let reportedDigest = digest;
  const byTitle = new Map<string, Definition>();
  for (const definition of definitions) {
    const title = titleOf(definition.kind, definition.name, definition.kind === "saga" ? definition.version : undefined);
    if (byTitle.has(title)) throw new Error(`the ${title} is defined twice`);
    byTitle.set(title, definition);
  }

  function run(call: NodeCall): Json | Promise<Json> {
    if (call.op === "poll") return executions.poll(call);
    const title =
      call.op === "resume" || call.op === "execute" ? titleOf("saga", call.saga, call.version)
      : call.op === "project" ? titleOf("view", call.view)
      : titleOf("aggregate", call.type);
    const definition = byTitle.get(title);
    if (call.op === "resume" && definition?.kind === "saga") return runSaga(definition, call);
    if (call.op === "execute" && definition?.kind === "saga") return executions.execute(definition, call);
    if (call.op === "project" && definition?.kind === "view") return runView(definition, call);
    if (call.op === "resume" || call.op === "execute" || call.op === "project") throw new Mismatch(`the handler has no ${title}`);
    if (definition?.kind === "aggregate") return runAggregate(definition, call);
    throw new Error(`the handler has no ${title}`);
  }

  async function resultOf(call: NodeCall): Promise<string> {
    try {
      const result = toJson({ id: call.id, ...(await run(call)) });
      if (Buffer.byteLength(result) > resultSizeMax) throw new Error(`the result exceeds ${resultSizeMax} bytes`);
      return result;
    } catch (error) {
      return toJson(error instanceof Mismatch ? { id: call.id, mismatch: error.message } : { id: call.id, failed: describeError(error) });
    }
  }

  async function respond(call: NodeCall): Promise<string> {
    const [result, escapedError] = await inScope(() => resultOf(call));
    return escapedError === undefined ? result : toJson({ id: call.id, failed: escapedError });
  }

  catchEscapedErrors();
  return async (request) => {
    const { protocol, manifest, calls } = parseJson(request) as { protocol: number; manifest?: string; calls: NodeCall[] };
    if (protocol !== 1) throw new Error(`protocol ${protocol} is not supported`);
    if (manifest !== undefined && manifest !== digest && manifest !== reportedDigest) {
      reportedDigest = manifest;
      console.warn(
        `The node's manifest (${manifest}) does not match the definitions of this handler (${digest}). ` +
          "Run the handler with --write-manifest FILE, and restart the node.",
      );
    }
    return responseTo(calls, await Promise.all(calls.map(respond)));
  };
}

/** Replaces the socket file of a handler that has ended. If one still listens there, the server fails with EADDRINUSE. */
function listenOnSocket(server: Server, path: string): Server {
  if (!existsSync(path) || !lstatSync(path).isSocket()) return server.listen({ path });
  const probe = connect({ path }, () => probe.destroy());
  probe.on("error", (error: NodeJS.ErrnoException) => error.code === "ECONNREFUSED" && rmSync(path, { force: true }));
  probe.on("close", () => server.listen({ path }));
  return server;
}

/**
 * Serves the definitions on a port, by default 7100 on 127.0.0.1, or on a Unix socket. If the program was started with
 * `--write-manifest FILE`, it writes the manifest and exits instead. In the simulator, the server does not listen.
 */
export function serve(
  definitions: readonly Definition[],
  address: { port?: number; host?: string } | { path: string } = {},
  options: HandlerOptions = {},
): Server {
  const handle = createHandler(definitions, options);
  const option = process.argv.indexOf("--write-manifest");
  if (option >= 0) {
    const file = process.argv[option + 1];
    if (file) writeFileSync(file, manifestOf(definitions));
    else console.error("--write-manifest needs the name of a file");
    process.exit(file ? 0 : 2);
  }
  const simulator = Reflect.get(globalThis, Symbol.for("bitvelocity.simulator")) as ((respond: typeof handle) => void) | undefined;
  if (simulator) {
    simulator(handle);
    return createServer();
  }
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    let size = 0;
    request.on("data", (chunk: Buffer) => {
      size += chunk.length;
      if (size <= requestSizeMax) chunks.push(chunk);
    });
    request.on("end", () => {
      if (size > requestSizeMax) return void response.writeHead(413).end(`a request must not exceed ${requestSizeMax} bytes`);
      handle(Buffer.concat(chunks).toString()).then(
        (body) => response.setHeader("Content-Type", "application/json").end(body),
        (error: unknown) => response.writeHead(400).end(String(error)),
      );
    });
  });
  return "path" in address ? listenOnSocket(server, address.path) : server.listen({ port: 7100, host: "127.0.0.1", ...address });
}
