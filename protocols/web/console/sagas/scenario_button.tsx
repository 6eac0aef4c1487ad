import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Dialog } from "../../design/dialog";
import { Loaded } from "../../design/states";
import type { SagaTimeline } from "../../shared/client";
import { node } from "../../shared/node";
import { useAnswer } from "../../shared/use_answer";
import { sentence } from "../../shared/words";
import { quoted, Shown } from "../contracts/shown";

const fileLifeMs = 60_000;

function Recording({ id, recording }: { id: string; recording: SagaTimeline.BvSagaScenario }): JSX.Element {
  const name = `${id.replaceAll(/[^\w.-]/g, "_")}.toml`;
  const save = (): void => {
    const href = URL.createObjectURL(new Blob([recording.scenario], { type: "application/toml" }));
    Object.assign(document.createElement("a"), { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), fileLifeMs);
  };
  return (
    <div class="stack anywhere">
      <p>The file replays this run in the simulator, without calling any real service. It contains production data.</p>
      <p>Run it with <code>bv sim run {quoted(name)}</code>, and add <code>--lua FILE</code> for each Lua file of the node.</p>
      {recording.unfinished && <p class="notice small">The saga is still running. The scenario expects what is known so far.</p>}
      {recording.notes.map((note) => <p key={note} class="notice warn small">{sentence(note)}</p>)}
      <Shown line={["sim", "record", "--saga", id, "--connect", location.origin, "--out", name]} />
      <button type="button" class="primary" onClick={save}>Save the file</button>
    </div>
  );
}

function Recorder({ id }: { id: string }): JSX.Element {
  const answer = useAnswer((signal) => node.query("GetBvSagaScenario", { id }, { signal }), [id]);
  return <Loaded from={answer}>{(recording) => <Recording id={id} recording={recording} />}</Loaded>;
}

export function ScenarioButton({ id }: { id: string }): JSX.Element {
  const [open, setOpen] = useState(false);
  return (
    <>
      <button type="button" onClick={() => setOpen(true)}>Download as scenario</button>
      {open && <Dialog title="Download as scenario" onClose={() => setOpen(false)}><Recorder id={id} /></Dialog>}
    </>
  );
}
