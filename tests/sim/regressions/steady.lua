-- A steady load on a fixed set of entities. A source ticks five times a second, and each tick starts a workflow with a
-- child. Every fifth workflow outlasts the retention period. Most baskets get an item every eight seconds, which puts
-- their timer off. The rare ones are idle for so long that retention passes their state.
aggregate("source", {
  state = {left = "integer", due = "instant"},
  commands = {start = {ticks = {"integer", min = 1, max = 5000}}, tick = {timer = true}},
  events = {started = {ticks = "integer", at = "instant"}, ticked = {at = "instant"}},
  decide = function(_, command, context)
    if command[1] == "start" then return {"started", ticks = command.ticks, at = context.now} end
    return {"ticked", at = context.now}
  end,
  evolve = function(state, event)
    state.left = event[1] == "started" and event.ticks or state.left - 1
    state.due = event.at + seconds(0.2)
  end,
  wake_up = function(state) if state.left > 0 then return state.due, {"tick"} end end,
})

aggregate("basket", {
  state = {items = "integer", due = "instant"},
  commands = {add = {}, empty = {timer = true}},
  events = {added = {at = "instant"}, emptied = {}},
  decide = function(_, command, context)
    return command[1] == "add" and {"added", at = context.now} or {"emptied"}
  end,
  evolve = function(state, event)
    if event[1] == "added" then state.items, state.due = state.items + 1, event.at + seconds(12) else state.items = 0 end
  end,
  wake_up = function(state) if state.items > 0 then return state.due, {"empty"} end end,
})

saga("part", {input = {}, run = function(run) run:call(to("basket", "busy", {"add"})) end})

saga("job", {
  input = {number = "integer"},
  starts = {["source.ticked"] = function(_, meta) return tostring(1000 + meta.version), {number = meta.version} end},
  run = function(run, input)
    run:set_attributes({kind = "job"})
    run:call(to_saga("part", run.id, {}))
    run:call(to("basket", "b" .. input.number % 40, {"add"}))
    if input.number % 5 ~= 0 then return end
    run:call(to("basket", "rare" .. input.number % 80, {"add"}))
    run:sleep(seconds(8))
  end,
})

saga("stuck", {
  input = {},
  run = function(run)
    run:call(to_saga("part", run.id, {}))
    run:point_of_no_return()
    run:call(to("source", "s", {"start", ticks = 0}))
  end,
})
