-- A token bucket per key: a burst of three, and then one token every ten seconds. The caller reserves a token, and
-- sleeps until it is valid. For one limit on all calls to a service, set `requests_per_second` in the config instead.
local interval, burst = seconds(10), 3

aggregate("bucket", {
  state = {full_at = "instant"},
  commands = {reserve = {}},
  events = {reserved = {valid_at = "instant", full_at = "instant"}},
  decide = function(state, _, context)
    local full_at = (state.full_at and state.full_at > context.now and state.full_at or context.now) + interval
    return {"reserved", valid_at = full_at - interval * burst, full_at = full_at}
  end,
  evolve = function(state, event) state.full_at = event.full_at end,
})

saga("text_message", {
  input = {customer = "text"},
  run = function(run, input)
    run:sleep_until(run:call(to("bucket", input.customer, {"reserve"})).events[1].valid_at)
    run:call(http("provider", "POST", {"messages"}, {json = input}))
    return {sent_at = run:now()}
  end,
})
