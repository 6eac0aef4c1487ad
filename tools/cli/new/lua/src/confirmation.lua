-- A workflow that waits for the customer's confirmation. The node stores each step, so a run survives restarts.
saga("confirmation", {
  input = {booking = "text"},
  starts = {
    ["booking.requested"] = function(_, meta) return meta.id, {booking = meta.id} end,
  },
  owner_signals = {"confirm"},
  owner_can_read = true,

  run = function(run, input)
    local confirmed = run:wait("confirm", minutes(15)) ~= nil
    run:call(to("booking", input.booking, {confirmed and "confirm" or "expire"}))
    return {confirmed = confirmed}
  end,
})
