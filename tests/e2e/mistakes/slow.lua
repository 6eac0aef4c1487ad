-- Takes tens of milliseconds.
local function compute()
  local text = ""
  for number = 1, 40000 do text = tostring(number + 0.5) end
  assert(text ~= "")
end

aggregate("grinder", {
  state = {runs = "integer"},
  commands = {grind = {}},
  events = {ground = {}},
  decide = function()
    compute()
    return {"ground"}
  end,
  evolve = function(state) state.runs = state.runs + 1 end,
})

-- One command starts many runs, whose functions compute as long.
aggregate("mill", {
  state = {runs = "integer"},
  commands = {start = {count = "integer"}},
  events = {started = {number = "integer"}},
  decide = function(_, command)
    local events = {}
    for number = 1, command.count do events[number] = {"started", number = number} end
    return events
  end,
  evolve = function(state) state.runs = state.runs + 1 end,
})

saga("milling", {
  input = {},
  starts = {["mill.started"] = function(event) return tostring(event.number), {} end},
  run = compute,
})
