// Time and random numbers
//
// A saga's function runs again for each step, so it must see the same values every time. Loading this module wraps the
// process's sources of time and randomness. They behave as usual unless a saga's function is their caller.

const currentReplay = (): Replay | undefined => scopes.getStore()?.replay;

/** Each source has its own sequence, so a library that calls Math.random() only once does not change run.uuid(). */
function stableBytes(replay: Replay, source: string): Buffer {
  const draws = (replay.draws ??= new Map<string, number>());
  const count = draws.get(source) ?? 0;
  draws.set(source, count + 1);
  const { tenant, run, iteration, startedAt } = replay.call;
  return createHash("sha256").update([tenant, run, iteration, startedAt, replay.position, source, count].join("\n")).digest();
}

const stableRandom = (replay: Replay, source: string): number => Number(stableBytes(replay, source).readBigUInt64BE() >> 11n) / 2 ** 53;

function stableUuid(replay: Replay, source: string): string {
  const bytes = stableBytes(replay, source);
  bytes[6] = (bytes[6]! & 0x0f) | 0x40;
  bytes[8] = (bytes[8]! & 0x3f) | 0x80;
  return bytes.toString("hex", 0, 16).replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}

const stableNow = (replay: Replay): number => Date.parse(replay.now);
/** The monotonic clocks count from the start of the iteration. */
const stableElapsedMs = (replay: Replay): number => Math.max(0, stableNow(replay) - Date.parse(replay.call.startedAt));
const stableElapsedNs = (replay: Replay): bigint => BigInt(stableElapsedMs(replay)) * 1_000_000n;

/** Makes the method `name` call `inSaga` while a saga's function runs. Does nothing if this version of Node lacks it. */
function replaceInSagas(owner: object | undefined, name: string, inSaga: (replay: Replay, ...parameters: never[]) => unknown): void {
  const real: unknown = owner && Reflect.get(owner, name);
  if (!owner || typeof real !== "function") return;
  function replacement(this: unknown, ...parameters: never[]): unknown {
    const replay = currentReplay();
    return replay ? inSaga(replay, ...parameters) : Reflect.apply(real as () => unknown, this, parameters);
  }
  Object.defineProperties(replacement, Object.getOwnPropertyDescriptors(real));
  Reflect.defineProperty(owner, name, { value: replacement, writable: true, configurable: true });
}

function forbidInSagas(owner: object | undefined, title: string, names: readonly string[], remedy: string): void {
  for (const name of names)
    replaceInSagas(owner, name, () => {
      throw new Error(`${title}.${name}() would return another value when the function is replayed; ${remedy}`);
    });
}

function replaceDates(): void {
  const RealDate = Date;
  replaceInSagas(RealDate, "now", stableNow);
  const orNow = <Time>(time?: Time): Time | number => (time === undefined ? RealDate.now() : time);
  globalThis.Date = new Proxy(RealDate, {
    apply: () => new RealDate(RealDate.now()).toString(),
    construct: (_, parameters, subclass) =>
      Reflect.construct(RealDate, parameters.length > 0 ? parameters : [RealDate.now()], subclass === Date ? RealDate : subclass),
  });
  RealDate.prototype.constructor = Date;

  // Without an argument, these two format the current time.
  const formats = Intl.DateTimeFormat.prototype;
  const { formatToParts } = formats;
  const boundFormat = Object.getOwnPropertyDescriptor(formats, "format")!.get!;
  formats.formatToParts = function (time) {
    return formatToParts.call(this, orNow(time));
  };
  Object.defineProperty(formats, "format", {
    get(this: Intl.DateTimeFormat) {
      const format: Intl.DateTimeFormat["format"] = boundFormat.call(this);
      return (time?: number | Date) => format(orNow(time));
    },
  });
}

function replaceSourcesOfChange(): void {
  // An import would be read-only.
  const load = createRequire(process.execPath);
  const nodeCrypto = load("node:crypto");
  const webCrypto = Object.getPrototypeOf(nodeCrypto.webcrypto);

  replaceDates();
  replaceInSagas(load("node:perf_hooks").performance, "now", stableElapsedMs);
  replaceInSagas(process, "uptime", (replay) => stableElapsedMs(replay) / 1000);
  replaceInSagas(process.hrtime, "bigint", stableElapsedNs);
  replaceInSagas(process, "hrtime", (replay, [whole, fraction]: [number, number] = [0, 0]) => {
    const span = stableElapsedNs(replay) - BigInt(whole) * 1_000_000_000n - BigInt(fraction);
    return [Number(span / 1_000_000_000n), Number(span % 1_000_000_000n)];
  });
  forbidInSagas(load("node:os"), "os", ["uptime"], "use run.now()");
  const clockMethods = ["instant", "plainDateISO", "plainDateTimeISO", "plainTimeISO", "zonedDateTimeISO"];
  forbidInSagas(Reflect.get(globalThis, "Temporal")?.Now, "Temporal.Now", clockMethods, "use run.now()");

  replaceInSagas(Math, "random", (replay) => stableRandom(replay, "Math.random"));
  for (const owner of [nodeCrypto, webCrypto]) replaceInSagas(owner, "randomUUID", (replay) => stableUuid(replay, "randomUUID"));
  // Stable values would be predictable keys and tokens, and libraries keep such bytes for callers outside the saga.
  const remedy = "call it in run.step(), or use run.uuid() or run.random()";
  const byteSources = ["randomBytes", "randomFill", "randomFillSync", "randomInt", "randomUUIDv7"];
  forbidInSagas(nodeCrypto, "crypto", [...byteSources, "generateKeySync", "generateKeyPairSync", "generatePrimeSync"], remedy);
  forbidInSagas(webCrypto, "crypto", ["getRandomValues"], remedy);
  syncBuiltinESMExports();
}

replaceSourcesOfChange();
