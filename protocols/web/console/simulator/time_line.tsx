// Across are the lines of the run and not its seconds: a day in which nothing happens takes no room.
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { count } from "../../shared/format";
import type { Band } from "./run";
import { timeText, type World } from "./world";

export interface Moment {
  world: World;
  at: number;
  goTo: (line: number) => void;
}

function lanesOf({ run: { lines, bands }, nodes, breaches }: World) {
  const laneOf = (line: number) => (nodes.includes(lines[line]!.place) ? lines[line]!.place : "world");
  const area = (of: Band[]) => of.map(([first, last]) => `M${first} 0H${last}V1H${first}z`).join("");
  return [...nodes, "world"].map((name) => {
    const own = bands.filter(([first]) => laneOf(first) === name), isDown = ([first]: Band) => lines[first]!.kind === "node";
    return { name, faults: area(own.filter((one) => !isDown(one))), down: area(name === "world" ? breaches.map((at) => [at, at]) : own.filter(isDown)) };
  });
}

export function TimeLine({ world, at, goTo }: Moment): JSX.Element {
  const last = world.run.lines.length - 1, time = timeText(world.run.lines[at]!.us), lanes = useMemo(() => lanesOf(world), [world]);
  const step = (name: string, to: number | undefined) => {
    const possible = to !== undefined && to >= 0 && to <= last;
    return <button type="button" class="small" aria-disabled={!possible} onClick={() => possible && goTo(to)}>{name}</button>;
  };
  return (
    <section class="card stack" aria-label="Virtual time">
      <div class="row apart">
        <p><strong class="clock">{time}</strong> <span class="small muted">line {count(at + 1)} of {count(last + 1)}</span></p>
        <div class="row">
          {step("Back", at - 1)}{step("Forward", at + 1)}
          {step("Previous fault", world.landmarks.findLast((one) => one < at))}{step("Next fault", world.landmarks.find((one) => one > at))}
        </div>
      </div>
      <div class="run-lanes small muted">
        {lanes.map(({ name, faults, down }) => (
          <div key={name} aria-hidden="true">
            {name}
            <svg viewBox={`0 0 ${Math.max(last, 1)} 1`} preserveAspectRatio="none">
              <path class="faults" d={faults} /><path class="down" d={down} /><path class="cursor" d={`M${at} -0.2V1.2`} />
            </svg>
          </div>
        ))}
        <input type="range" aria-label="Line" aria-valuetext={`${at + 1}, at ${time}`} min={0} max={last} value={at} onInput={(moved) => goTo(moved.currentTarget.valueAsNumber)} />
      </div>
    </section>
  );
}
