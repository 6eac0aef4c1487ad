-- Freight forwarding. All amounts are in euro cents, and a truck's rate is the carrier's price for one pallet.
local function ref(kind) return {"text", min = 1, max = 128, pattern = "[A-Za-z0-9._:~@+|'&=#-]+", refers = kind} end
local pallets = {"integer", min = 1, max = 33, example = 10}
local function cents(example) return {"integer", min = 1, max = 10000000, example = example} end
local carrier = {"text", min = 1, max = 60, example = "Nordtrans"}
local function require_that(condition, code, message) if not condition then reject(code, message) end end
local function load_of(truck, consignment)
  for index, load in ipairs(truck.loads) do if load.consignment == consignment then return index end end
end
local function loaded(truck)
  local total = 0
  for _, load in ipairs(truck.loads) do total = total + load.pallets end
  return total
end

aggregate("truck", {
  state = {carrier = "text", capacity = "integer", rate = "integer",
           loads = {list = {consignment = "text", pallets = "integer"}}},
  commands = {register = {carrier = carrier, capacity = pallets, rate = cents(4000)}, resize = {capacity = pallets},
              reserve = {consignment = "text", pallets = pallets, internal = true},
              release = {consignment = "text", internal = true}},
  events = {registered = {carrier = "text", capacity = "integer", rate = "integer"}, resized = {capacity = "integer"},
            reserved = {consignment = "text", pallets = "integer", carrier = "text", cost = "integer"},
            released = {consignment = "text"}},
  decide = function(state, command, context)
    local action = command[1]
    if action == "release" then
      return load_of(state, command.consignment) and {"released", consignment = command.consignment} or nil
    elseif action == "register" then
      require_that(context.version == 0, "truck_exists", "the truck is already registered")
      return {"registered", carrier = command.carrier, capacity = command.capacity, rate = command.rate}
    end
    require_that(context.version > 0, "truck_unknown", "there is no such truck")
    if action == "resize" then
      require_that(command.capacity >= loaded(state), "truck_loaded", "the reserved pallets would not fit")
      return {"resized", capacity = command.capacity}
    end
    require_that(loaded(state) + command.pallets <= state.capacity, "truck_full", "the truck has too little space")
    return {"reserved", consignment = command.consignment, pallets = command.pallets, carrier = state.carrier,
            cost = state.rate * command.pallets}
  end,
  evolve = function(state, event)
    local kind = event[1]
    if kind == "registered" then state.carrier, state.capacity, state.rate = event.carrier, event.capacity, event.rate
    elseif kind == "resized" then state.capacity = event.capacity
    elseif kind == "released" then table.remove(state.loads, load_of(state, event.consignment))
    else table.insert(state.loads, {consignment = event.consignment, pallets = event.pallets}) end
  end,
})

aggregate("freight_quote", {
  state = {status = "new | open | accepted | expired", pallets = "integer", expires_at = "instant",
           consignment = "text"},
  commands = {issue = {pallets = pallets, price = cents(55000), valid_minutes = {"integer", min = 1, max = 10080}},
              accept = {consignment = "text", pallets = pallets, internal = true},
              reopen = {consignment = "text", internal = true}, expire = {timer = true}},
  events = {issued = {pallets = "integer", price = "integer", expires_at = "instant"},
            accepted = {consignment = "text", at = "instant"}, reopened = {}, expired = {}},
  decide = function(state, command, context)
    local action, open = command[1], state.status == "open"
    if action == "expire" then return open and state.expires_at <= context.now and {"expired"} or nil end
    if action == "reopen" then return state.consignment == command.consignment and {"reopened"} or nil end
    if action == "issue" then
      require_that(context.version == 0, "quote_exists", "the quote is already issued")
      return {"issued", pallets = command.pallets, price = command.price,
              expires_at = context.now + minutes(command.valid_minutes)}
    end
    require_that(open and context.now < state.expires_at, "quote_unavailable", "the quote is not open")
    require_that(command.pallets <= state.pallets, "quote_exceeded", "the quote covers fewer pallets")
    return {"accepted", consignment = command.consignment, at = context.now}
  end,
  evolve = function(state, event)
    local kind = event[1]
    if kind == "issued" then state.pallets, state.expires_at = event.pallets, event.expires_at end
    state.status = (kind == "issued" or kind == "reopened") and "open" or kind
    state.consignment = kind == "accepted" and event.consignment or ""
  end,
  wake_up = function(state) if state.status == "open" then return state.expires_at, {"expire"} end end,
})

local by_run = {run = "text", internal = true}
local goods = {quote = "text", truck = "text", pallets = "integer", customs = "boolean"}
aggregate("consignment", {
  state = {status = "unknown | requested | planned | cleared | dispatched | delivered | missing | cancelled",
           goods = goods, run = "text", carrier = "text", cost = "integer", invoice = "text"},
  commands = {request = {quote = ref("freight_quote"), truck = ref("truck"), pallets = pallets, customs = "boolean"},
              cancel = {}, plan = by_run, abort = by_run, clear = {internal = true},
              dispatch = {carrier = "text", cost = "integer", internal = true},
              close = {receiver = {"text", max = 100}, internal = true},
              bill = {invoice = "text", carrier = "text", amount = "integer", internal = true},
              unbill = {invoice = "text", internal = true}},
  events = {requested = {goods = goods}, planned = {run = "text", goods = goods}, cleared = {}, cancelled = {},
            dispatched = {carrier = "text", cost = "integer"}, delivered = {receiver = "text"}, missing = {},
            billed = {invoice = "text"}},
  decide = function(state, command)
    local action, status = command[1], state.status
    local function only_if(allowed) require_that(allowed, "wrong_status", "the consignment is " .. status) end
    if action == "abort" then return state.run == command.run and status ~= "cancelled" and {"cancelled"} or nil end
    if action == "unbill" then return state.invoice == command.invoice and {"billed", invoice = ""} or nil end
    if action == "request" then
      only_if(status == "unknown")
      return {"requested", goods = {quote = command.quote, truck = command.truck, pallets = command.pallets,
                                    customs = command.customs}}
    elseif action == "cancel" then
      only_if(status == "requested" or status == "planned" or status == "cleared")
      return {"cancelled"}
    elseif action == "plan" then
      only_if(status == "requested")
      return {"planned", run = command.run, goods = state.goods}
    elseif action == "clear" then
      only_if(state.goods.customs and status == "planned")
      return {"cleared"}
    elseif action == "dispatch" then
      only_if(status == (state.goods.customs and "cleared" or "planned"))
      return {"dispatched", carrier = command.carrier, cost = command.cost}
    elseif action == "close" then
      only_if(status == "dispatched")
      return command.receiver ~= "" and {"delivered", receiver = command.receiver} or {"missing"}
    end
    require_that(status == "delivered" and state.invoice == "", "not_billable", "it is undelivered or already billed")
    require_that(command.carrier == state.carrier and command.amount <= state.cost, "not_agreed", "the terms differ")
    return {"billed", invoice = command.invoice}
  end,
  evolve = function(state, event)
    local kind = event[1]
    if kind == "billed" then state.invoice = event.invoice else state.status = kind end
    if kind == "requested" then state.goods = event.goods
    elseif kind == "planned" then state.run = event.run
    elseif kind == "dispatched" then state.carrier, state.cost = event.carrier, event.cost end
  end,
})

local claim = {consignment = "text", carrier = "text", amount = "integer"}
aggregate("carrier_invoice", {
  state = {status = "unknown | submitted | checking | paid | declined | unconfirmed", run = "text", claim = claim},
  commands = {submit = {consignment = ref("consignment"), carrier = carrier, amount = cents(40000)},
              review = by_run, settle = {run = "text", outcome = "paid | declined | unconfirmed", internal = true}},
  events = {submitted = {claim = claim}, checking = {run = "text", claim = claim}, paid = {}, declined = {},
            unconfirmed = {}},
  decide = function(state, command)
    if command[1] == "submit" then
      require_that(state.status == "unknown", "invoice_exists", "the invoice is already submitted")
      return {"submitted",
              claim = {consignment = command.consignment, carrier = command.carrier, amount = command.amount}}
    elseif command[1] == "review" then
      require_that(state.status == "submitted", "not_submitted", "the invoice is " .. state.status)
      return {"checking", run = command.run, claim = state.claim}
    end
    if state.status == "checking" and state.run == command.run then return {command.outcome} end
  end,
  evolve = function(state, event)
    state.status = event[1]
    if state.status == "submitted" then state.claim = event.claim
    elseif state.status == "checking" then state.run = event.run end
  end,
})

local function await_receiver(run)
  local due = run:now() + days(14)
  for _ = 1, 5 do
    local signal, proof = run:wait("proof", due)
    if not signal then break end
    local name = type(proof) == "table" and proof.receiver
    if type(name) == "string" and #name <= 100 and name:find("%S") and not name:find("%c") then return name end
  end
  return ""
end

saga("forward_consignment", {
  input = {consignment = ref("consignment")},
  starts = {["consignment.requested"] = function(_, meta) return meta.id, {consignment = meta.id} end},
  run = function(run, input)
    local id = input.consignment
    local abort = to("consignment", id, {"abort", run = run.id})
    local job = run:call(to("consignment", id, {"plan", run = run.id}), {compensate = abort}).events[1].goods
    run:call(to("freight_quote", job.quote, {"accept", consignment = id, pallets = job.pallets}),
             {compensate = to("freight_quote", job.quote, {"reopen", consignment = id})})
    local release = to("truck", job.truck, {"release", consignment = id})
    local space = run:call(to("truck", job.truck, {"reserve", consignment = id, pallets = job.pallets}),
                           {compensate = release}).events[1]
    local booking = {reference = run.id, truck = job.truck, pallets = job.pallets, notify = run:callback("proof")}
    run:call(http("carrier", "POST", {"bookings"}, {json = booking}),
             {attempts = 10, compensate = http("carrier", "POST", {"cancellations"}, {json = {reference = run.id}})})
    if job.customs then
      local declaration = {reference = run.id, pallets = job.pallets, notify = run:callback("ruling")}
      run:call(http("customs", "POST", {"declarations"}, {json = declaration}),
               {attempts = 10, compensate = http("customs", "POST", {"withdrawals"}, {json = {reference = run.id}})})
      local _, ruling = run:wait("ruling", hours(48))
      require_that(type(ruling) == "table" and ruling.status == "released", "not_released", "customs gave no release")
      run:call(to("consignment", id, {"clear"}))
    end
    run:call(to("consignment", id, {"dispatch", carrier = space.carrier, cost = space.cost}), {compensate = abort})
    run:point_of_no_return()
    run:call(to("consignment", id, {"close", receiver = await_receiver(run)}))
    run:call(release)
  end,
})

saga("pay_carrier", {
  input = {invoice = ref("carrier_invoice")},
  starts = {["carrier_invoice.submitted"] = function(_, meta) return meta.id, {invoice = meta.id} end},
  run = function(run, input)
    local id = input.invoice
    local function settle(outcome) return to("carrier_invoice", id, {"settle", run = run.id, outcome = outcome}) end
    local review = to("carrier_invoice", id, {"review", run = run.id})
    local due = run:call(review, {compensate = settle("declined")}).events[1].claim
    local unbill = to("consignment", due.consignment, {"unbill", invoice = id})
    run:call(to("consignment", due.consignment, {"bill", invoice = id, carrier = due.carrier, amount = due.amount}),
             {compensate = unbill})
    run:point_of_no_return()
    local transfer = http("bank", "POST", {"transfers"}, {json = {invoice = id, to = due.carrier, amount = due.amount}})
    local sent, fault = run:try(transfer)
    local refused = not sent and (fault.status or 0) // 100 == 4
    if refused then run:call(unbill) end
    run:call(settle(sent and "paid" or refused and "declined" or "unconfirmed"))
  end,
})

invariant("trucks_are_not_overloaded", {aggregate = "truck", check = function(state)
  return loaded(state) <= state.capacity, "the reserved pallets exceed the capacity"
end})
invariant("quotes_are_accepted_while_valid", {aggregate = "freight_quote", check = function(_, event, before)
  return event[1] ~= "accepted" or (before.status == "open" and event.at < before.expires_at), "the quote was not open"
end})
invariant("closed_consignments_stay_closed", {aggregate = "consignment", check = function(state, _, before)
  local closed = before.status == "delivered" or before.status == "missing" or before.status == "cancelled"
  return not closed or state.status == before.status, "a " .. before.status .. " consignment became " .. state.status
end})
invariant("dispatch_needs_quote_and_space", {on = {["consignment.dispatched"] = function(_, system, meta)
  local job = system:state("consignment", meta.id).goods
  local quote, truck = system:state("freight_quote", job.quote), system:state("truck", job.truck)
  if not quote or quote.consignment ~= meta.id then return meta.id .. " left without an accepted quote" end
  if not truck or not load_of(truck, meta.id) then return meta.id .. " left without space on its truck" end
end}})
invariant("finished_consignments_are_wound_up", {at_end = function(system)
  local function in_force(service, path, reference)
    local made, undone = false, false
    for _, effect in ipairs(system:effects(service)) do
      if effect.json.reference == reference and effect.path == path then made = true
      elseif effect.json.reference == reference then undone = true end
    end
    return made and not undone
  end
  for id, job in pairs(system:entities("consignment")) do
    local run = system:runs("forward_consignment")[job.run]
    if run and run.status ~= "running" and run.status ~= "compensating" then
      local quote, truck = system:state("freight_quote", job.goods.quote), system:state("truck", job.goods.truck)
      local carried = job.status == "delivered" or job.status == "missing"
      local what = job.status .. " consignment " .. id
      if not carried and job.status ~= "cancelled" then return what .. " was abandoned" end
      if truck and load_of(truck, id) then return what .. " still takes up space" end
      if (quote ~= nil and quote.consignment == id) ~= carried then return what .. " disagrees with its quote" end
      if in_force("carrier", "/bookings", job.run) ~= carried then return what .. " disagrees with the carrier" end
      local declared = in_force("customs", "/declarations", job.run)
      if declared ~= (carried and job.goods.customs) then return what .. " disagrees with customs" end
    end
  end
end})
invariant("carriers_are_paid_once_for_deliveries", {at_end = function(system)
  local transferred, settled = {}, {}
  for _, effect in ipairs(system:effects("bank")) do
    local id, invoice = effect.json.invoice, system:state("carrier_invoice", effect.json.invoice)
    local job = system:state("consignment", invoice.claim.consignment)
    if invoice.status == "declined" then return "declined invoice " .. id .. " was paid" end
    if not job or job.status ~= "delivered" or effect.json.amount > job.cost then return id .. " was not owed" end
    if settled[invoice.claim.consignment] then return invoice.claim.consignment .. " was paid twice" end
    transferred[id], settled[invoice.claim.consignment] = true, true
  end
  for id, invoice in pairs(system:entities("carrier_invoice")) do
    if invoice.status == "paid" and not transferred[id] then return "paid invoice " .. id .. " has no transfer" end
  end
end})
