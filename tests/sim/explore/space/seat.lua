-- A seat is held for a second, and can be bought during that time. A saga holds and buys one.
aggregate("seat", {
  state = {held = "boolean", sold = "boolean", expires_at = "instant"},
  commands = {hold = {}, buy = {}, refund = {}, expire = {timer = true}},
  events = {held = {expires_at = "instant"}, sold = {at = "instant"}, refunded = {}, expired = {}},

  decide = function(state, command, context)
    if command[1] == "hold" then
      if state.held or state.sold then reject("seat_taken", "the seat is not free") end
      return {"held", expires_at = context.now + seconds(1)}
    elseif command[1] == "buy" then
      if not state.held then reject("not_held", "the seat is not held") end
      if context.now > state.expires_at then reject("hold_expired", "the hold has expired") end
      return {"sold", at = context.now}
    elseif command[1] == "refund" then
      if state.sold then return {"refunded"} end
    elseif state.held then
      return {"expired"}
    end
  end,

  evolve = function(state, event)
    state.held, state.sold = event[1] == "held", event[1] == "sold"
    if state.held then state.expires_at = event.expires_at end
  end,

  wake_up = function(state) if state.held then return state.expires_at, {"expire"} end end,
})

saga("purchase", {
  input = {seat = {"text", min = 1, max = 40}},
  run = function(run, input)
    run:call(to("seat", input.seat, {"hold"}))
    run:call(to("seat", input.seat, {"buy"}))
  end,
})

invariant("sold_in_time", {
  aggregate = "seat",
  check = function(_, event, before)
    if event[1] == "sold" and event.at > before.expires_at + seconds(1) / 10 then
      return "the seat was sold more than 100 ms after its hold expired"
    end
  end,
})
