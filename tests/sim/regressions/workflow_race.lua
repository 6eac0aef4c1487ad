aggregate("booking", {
  state = {withdrawn = "boolean"},
  commands = {withdraw = {}},
  events = {withdrawn = {}},
  decide = function() return {"withdrawn"} end,
  evolve = function(state) state.withdrawn = true end,
})

saga("courier", {
  run = function(run)
    if run.iteration == 0 then reject("no_courier", "the first attempt fails") end
  end,
})

saga("deliver", {
  run = function(run)
    run:call(to_saga("courier", "1", {}, {restarts = 1}))
    local won = run:race({http("vans", "POST", {"bookings"})},
                         {timeout = seconds(1), compensate = {to("booking", "b1", {"withdraw"})}})
    if won.timed_out then reject("no_van", "no van was booked in time") end
  end,
})
