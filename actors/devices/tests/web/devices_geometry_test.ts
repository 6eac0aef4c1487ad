// The device application's calculations, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { splitAtGaps, timeTicks, valueTicks } from "../../web/charts/geometry";
import { mergePatch, propertiesOf } from "../../web/device/twin_json";

const hour = 3_600_000;
const runLengths = (times: number[], count = 1): number[] => splitAtGaps(times.map((at) => ({ at, count, min: 0, max: 0, mean: 0 })), 1).map((run) => run.length);

test("missing readings are a gap, but a slow or changed interval is not", () => {
  assert.deepEqual(runLengths([]), []);
  assert.deepEqual(runLengths([0, 12, 24, 36, 120, 132, 144]), [4, 3]);
  assert.deepEqual(runLengths([0, 12, 24, 36, 37, 38, 39, 40, 41, 42]), [10]);
  assert.deepEqual(runLengths([0, 1, 2, 4, 5]), [5]);
  assert.deepEqual(runLengths([0, 1, 2, 4, 5], 60), [3, 2]);
});

test("value ticks are round and enclose the values", () => {
  assert.deepEqual(valueTicks(-21.3, -6), [-25, -20, -15, -10, -5]);
  assert.deepEqual(valueTicks(0, 0), [0, 1]);
  const values = [-1e300, -61_234.5, -0.3, 0, 1e-9, 0.1, 0.7, 1, 61_234.5, 61_234.501, 1e300];
  for (const [index, low] of values.entries())
    for (const high of values.slice(index)) {
      const ticks = valueTicks(low, high);
      assert.ok(ticks[0]! <= low && ticks.at(-1)! >= high && ticks[0]! < ticks.at(-1)! && ticks.length <= 7, `${low} to ${high}: ${ticks.join()}`);
    }
});

test("day ticks are at local midnight, also across a change to summer time", () => {
  const ticks = timeTicks(Date.parse("2026-03-27T12:00Z"), Date.parse("2026-03-30T12:00Z"), 24 * hour, "Europe/Berlin");
  assert.deepEqual(ticks.map((at) => new Date(at).toISOString().slice(5, 16)), ["03-27T23:00", "03-28T23:00", "03-29T22:00"]);
  assert.deepEqual(timeTicks(0, hour, hour, "Asia/Kolkata"), [hour / 2]);
});

test("a merge patch has only the changes, and the twin's rows are its leaves", () => {
  assert.deepEqual(mergePatch({ same: [1], gone: 1, led: { on: true, level: 1 } }, { same: [1], led: { on: true, level: 2 }, added: {} }), { gone: null, led: { level: 2 }, added: {} });
  assert.deepEqual(propertiesOf({ a: { b: 1 }, constructor: 2 }, { a: { b: 3 } }, { a: { b: 3 } }), [
    { path: ["a", "b"], reported: "1", desired: "3", pending: true }, { path: ["constructor"], reported: "2", desired: undefined, pending: false }]);
});
