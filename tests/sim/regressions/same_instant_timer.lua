-- Each timer command removes one bike, so the timer must fire several times for the same instant.
aggregate("dock", {
  state = {bikes = "integer", due = "instant"},
  commands = {park = {}, expire = {timer = true}},
  events = {parked = {due = "instant"}, expired = {}},
  decide = function(state, command, context)
    if command[1] == "park" then return {"parked", due = context.now + seconds(5)} end
    return {"expired"}
  end,
  evolve = function(state, event)
    if event[1] == "parked" then state.due = event.due end
    state.bikes = state.bikes + (event[1] == "parked" and 1 or -1)
    assert(state.bikes <= 3, "overfull")
  end,
  wake_up = function(state) if state.bikes > 0 then return state.due, {"expire"} end end,
})
