// A domain in which things go wrong on demand: errands are parked at a closed gate, mail waits an hour for paper, and no payment is answered.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import type { Page } from "playwright-core";
import { api, type RunningNode, startShop } from "./harness/browser";

const rules = `
local errand = {errand = "text"}

aggregate("gate", {
  domain = "yard",
  state = {open = "boolean", passed = "integer"},
  commands = {open = {}, jam = {}, send = errand, post = errand, knock = errand, pass = errand},
  events = {opened = {}, jammed = {}, sent = errand, posted = errand, knocked = errand, passed = errand},
  decide = function(state, command)
    if command[1] == "pass" and not state.open then reject("gate_closed", "errand " .. command.errand .. " stands at a <b>closed</b> gate") end
    local facts = {open = "opened", jam = "jammed", send = "sent", post = "posted", knock = "knocked", pass = "passed"}
    return {facts[command[1]], errand = command[1] ~= "open" and command[1] ~= "jam" and command.errand or nil}
  end,
  evolve = function(state, event)
    if event[1] == "opened" then state.open = true end
    if event[1] == "passed" then state.passed = state.passed + 1 end
  end,
})

local input = {errand = "text", gate = "text"}
local function start(event, about) return event.errand, {errand = event.errand, gate = about.id} end
local knock = {name = "knock", call = function(of) return to("gate", of.gate, {"knock", errand = of.errand}) end}

saga("errand", {input = input, starts = {["gate.sent"] = start}, steps = {knock,
  {name = "set out", point_of_no_return = true, call = knock.call},
  {name = "pass the gate", call = function(of) return to("gate", of.gate, {"pass", errand = of.errand}) end}}})

saga("mail", {input = input, starts = {["gate.posted"] = start}, steps = {knock,
  {name = "get paper", point_of_no_return = true,
   call = function(of) return to("inventory", "PAPER", {"reserve", reservation_id = of.errand, quantity = 1}) end}}})

saga("stamp", {input = input, run = function(run, of) run:call(to("gate", of.gate, {"knock", errand = of.errand})) return {stamped = true} end})

saga("parcel", {input = input, run = function(run, of)
  run:try(to("gate", of.gate, {"pass", errand = of.errand}), {name = "try the gate"})
  run:call(to_saga("stamp", run.id, of), {name = "get a stamp"})
  local _, note = run:wait({"delivered", "lost"}, hours(24))
  return {note = note}
end})

saga("leg", {input = {}, run = function(run) run:call(to("gate", "shut", {"pass", errand = "leg"})) end})

saga("tour", {input = {}, run = function(run)
  run:set_attributes({city = "<b>Oslo</b> & co"})
  run:publish({stage = "on the road"})
  run:call(to_saga("leg", run.id, {}, {restarts = 1, on_failure = "continue"}))
  run:point_of_no_return()
  run:call(to("gate", "shut", {"pass", errand = "tour"}))
end})

view("gate_list", {row = {id = "text"}, on = {["gate.jammed"] = function() error("it is jammed") end},
  queries = {list_gates = {ask = function(_, rows) return rows:page({"gate"}) end}}})
`;

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "bv-console-"));
  after(() => rmSync(folder, { recursive: true }));
  return folder;
}

export function startYard(): Promise<RunningNode> {
  const file = join(temporaryFolder(), "yard.lua");
  writeFileSync(file, rules);
  return startShop("dev", { BV_LUA_FILES: file, BV_PAYMENTS_APPROVE_PERCENT: "0", BV_PAYMENTS_HANG_PERCENT: "100" });
}

export const tell = (node: RunningNode, gate: string, command: string, errand?: string) => api(node, "dev", "POST", `/api/actors/gate/${gate}/${command}`, { errand });

export const press = (page: Page, name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
export const goTo = (page: Page, place: string): Promise<void> => page.getByRole("navigation", { name: "Console" }).getByRole("link", { name: place }).click();
