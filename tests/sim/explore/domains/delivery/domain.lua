-- Food delivery. Amounts are in cents. A run's ID is the reference of its holds, jobs and payments.
local DELIVERY_FEE, REVIEW_ABOVE = 300, 1000
local dish_name = {"text", min = 1, max = 40, example = "ramen"}
local cents, tip = {"integer", min = 1, max = 20000, example = 1200}, {"integer", min = 0, max = 5000, example = 200}
local lines = {list = {dish = dish_name, quantity = {"integer", min = 1, max = 10}}, min = 1, max = 10}
local stored_lines, by_run = {list = {dish = "text", quantity = "integer"}}, {run = "text", internal = true}
local function id_of(kind) return {"text", min = 1, max = 128, refers = kind} end
local function find(list, field, value)
  for index, item in ipairs(list) do if item[field] == value then return item, index end end
end
local function sum(list, field, key, value)
  local total = 0
  for _, item in ipairs(list) do if item[key] == value then total = total + item[field] end end
  return total
end

aggregate("restaurant", {
  state = {courier = "text", holds = {list = {run = "text", lines = stored_lines}},
           dishes = {list = {name = "text", price = "integer", portions = "integer"}}},
  commands = {hire = {courier = id_of("courier")},
              stock = {dish = dish_name, price = cents, portions = {"integer", min = 1, max = 200, example = 5}},
              reserve = {run = "text", lines = lines, internal = true}, release = by_run, cook = by_run},
  events = {hired = {courier = "text"}, stocked = {dish = "text", price = "integer", portions = "integer"},
            reserved = {run = "text", lines = stored_lines, price = "integer", courier = "text"},
            released = {run = "text"}, cooked = {run = "text"}},
  decide = function(state, command)
    local action = command[1]
    if action == "hire" then return {"hired", courier = command.courier}
    elseif action == "stock" then
      return {"stocked", dish = command.dish, price = command.price, portions = command.portions}
    elseif action ~= "reserve" then
      return find(state.holds, "run", command.run) and {action == "cook" and "cooked" or "released", run = command.run}
    end
    if state.courier == "" then reject("no_courier", "the restaurant does not deliver") end
    local price = 0
    for _, line in ipairs(command.lines) do
      local dish, wanted = find(state.dishes, "name", line.dish), sum(command.lines, "quantity", "dish", line.dish)
      if not dish or dish.portions < wanted then reject("sold_out", line.dish .. " is sold out") end
      price = price + dish.price * line.quantity
    end
    return {"reserved", run = command.run, lines = command.lines, price = price, courier = state.courier}
  end,
  evolve = function(state, event)
    local function add(items, sign)
      for _, dish in ipairs(state.dishes) do
        dish.portions = dish.portions + sign * sum(items, "quantity", "dish", dish.name)
      end
    end
    if event[1] == "hired" then state.courier = event.courier
    elseif event[1] == "stocked" then
      local dish, index = find(state.dishes, "name", event.dish)
      local portions = (dish and dish.portions or 0) + event.portions
      state.dishes[index or #state.dishes + 1] = {name = event.dish, price = event.price, portions = portions}
    elseif event[1] == "reserved" then
      add(event.lines, -1)
      table.insert(state.holds, {run = event.run, lines = event.lines})
    else
      local hold, index = find(state.holds, "run", event.run)
      if event[1] == "released" then add(hold.lines, 1) end
      table.remove(state.holds, index)
    end
  end,
})

aggregate("courier", {
  state = {on_shift = "boolean", shift_ends = "instant", job = "text", earned = "integer"},
  commands = {start_shift = {minutes = {"integer", min = 10, max = 600, example = 240}}, end_shift = {},
              time_out = {timer = true}, assign = by_run, finish = {run = "text", pay = "integer", internal = true}},
  events = {shift_started = {ends = "instant"}, shift_ended = {}, assigned = {run = "text"},
            finished = {pay = "integer"}},
  decide = function(state, command, context)
    local action, working = command[1], state.on_shift and context.now < state.shift_ends
    if action == "startShift" then return {"shift_started", ends = context.now + minutes(command.minutes)}
    elseif action == "finish" then return state.job == command.run and {"finished", pay = command.pay} or nil
    elseif action == "assign" then
      if not working or state.job ~= "" then reject("courier_unavailable", "the courier is busy or off shift") end
      return {"assigned", run = command.run}
    end
    if state.on_shift and (action == "endShift" or not working) then return {"shift_ended"} end
  end,
  evolve = function(state, event)
    if event[1] == "shiftStarted" then state.on_shift, state.shift_ends = true, event.ends
    elseif event[1] == "shiftEnded" then state.on_shift = false
    elseif event[1] == "assigned" then state.job = event.run
    else state.job, state.earned = "", state.earned + event.pay end
  end,
  wake_up = function(state) if state.on_shift then return state.shift_ends, {"time_out"} end end,
})

aggregate("meal_order", {
  state = {customer = {"text", owner = true}, status = "placed | confirmed | delivered | cancelled", run = "text",
           total = "integer", tip = "integer", courier = "text",
           refunds = {list = {run = "text", amount = "integer", status = "open | paid | dropped"}}},
  commands = {place = {restaurant = id_of("restaurant"), lines = lines, tip = tip}, cancel = {},
              ask_refund = {amount = cents}, claim = by_run, abort = by_run, deliver = {internal = true},
              confirm = {total = "integer", tip = "integer", courier = "text", internal = true},
              approve = {run = "text", amount = cents, internal = true},
              settle = {run = "text", paid = "boolean", internal = true}},
  events = {placed = {customer = "text", restaurant = "text", lines = stored_lines, tip = "integer"},
            claimed = {run = "text"}, confirmed = {total = "integer", tip = "integer", courier = "text"},
            delivered = {}, cancelled = {}, refund_asked = {amount = "integer"},
            approved = {run = "text", amount = "integer"}, settled = {run = "text", paid = "boolean"}},
  decide = function(state, command, context)
    local action = command[1]
    if action == "place" then
      if context.version > 0 then reject("order_exists", "the order is already placed") end
      return {"placed", customer = context.principal, restaurant = command.restaurant, lines = command.lines,
              tip = command.tip}
    elseif action == "abort" then
      return state.run == command.run and state.status ~= "cancelled" and {"cancelled"} or nil
    elseif action == "settle" then
      return find(state.refunds, "run", command.run) and {"settled", run = command.run, paid = command.paid}
    end
    if context.version == 0 then reject("order_unknown", "there is no such order") end
    local required = ({deliver = "confirmed", askRefund = "delivered", approve = "delivered"})[action] or "placed"
    if state.status ~= required then reject("wrong_status", "the order is " .. state.status) end
    if action == "claim" then
      if state.run ~= "" then reject("order_claimed", "the order is already in progress") end
      return {"claimed", run = command.run}
    elseif action == "confirm" then
      return {"confirmed", total = command.total, tip = command.tip, courier = command.courier}
    elseif action == "askRefund" then return {"refund_asked", amount = command.amount}
    elseif action == "approve" then
      local used = sum(state.refunds, "amount", "status", "paid") + sum(state.refunds, "amount", "status", "open")
      if used + command.amount > state.total then reject("above_total", "the refunds would exceed the total") end
      return {"approved", run = command.run, amount = command.amount}
    end
    return {action == "deliver" and "delivered" or "cancelled"}
  end,
  evolve = function(state, event)
    local kind = event[1]
    if kind == "placed" then state.customer = event.customer
    elseif kind == "claimed" then state.run = event.run
    elseif kind == "confirmed" then
      state.status, state.total, state.tip, state.courier = kind, event.total, event.tip, event.courier
    elseif kind == "delivered" or kind == "cancelled" then state.status = kind
    elseif kind == "approved" then
      table.insert(state.refunds, {run = event.run, amount = event.amount, status = "open"})
    elseif kind == "settled" then find(state.refunds, "run", event.run).status = event.paid and "paid" or "dropped" end
  end,
})

local function payment(path, run, amount)
  return http("payments", "POST", {path}, {json = {reference = run.id, amount = amount}})
end

saga("fulfil", {
  input = {order = id_of("meal_order"), restaurant = id_of("restaurant"), lines = lines, tip = tip},
  starts = {["meal_order.placed"] = function(event, meta)
    return meta.id, {order = meta.id, restaurant = event.restaurant, lines = event.lines, tip = event.tip}
  end},
  owner_signals = {"delivered"},
  run = function(run, input)
    local function order(command) return to("meal_order", input.order, command) end
    local function restaurant(command) return to("restaurant", input.restaurant, command) end
    run:call(order{"claim", run = run.id}, {compensate = order{"abort", run = run.id}})
    local quote = run:call(restaurant{"reserve", run = run.id, lines = input.lines},
                           {compensate = restaurant{"release", run = run.id}}).events[1]
    local function courier(command) return to("courier", quote.courier, command) end
    local total = quote.price + DELIVERY_FEE + input.tip
    run:call(payment("charges", run, total), {compensate = payment("reversals", run)})
    local ticket = {lines = input.lines, notify = run:callback("kitchen")}
    run:call(http("kitchen", "POST", {"tickets", run.id}, {json = ticket}),
             {compensate = http("kitchen", "POST", {"cancellations", run.id})})
    local _, answer = run:wait("kitchen", minutes(10))
    if type(answer) ~= "table" or answer.accepted ~= true then reject("not_accepted", "the kitchen did not accept") end
    run:call(courier{"assign", run = run.id}, {compensate = courier{"finish", run = run.id, pay = 0}})
    run:admit(quote.courier, {"delivered", "undeliverable"})
    run:call(order{"confirm", total = total, tip = input.tip, courier = quote.courier})
    run:call(restaurant{"cook", run = run.id})
    local outcome = run:wait({"delivered", "undeliverable"}, minutes(90))
    if outcome ~= "delivered" then reject("not_delivered", "the order did not reach the customer") end
    run:point_of_no_return()
    run:call(order{"deliver"})
    run:call(courier{"finish", run = run.id, pay = DELIVERY_FEE + input.tip})
  end,
})

saga("refund_meal", {
  input = {order = id_of("meal_order"), amount = cents},
  starts = {["meal_order.refund_asked"] = function(event, meta)
    return meta.id .. "." .. meta.version, {order = meta.id, amount = event.amount}
  end},
  run = function(run, input)
    local function settle(paid) return to("meal_order", input.order, {"settle", run = run.id, paid = paid}) end
    if input.amount > REVIEW_ABOVE and run:wait({"granted", "declined"}, days(2)) ~= "granted" then return end
    run:call(to("meal_order", input.order, {"approve", run = run.id, amount = input.amount}),
             {compensate = settle(false)})
    run:point_of_no_return()
    local refund, fault = run:try(payment("refunds", run, input.amount))
    -- With an unknown outcome, the refund stays open until accounting reconciles it.
    if not refund and (fault.status or 0) // 100 ~= 4 then return {reconcile = true} end
    run:call(settle(refund ~= nil))
  end,
})

invariant("no_dish_oversold", {aggregate = "restaurant", check = function(state)
  for _, dish in ipairs(state.dishes) do if dish.portions < 0 then return dish.name .. " is oversold" end end
end})

invariant("refunds_within_total", {aggregate = "meal_order", check = function(state)
  return sum(state.refunds, "amount", "status", "paid") <= state.total
end})

invariant("delivered_by_assigned_courier", {on = {["meal_order.delivered"] = function(_, system, meta)
  local order = system:state("meal_order", meta.id)
  if system:state("courier", order.courier).job ~= order.run then return meta.id .. " has no assigned courier" end
end}})

invariant("only_running_orders_hold_portions", {on = {}, at_end = function(system)
  for id, restaurant in pairs(system:entities("restaurant")) do
    for _, hold in ipairs(restaurant.holds) do
      if system:runs("fulfil")[hold.run].status ~= "running" then return id .. " holds portions for " .. hold.run end
    end
  end
end})

invariant("couriers_are_freed_and_paid", {on = {}, at_end = function(system)
  for id, courier in pairs(system:entities("courier")) do
    local due = 0
    for _, order in pairs(system:entities("meal_order")) do
      if order.courier == id and order.status == "delivered" then due = due + DELIVERY_FEE + order.tip end
    end
    if courier.earned ~= due then return id .. " earned " .. courier.earned .. " instead of " .. due end
    if courier.job ~= "" and system:runs("fulfil")[courier.job].status ~= "running" then return id .. " is not free" end
  end
end})

invariant("payments_match_orders", {on = {}, at_end = function(system)
  local moved, reversed = {}, {}
  for _, effect in ipairs(system:effects("payments")) do
    local reference = effect.json.reference
    if effect.path == "/reversals" then reversed[reference] = true
    else moved[reference] = (moved[reference] or 0) + effect.json.amount end
  end
  local function differs(reference, due) return (not reversed[reference] and moved[reference] or 0) ~= (due or 0) end
  for id, order in pairs(system:entities("meal_order")) do
    local ended = order.run ~= "" and system:runs("fulfil")[order.run].status ~= "running"
    if ended and differs(order.run, order.status == "delivered" and order.total) then return id .. " is mischarged" end
    for _, refund in ipairs(order.refunds) do
      local due = refund.status == "paid" and refund.amount
      if refund.status ~= "open" and differs(refund.run, due) then return refund.run .. " paid a wrong amount" end
    end
  end
end})
