-- The sender of `confirm` gets its response once the amount is authorized. The run then goes on to settle it.
saga("transfer", {
  input = {amount = "integer"},
  users_can_start = true, owner_can_read = true, owner_signals = {"confirm"},
  run = function(run, input)
    if not run:wait("confirm", minutes(10)) then reject("not_confirmed", "the transfer was not confirmed") end

    local hold, fault = run:try(http("provider", "POST", {"holds"}, {json = {id = run.id, amount = input.amount}}),
                                {compensate = http("provider", "DELETE", {"holds", run.id})})
    if fault then
      local message = "the bank has not authorized the amount"
      run:reject_signal("not_authorized", message)  -- for the sender
      reject("not_authorized", message)             -- for the run
    end
    run:respond({authorization = hold.json.code})

    run:point_of_no_return()
    run:call(http("provider", "POST", {"holds", run.id, "settle"}))
    return {settled = input.amount}
  end,
})
