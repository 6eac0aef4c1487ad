-- Sends a reminder every 30 days until the invoice is paid. The signal `postpone` moves the next one.
saga("reminders", {
  input = {due = "instant", sent = "integer"},
  run = function(run, input)
    local signal, request = run:wait({"paid", "postpone"}, input.due)
    if signal == "paid" then return {sent = input.sent} end
    if signal == "postpone" then return run:continue_with{due = input.due + days(request.days), sent = input.sent} end

    run:call(http("provider", "POST", {"mails"}, {json = {invoice = run.id, number = input.sent + 1}}))
    return run:continue_with{due = input.due + days(30), sent = input.sent + 1}
  end,
})

saga("packing", {run = function(run) return {parcel = select(2, run:wait("packed"))} end})

-- Apologizes if packing takes more than an hour. The child loses the race but goes on, and the second call awaits it.
saga("shipment", {
  run = function(run)
    local packing = to_saga("packing", run.id)
    local is_late = run:race({packing}, {timeout = hours(1)}).timed_out == true
    if is_late then run:call(http("provider", "POST", {"mails"}, {json = {delayed = run.id}})) end
    return {parcel = run:call(packing).parcel, apologized = is_late}
  end,
})
