local order = {purse = "text", amount = "integer"}

aggregate("parcel", {
  state = {shipments = "integer"},
  commands = {order = order, ship = {}},
  events = {ordered = order, shipped = {}},
  decide = function(state, command)
    if command[1] == "ship" then return {"shipped"} end
    return {"ordered", purse = command.purse, amount = command.amount}
  end,
  evolve = function(state, event)
    if event[1] == "shipped" then state.shipments = state.shipments + 1 end
  end,
})

view("withdrawals", {
  row = {count = "integer"},
  on = {["purse.withdrawn"] = function(event, rows, meta) rows:put(meta.id, {count = (rows:get(meta.id) or {count = 0}).count + 1}) end},
  queries = {
    count_withdrawals = {parameters = {purse = "text"}, answer = {count = "integer"},
                         ask = function(query, rows) return rows:get(query.purse) or {count = 0} end},
  },
})

saga("audit", {
  input = {purse = "text"},
  run = function(run, input)
    local totals = run:call(query("get_total", {purse = input.purse}))
    local echo = run:call(to_saga("trial", run.id, {name = "echo", count = 7}))
    return {total = totals.total, echo = echo.count}
  end,
})

-- With one attempt each, a call that counts as failed compensates the run.
saga("top_up", {
  input = {purse = "text"},
  run = function(run, input)
    run:call(query("list_totals", {}), {attempts = 1})
    run:wait("go")
    run:call(to("purse", input.purse, {"deposit", amount = 1}), {attempts = 1})
  end,
})

saga("copy_serial", {
  input = {mistake = "text"},
  run = function(run, input)
    local serial = run:call(state_of("purse", "original")).serial
    if input.mistake == "negative" then serial = -1 end
    if input.mistake == "arithmetic" then serial = serial - 5000 end
    run:call(to("purse", "copy", {"number", serial = serial}))
    return serial
  end,
})
