aggregate("refund", {
  state = {charge = "text"},
  commands = {pay = {charge = "text"}},
  events = {paid = {charge = "text"}},
  decide = function(_, command) return {"paid", charge = command.charge} end,
  evolve = function(state, event) state.charge = event.charge end,
})

saga("charge", {
  run = function(run)
    run:call(http("bank", "POST", {"charges"}), {
      attempts = 1,
      compensate = function(response) return to("refund", "r1", {"pay", charge = response.json.id}) end,
    })
  end,
})
