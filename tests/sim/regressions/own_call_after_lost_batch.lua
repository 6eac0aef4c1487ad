aggregate("ticket", {
  state = {paid = "boolean"},
  commands = {pay = {}, use = {}},
  events = {paid = {}, used = {}},
  decide = function(_, command) return {command[1] == "pay" and "paid" or "used"} end,
  evolve = function(state, event) state.paid = state.paid or event[1] == "paid" end,
})

saga("ride", {
  input = {ticket = "text"},
  run = function(run, input)
    run:call(to("ticket", input.ticket, {"pay"}), {attempts = 100})
    run:call(to("ticket", input.ticket, {"use"}), {attempts = 100})
  end,
})

invariant("paid_before_use", {
  aggregate = "ticket",
  check = function(state) return state.paid, "a ticket was used, but its payment was lost" end,
})
