-- Books a trip. If a step fails, the earlier ones are reversed.
saga("trip", {
  input = {city = "text"},
  run = function(run, input)
    local reference = run:uuid()  -- the same after a restart

    -- We choose the booking's ID, so the compensation works even if the request never arrived.
    run:call(http("provider", "POST", {"rooms"}, {json = {reference = reference, city = input.city}}), {
      compensate = http("provider", "DELETE", {"rooms", reference}),
      compensation_accepts = {"http_404"},
      attempts = 10, retry_delay = milliseconds(400), retry_delay_max = seconds(30),
    })

    -- The provider chooses the charge's ID, so the compensation is a function of the response.
    run:call(http("provider", "POST", {"charges"}, {json = {reference = reference}}), {
      compensate = function(charge) return http("provider", "POST", {"charges", charge.json.id, "refund"}) end,
    })

    run:call(http("provider", "POST", {"flights"}, {json = {reference = reference, city = input.city}}))
    return {reference = reference}
  end,
})
