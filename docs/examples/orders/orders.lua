-- A service that uses names of the included shop and wallet. It runs with `apps = []`.
aggregate("account", {
  state = {balance = "integer"},
  commands = {deposit = {amount = {"integer", min = 1, max = 100000}}, withdraw = {amount = {"integer", min = 1}}},
  events = {changed = {by = "integer"}},
  decide = function(state, command)
    if command[1] == "deposit" then return {"changed", by = command.amount} end
    if command.amount > state.balance then reject("insufficient_funds", "the balance is too low") end
    return {"changed", by = -command.amount}
  end,
  evolve = function(state, event) state.balance = state.balance + event.by end,
})

aggregate("payment", {
  state = {amount = "integer"},
  commands = {record = {amount = "integer"}},
  events = {recorded = {amount = "integer"}},
  decide = function(state, command) return {"recorded", amount = command.amount} end,
  evolve = function(state, event) state.amount = event.amount end,
})

aggregate("order", {
  state = {status = "text"},
  commands = {place = {account = {"text", min = 1}, amount = {"integer", min = 1, max = 100000}}, confirm = {}},
  events = {placed = {account = "text", amount = "integer"}, paid = {}},
  decide = function(state, command)
    if command[1] == "confirm" then return state.status == "placed" and {"paid"} or nil end
    if state.status ~= "" then reject("order_exists", "the order was already placed") end
    return {"placed", account = command.account, amount = command.amount}
  end,
  evolve = function(state, event) state.status = event[1] end,
})

saga("checkout", {
  input = {order = "text", account = "text", amount = "integer"},
  starts = {["order.placed"] = function(event, meta)
    return meta.id, {order = meta.id, account = event.account, amount = event.amount}
  end},
  run = function(run, input)
    run:call(to("account", input.account, {"withdraw", amount = input.amount}))
    run:call(to("payment", input.order, {"record", amount = input.amount}))
    run:call(to("order", input.order, {"confirm"}))
  end,
})

view("paid_orders", {
  row = {id = "text"},
  on = {["order.paid"] = function(event, rows, meta) rows:put(meta.id, {id = meta.id}) end},
  queries = {list_orders = {route = "/api/orders", ask = function(query, rows) return rows:page({}) end}},
})
