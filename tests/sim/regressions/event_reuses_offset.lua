aggregate("door", {
  state = {knocks = "integer"},
  commands = {knock = {urgent = "boolean"}},
  events = {knocked = {urgent = "boolean"}},
  decide = function(_, command) return {"knocked", urgent = command.urgent} end,
  evolve = function(state) state.knocks = state.knocks + 1 end,
})

-- A knock that starts no run is finished as soon as it is read, which can be before its commit.
saga("open", {
  starts = {["door.knocked"] = function(event, meta) if event.urgent then return meta.id, {} end end},
  run = function() end,
})
