-- Imports any number of records with three children at a time. As soon as one ends, the next one starts.
local window = 3

saga("record", {
  input = {number = "integer"},
  -- It completes even if its call fails, because a failed child would not end the parent's race.
  run = function(run, input)
    return {imported = run:try(http("provider", "POST", {"records", tostring(input.number)})) ~= nil}
  end,
})

saga("import", {
  input = {count = "integer", started = "integer", imported = "integer", running = {list = "integer"}},
  run = function(run, state)
    while #state.running < window and state.started < state.count do
      state.started = state.started + 1
      table.insert(state.running, state.started)
    end
    if #state.running == 0 then return {imported = state.imported} end

    -- A call for a child that is already running only awaits it.
    local children = {}
    for position, number in ipairs(state.running) do
      children[position] = to_saga("record", run.id .. "." .. number, {number = number})
    end
    local first = run:race(children)
    if first.fault then error(first.fault) end

    table.remove(state.running, first.call)
    if first.result.imported then state.imported = state.imported + 1 end
    return run:continue_with(state)
  end,
})
