-- One run per currency. All senders of `get` that arrive while a rate is being fetched share that one request.
saga("rate", {
  input = {currency = "text"},
  run = function(run, input)
    local _, _, _, first = run:wait("get")
    local response = run:try(http("provider", "GET", {"rates", input.currency}))

    local function reply(request)
      if response then return run:respond(response.json, request) end
      run:reject_signal("rate_unavailable", "the provider has not returned a rate", request)
    end
    reply(first)

    local fetched_at = run:now()  -- a wait until a past time takes only the signals that arrived before it
    while true do
      local signal, _, _, request = run:wait("get", fetched_at)
      if not signal then return run:continue_with(input) end
      reply(request)
    end
  end,
})
