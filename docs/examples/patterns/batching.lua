-- Collects the readings of each sensor, and sends them once there are five, or two seconds after the first. Readings
-- that arrive while the provider is busy wait as signals, and make the run start again.
local reading = {value = "integer"}

aggregate("sensor", {
  state = reading, commands = {measure = reading}, events = {measured = reading},
  decide = function(_, command) return {"measured", value = command.value} end,
  evolve = function(state, event) state.value = event.value end,
})

saga("batch", {
  input = {sensor = "text"},
  repeatable = true,
  starts = {["sensor.measured"] = function(event, meta)
    return meta.id, {sensor = meta.id}, {signal = "add", payload = {value = event.value}}
  end},
  run = function(run, input)
    local values, closes_at = {}, nil
    repeat
      local signal, item = run:wait("add", closes_at)
      if signal then table.insert(values, item.value) end
      closes_at = closes_at or run:now() + seconds(2)
    until not signal or #values == 5

    run:point_of_no_return()  -- a batch that cannot be sent is parked, not dropped
    run:call(http("provider", "POST", {"readings", input.sensor}, {json = {values = values}}))
  end,
})
