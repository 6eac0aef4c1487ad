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
    for number = 1, 16 do
      local ticket = number .. "-" .. input.ticket
      run:call(to("ticket", ticket, {"pay"}), {attempts = 100})
      run:call(to("ticket", ticket, {"use"}), {attempts = 100})
    end
  end,
})

invariant("paid_before_use", {
  aggregate = "ticket",
  check = function(state) return state.paid, "a ticket was used, but its payment was lost" end,
})
