aggregate("sensor", {
  state = {readings = "integer"},
  commands = {report = {}},
  events = {read = {}},
  decide = function() return {{"read"}, {"read"}, {"read"}, {"read"}, {"read"}} end,
  evolve = function(state) state.readings = state.readings + 1 end,
})

saga("tally", {
  starts = {["sensor.read"] = function() return "1", {}, {signal = "reading"} end},
  run = function(run)
    run:sleep(seconds(8))
    local count = 0
    while count < 150 and run:wait("reading", minutes(2)) do count = count + 1 end
    return count
  end,
})
