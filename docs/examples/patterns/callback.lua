-- The provider settles a payment in its response, or later. It then calls back, and the run polls in case it does not.
saga("payment", {
  input = {amount = "integer", pending_id = {"text", nullable = true}},
  run = function(run, input)
    local payment
    if not input.pending_id then
      local request = {amount = input.amount, notify = run:callback("settled")}
      payment = run:call(http("provider", "POST", {"payments"}, {json = request})).json
    else
      run:wait("settled", minutes(5) + seconds(math.floor(60 * run:random())))  -- spreads the polls of many runs
      payment = run:call(http("provider", "GET", {"payments", input.pending_id})).json
    end

    -- The callback URL stays valid when the run continues.
    if payment.status == "pending" then return run:continue_with{amount = input.amount, pending_id = payment.id} end
    if payment.status ~= "paid" then reject("payment_declined", "the payment was declined") end
    return {id = payment.id}
  end,
})
