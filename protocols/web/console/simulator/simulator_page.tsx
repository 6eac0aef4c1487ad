// The file stays in the browser: a node that serves runs no simulations.
import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Field } from "../../design/field";
import { Page } from "../../design/page";
import { Badge } from "../../design/states";
import { changeAddress, useRestingPart } from "../entities/address_part";
import { counted } from "../measures";
import { EntityCard } from "./entity_card";
import { openRun, type Run } from "./run";
import "./simulator.css";
import { type Moment, TimeLine } from "./time_line";
import { timeText, World } from "./world";

const linesAround = 6, breachesShown = 10;

/** It is still there after a look at another view. */
const opened = signal<World | undefined>(undefined);

function Verdict({ world: { run, breaches }, goTo }: Moment): JSX.Element {
  if (run.violations.length === 0) return <p class="notice good">All invariants held.</p>;
  const lineOf = (violation: string) => breaches.find((at) => violation === `${run.lines[at]!.place}: ${run.lines[at]!.what}`);
  return (
    <ul class="notice bad plain stack tight" aria-label="Violated invariants">
      {run.violations.slice(0, breachesShown).map((one, place) => {
        const line = lineOf(one);
        return <li key={place} class="row apart anywhere">{one}{line !== undefined && <button type="button" class="small" onClick={() => goTo(line)}>Go to the violation</button>}</li>;
      })}
      {run.violations.length > breachesShown && <li>And {run.violations.length - breachesShown} more.</li>}
    </ul>
  );
}

function Nodes({ world, at }: Moment): JSX.Element {
  const { lines } = world.run, faults = world.faultsAt(at);
  return (
    <section class="card stack">
      <h2>Nodes</h2>
      <ul class="plain divided small">
        {world.nodesAt(at).map(({ name, condition, tone, leads }) => (
          <li key={name} class="row"><strong>{name}</strong> <Badge tone={tone}>{condition}</Badge> {leads.length > 0 && <span>leads {leads.length === 1 ? "shard" : "shards"} {leads.join(", ")}</span>}</li>
        ))}
      </ul>
      {faults.length > 0 && (
        <ul class="notice warn plain small" aria-label="Active faults">
          {faults.map(([first]) => <li key={first}>{lines[first]!.place}: {lines[first]!.what}, since {timeText(lines[first]!.us)}</li>)}
        </ul>
      )}
    </section>
  );
}

function Lines({ world: { run }, at, goTo }: Moment): JSX.Element {
  const first = Math.max(0, Math.min(at - linesAround, run.lines.length - 2 * linesAround - 1));
  return (
    <section class="card stack">
      <h2>What happens</h2>
      <ol class="plain run-lines">
        {run.lines.slice(first, first + 2 * linesAround + 1).map(({ us, kind, place, what }, offset) => (
          <li key={first + offset}>
            <button type="button" class="quiet" data-kind={kind} aria-current={first + offset === at ? "step" : undefined} onClick={() => goTo(first + offset)}>
              <span class="muted">{timeText(us)}</span> <span><strong>{place}</strong> {what}</span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}

const About = ({ run }: { run: Run }): JSX.Element => (
  <details class="small">
    <summary>Run it again</summary>
    <div class="stack tight">
      <pre>{run.replay}</pre>
      {run.shrunk && <><p>This trace is from a smaller scenario that also fails:</p><pre>{run.shrunk}</pre></>}
      <p class="muted anywhere">Trace hash: {run.hash}</p>
    </div>
  </details>
);

function Stepper({ world }: { world: World }): JSX.Element {
  const [line, setLine] = useRestingPart("line"), { run } = world;
  const usual = world.breaches[0] ?? run.lines.findIndex(({ us }) => us >= 0);
  const at = Math.max(0, Math.min(run.lines.length - 1, /^\d+$/.test(line) ? Number(line) - 1 : usual));
  const moment: Moment = { world, at, goTo: (to) => setLine(String(to + 1)) };
  return (
    <div class="stack">
      <Verdict {...moment} />
      {run.droppedLines > 0 && <p class="notice warn small">The run continues for {counted(run.droppedLines, "line")} that were not recorded.</p>}
      <TimeLine {...moment} />
      <div class="columns run">
        <div class="stack"><Nodes {...moment} /><Lines {...moment} /></div>
        <EntityCard {...moment} />
      </div>
      <About run={run} />
    </div>
  );
}

function Opener(): JSX.Element {
  const [wrong, setWrong] = useState("");
  const open = async (input: HTMLInputElement): Promise<void> => {
    const file = input.files?.[0], run = file && (await openRun(file));
    input.value = ""; // the same file may be chosen again, once it is mended
    if (typeof run === "string") setWrong(run);
    else if (run) opened.value = new World(run);
  };
  return (
    <>
      <section class="card stack">
        <h2>Open a run</h2>
        <Field label="Trace file" hint="The file is read in this browser and is not uploaded.">
          <input class="file-input" type="file" accept=".json,application/json" onChange={(chosen) => void open(chosen.currentTarget)} />
        </Field>
        {wrong && <p class="notice bad anywhere" role="alert">{wrong}</p>}
      </section>
      <div class="columns run">
        <section class="card stack">
          <h2>From a scenario</h2>
          <p class="small muted">Nodes crash, disks fail and the network breaks, the same way each time for one seed.</p>
          <pre>{"bv sim list\nbv sim run SCENARIO --seed 1 --trace run.json"}</pre>
        </section>
        <section class="card stack">
          <h2>From a failure on this node</h2>
          <p class="small muted">Record a past saga as a scenario that you can edit and replay.</p>
          <pre>{`bv sim record --saga ID --connect ${location.origin} --out saga.toml\nbv sim run saga.toml --trace run.json`}</pre>
        </section>
      </div>
    </>
  );
}

export function SimulatorPage(): JSX.Element {
  const world = opened.value;
  const close = () => {
    opened.value = undefined;
    changeAddress({ line: "", entity: "" });
  };
  return (
    <Page
      title="Simulator" acts={world && <button type="button" onClick={close}>Open another run</button>}
      about={world ? `${world.run.scenario}, seed ${world.run.seed}${world.run.shrunk && ", shrunk"}` : "Step back and forth through virtual time."}
    >
      {world ? <Stepper world={world} /> : <Opener />}
    </Page>
  );
}
