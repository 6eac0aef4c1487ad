-- A handler that computes for tens of milliseconds.
aggregate("grinder", {
  state = {runs = "integer"},
  commands = {grind = {}},
  events = {ground = {}},
  decide = function()
    local text = ""
    for number = 1, 40000 do text = tostring(number + 0.5) end
    assert(text ~= "")
    return {"ground"}
  end,
  evolve = function(state) state.runs = state.runs + 1 end,
})
