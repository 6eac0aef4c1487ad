-- A promise is a run whose first signal decides its outcome. That signal may arrive before the start. Clients await the
-- promise with `Prefer: wait`, and up to 16 workflows at a time with to_saga.
saga("promise", {
  run = function(run)
    local signal, value = run:wait({"resolve", "reject"})
    if signal == "reject" then reject("promise_rejected", "the promise was rejected") end
    return value
  end,
})

saga("reader", {
  input = {promise = "text"},
  run = function(run, input)
    -- Others wait for it too, so a reader that is cancelled must leave it running.
    return run:call(to_saga("promise", input.promise, {}, {on_parent_end = "abandon"}))
  end,
})
