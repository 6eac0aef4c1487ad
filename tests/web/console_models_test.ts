// The calculations of the console's waterfall and error budgets, without a browser.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { burnRate, countsOf, parseObjectives } from "../../protocols/web/console/budgets/objectives";
import { type Span, spanRows } from "../../protocols/web/console/entities/span_tree";

const shipped = readFileSync(`${process.env["BV_ROOT"]}/deploy/sli-targets.yaml`, "utf8");
const fileWith = (...lines: string[]): string => ["objectives:", "- name: a", ...lines.map((line) => `  ${line}`)].join("\n");
const objective = (part: string) => parseObjectives(fileWith("target: 0.99", "total: all", part))[0]!;

function seededRandom(seed: number): (bound: number) => number {
  let state = seed;
  return (bound) => (state = (state * 48_271) % 2_147_483_647) % bound;
}

const span = (spanId: string, parentId: string | undefined, microsecond: number): Span => ({
  spanId, ...(parentId === undefined ? {} : { parentId }), name: "work", kind: "internal", node: "a", failed: false, attributes: {},
  startedAt: `2031-05-04T12:00:00.${String(microsecond).padStart(6, "0")}Z`, durationUs: 1500,
});

test("children follow their parent, and a span without its parent is at the top level", () => {
  const rows = spanRows([span("a", undefined, 0), span("b", "a", 250), span("c", "absent", 500), span("d", "a", 750), span("e", "b", 1000)]);
  assert.deepEqual(rows.map((row) => [row.span.spanId, row.depth, row.offsetMs]), [["a", 0, 0], ["b", 1, 0.25], ["e", 2, 1], ["d", 1, 0.75], ["c", 0, 0.5]]);
  assert.equal(rows[0]!.durationMs, 1.5);
});

test("every span has one row, whatever the parents are", () => {
  const random = seededRandom(1);
  for (let round = 0; round < 200; ++round) {
    const spans = Array.from({ length: random(20) }, (_, index) => span(String(index), String(random(22)), index));
    const rows = spanRows(spans);
    assert.deepEqual(rows.map((row) => row.span.spanId).sort(), spans.map(({ spanId }) => spanId).sort());
    for (const [index, row] of rows.entries())
      if (row.depth > 0) assert.equal(rows.slice(0, index).findLast(({ depth }) => depth === row.depth - 1)?.span.spanId, row.span.parentId);
  }
});

test("all shipped objectives are read, also with Windows line ends", () => {
  const names = [...shipped.matchAll(/- name: (\S+)/g)].map(([, name]) => name);
  assert.deepEqual(parseObjectives(shipped).map(({ name }) => name), names);
  assert.deepEqual(parseObjectives(`\uFEFF${shipped.replaceAll("\n", "\r\n")}`), parseObjectives(shipped));
});

test("quotes and comments are not part of a value", () => {
  const [parsed] = parseObjectives(fileWith("description: 'it''s #1' # note", "target: 0.9 # note", 'total: "all"', String.raw`bad: "all{a=\"b\"}"`));
  assert.deepEqual([parsed?.description, parsed?.target, parsed?.total.metric, parsed?.part.values], ["it's #1", 0.9, "all", ["b"]]);
});

test("an invalid file is rejected with its line", () => {
  assert.throws(() => parseObjectives("window_days: 30"), /1 to 100 objectives/);
  assert.throws(() => parseObjectives(fileWith("target: 99", "total: all", "bad: some")), /line 2: target/);
  assert.throws(() => parseObjectives(fileWith("target: 0.9", "total: all")), /line 2: .* either good or bad/);
  assert.throws(() => parseObjectives(fileWith("continued text")), /line 3: expected/);
  assert.throws(() => objective('bad: all{code=~"5.."}'), /line 2: bad must be/);
});

test("a damaged file gives valid objectives or a message", () => {
  const random = seededRandom(2);
  for (let round = 0; round < 1000; ++round) {
    const position = random(shipped.length), damaged = shipped.slice(0, position) + ' -:#"{(\n'.charAt(random(9)) + shipped.slice(position + random(20));
    let objectives: ReturnType<typeof parseObjectives> = [];
    try {
      objectives = parseObjectives(damaged);
    } catch (error) {
      assert.match((error as Error).message, /^(line \d+:|the file must)/);
    }
    for (const parsed of objectives) assert.ok(parsed.target > 0 && parsed.target < 1 && countsOf(parsed, "") === undefined);
  }
});

test("counts sum the matching series, by any label", () => {
  const metrics = ["# HELP all 7", 'all{a="x",outcome="ok"} 990', 'all{a="y",outcome="ok"} 5', 'all{a="x",outcome="late"} 2', 'all{a="lost",outcome="lost"} 3', "all_more 9", ""].join("\n");
  assert.deepEqual(countsOf(objective('bad: all{outcome=~"late|lost"}'), metrics), { total: 1000, bad: 5 });
  assert.deepEqual(countsOf(objective('good: all{outcome="ok"}'), metrics), { total: 1000, bad: 5 });
  assert.deepEqual(countsOf(objective("bad: absent"), metrics), { total: 1000, bad: 0 });
  assert.equal(countsOf(objective("good: absent"), metrics), undefined);
});

test("the burn rate is the error ratio as a multiple of the permitted one", () => {
  assert.deepEqual([0, 5, 10, 30].map((bad) => burnRate(0.99, { total: 1000, bad }).toFixed(6)), ["0.000000", "0.500000", "1.000000", "3.000000"]);
  assert.equal(burnRate(0.99, { total: 0, bad: 0 }), 0);
});
