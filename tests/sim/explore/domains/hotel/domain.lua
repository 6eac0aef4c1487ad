-- A hotel. Amounts are euro cents. A night has the number of the day (UTC) on which it begins.
local EXTRAS_LIMIT = 50000
local function day_zero() return at("2020-01-01T00:00:00Z") end
local function start_of(day) return day_zero() + days(day) end
local function ref(type) return {"text", min = 1, max = 128, refers = type} end
local function post(service, path, body) return http(service, "POST", {path}, {json = body}) end
local room_count = {"integer", min = 1, max = 500, example = 2}

local function rooms_held(state, night)
  local count = 0
  for _, hold in pairs(state.holds) do
    if hold.first <= night and night < hold.first + hold.nights then count = count + 1 end
  end
  return count
end

local function find_hold(state, reservation)
  for index, hold in ipairs(state.holds) do if hold.reservation == reservation then return index end end
end

aggregate("room_type", {
  state = {rooms = "integer", rate = "integer",
           holds = {list = {reservation = "text", first = "integer", nights = "integer"}}},
  commands = {offer = {rooms = room_count, rate = {"integer", min = 1000, max = 500000, example = 12000}},
              hold = {reservation = "text", first = "integer", nights = "integer", internal = true},
              release = {reservation = "text", internal = true}},
  events = {offered = {rooms = "integer", rate = "integer"}, released = {reservation = "text"},
            held = {reservation = "text", first = "integer", nights = "integer", rate = "integer"}},
  decide = function(state, command)
    if command[1] == "offer" then
      for _, hold in ipairs(state.holds) do
        if rooms_held(state, hold.first) > command.rooms then reject("rooms_booked", "more rooms are booked") end
      end
      return {"offered", rooms = command.rooms, rate = command.rate}
    elseif command[1] == "hold" then
      for night = command.first, command.first + command.nights - 1 do
        if rooms_held(state, night) >= state.rooms then reject("sold_out", "a night of the stay is sold out") end
      end
      return {"held", reservation = command.reservation, first = command.first, nights = command.nights,
              rate = state.rate}
    end
    if find_hold(state, command.reservation) then return {"released", reservation = command.reservation} end
  end,
  evolve = function(state, event)
    if event[1] == "offered" then state.rooms, state.rate = event.rooms, event.rate
    elseif event[1] == "released" then table.remove(state.holds, find_hold(state, event.reservation))
    else table.insert(state.holds, {reservation = event.reservation, first = event.first, nights = event.nights}) end
  end,
})

aggregate("room", {
  state = {room_type = "text", stay = "text", dirty = "boolean"},
  commands = {register = {room_type = ref("room_type")}, clean = {},
              occupy = {stay = "text", room_type = "text", internal = true}, vacate = {stay = "text", internal = true}},
  events = {registered = {room_type = "text"}, cleaned = {}, occupied = {stay = "text"}, vacated = {}},
  decide = function(state, command, context)
    if command[1] == "register" then
      if context.version > 0 then reject("room_exists", "the room is already registered") end
      return {"registered", room_type = command.room_type}
    elseif command[1] == "clean" then return state.dirty and {"cleaned"} or nil
    elseif command[1] == "vacate" then return state.stay == command.stay and {"vacated"} or nil end
    if state.room_type ~= command.room_type then reject("wrong_room_type", "the room is not of the booked type") end
    if state.stay ~= "" or state.dirty then reject("room_not_ready", "the room is occupied or not cleaned") end
    return {"occupied", stay = command.stay}
  end,
  evolve = function(state, event)
    if event[1] == "registered" then state.room_type = event.room_type
    elseif event[1] == "occupied" then state.stay = event.stay
    else state.stay, state.dirty = "", event[1] == "vacated" end
  end,
})

local function deadline(state)
  if state.status == "requested" then return state.confirm_by end
  if state.status == "confirmed" then return start_of(state.first + 1) + hours(6) end
  if state.status == "inHouse" then return start_of(state.first + state.nights) + hours(11) end
end

local function close(state, reason, price, deposit)
  return {"closed", reason = reason, total = price + state.extras, deposit = deposit or state.rate,
          room_type = state.room_type, room = state.room, stay = state.stay}
end

aggregate("reservation", {
  state = {status = "blank | requested | abandoned | confirmed | in_house | closed", room_type = "text",
           first = "integer", nights = "integer", confirm_by = "instant", rate = "integer", room = "text",
           stay = "text", extras = "integer", total = "integer", settled = "boolean", outstanding = "integer"},
  commands = {
    request = {room_type = ref("room_type"), days_ahead = {"integer", min = 0, max = 365, example = 0},
               nights = {"integer", min = 1, max = 14}},
    check_in = {room = ref("room")}, check_out = {}, cancel = {}, expire = {timer = true},
    add_extra = {item = "minibar | breakfast | parking | spa", price = {"integer", min = 1, max = 30000}},
    confirm = {rate = "integer", internal = true}, settle = {outstanding = "integer", internal = true},
    admit = {room = "text", stay = "text", internal = true}, undo_admission = {stay = "text", internal = true},
  },
  events = {
    requested = {room_type = "text", first = "integer", nights = "integer", confirm_by = "instant"}, abandoned = {},
    confirmed = {rate = "integer"}, arrived = {room = "text", room_type = "text"}, admission_undone = {},
    admitted = {room = "text", stay = "text"}, extra_added = {item = "text", price = "integer"},
    closed = {reason = "text", total = "integer", deposit = "integer", room_type = "text", room = "text",
              stay = "text"},
    settled = {outstanding = "integer"},
  },
  decide = function(state, command, context)
    local action, status = command[1], state.status
    local function need(wanted) if status ~= wanted then reject("wrong_status", "the reservation is " .. status) end end
    if action == "request" then
      need("blank")
      return {"requested", room_type = command.room_type, nights = command.nights,
              first = (context.now - day_zero()) // days(1) + command.days_ahead,
              confirm_by = context.now + minutes(15)}
    elseif action == "confirm" then
      if status == "abandoned" then return close(state, "abandoned", 0, command.rate) end
      return {"confirmed", rate = command.rate}
    elseif action == "cancel" then
      if status == "requested" then return {"abandoned"} end
      need("confirmed")
      return close(state, "cancellation", context.now < start_of(state.first - 2) and 0 or state.rate // 2)
    elseif action == "checkIn" then
      need("confirmed")
      if context.now < start_of(state.first) then reject("too_early", "the stay has not begun") end
      return {"arrived", room = command.room, room_type = state.room_type}
    elseif action == "admit" then
      need("confirmed")
      return {"admitted", room = command.room, stay = command.stay}
    elseif action == "undoAdmission" then
      return status == "inHouse" and state.stay == command.stay and {"admission_undone"} or nil
    elseif action == "addExtra" then
      need("inHouse")
      if state.extras + command.price > EXTRAS_LIMIT then reject("over_limit", "the limit for extras is reached") end
      return {"extra_added", item = command.item, price = command.price}
    elseif action == "settle" then return {"settled", outstanding = command.outstanding}
    elseif action == "checkOut" then need("inHouse")
    elseif not deadline(state) or context.now < deadline(state) then return
    elseif status == "requested" then return {"abandoned"}
    elseif status == "confirmed" then return close(state, "no-show", state.rate * math.min(state.nights, 2)) end
    return close(state, "departure", state.rate * state.nights)
  end,
  evolve = function(state, event)
    local kind = event[1]
    if kind == "requested" then
      state.status, state.room_type, state.confirm_by = "requested", event.room_type, event.confirm_by
      state.first, state.nights = event.first, event.nights
    elseif kind == "abandoned" then state.status = "abandoned"
    elseif kind == "confirmed" then state.status, state.rate = "confirmed", event.rate
    elseif kind == "admitted" then state.status, state.room, state.stay = "inHouse", event.room, event.stay
    elseif kind == "admissionUndone" then state.status, state.room, state.stay = "confirmed", "", ""
    elseif kind == "extraAdded" then state.extras = state.extras + event.price
    elseif kind == "closed" then state.status, state.total = "closed", event.total
    elseif kind == "settled" then state.settled, state.outstanding = true, event.outstanding end
  end,
  wake_up = function(state) if deadline(state) then return deadline(state), {"expire"} end end,
})

saga("secure_booking", {
  input = {reservation = "text", room_type = "text", first = "integer", nights = "integer"},
  starts = {["reservation.requested"] = function(event, meta)
    return meta.id, {reservation = meta.id, room_type = event.room_type, first = event.first, nights = event.nights}
  end},
  run = function(run, input)
    local id = input.reservation
    local held = run:call(
      to("room_type", input.room_type, {"hold", reservation = id, first = input.first, nights = input.nights}),
      {compensate = to("room_type", input.room_type, {"release", reservation = id})})
    local rate = held.events[1].rate
    run:call(post("cards", "deposits", {reservation = id, amount = rate}),
             {compensate = post("cards", "voids", {reservation = id}), compensation_accepts = {"http_404"}})
    run:point_of_no_return()
    run:call(to("reservation", id, {"confirm", rate = rate}))
  end,
})

saga("hand_over_room", {
  input = {reservation = "text", room = "text", room_type = "text"},
  starts = {["reservation.arrived"] = function(event, meta)
    return meta.id .. "." .. meta.version, {reservation = meta.id, room = event.room, room_type = event.room_type}
  end},
  run = function(run, input)
    run:call(to("room", input.room, {"occupy", stay = run.id, room_type = input.room_type}),
             {compensate = to("room", input.room, {"vacate", stay = run.id})})
    run:call(post("locks", "keys", {stay = run.id, room = input.room, notify = run:callback("encoded")}),
             {compensate = post("locks", "revocations", {stay = run.id}), compensation_accepts = {"http_404"}})
    local _, report = run:wait("encoded", minutes(5))
    if type(report) ~= "table" or report.result ~= "ok" then reject("key_failed", "the key card was not encoded") end
    run:call(to("reservation", input.reservation, {"admit", room = input.room, stay = run.id}),
             {compensate = to("reservation", input.reservation, {"undo_admission", stay = run.id})})
  end,
})

saga("close_out", {
  input = {reservation = "text", room_type = "text", room = "text", stay = "text", balance = "integer"},
  starts = {["reservation.closed"] = function(event, meta)
    return meta.id, {reservation = meta.id, room_type = event.room_type, room = event.room, stay = event.stay,
                     balance = event.total - event.deposit}
  end},
  run = function(run, input)
    local id, balance = input.reservation, input.balance
    run:point_of_no_return()
    run:call(to("room_type", input.room_type, {"release", reservation = id}))
    local revoked = input.stay == "" or run:try(post("locks", "revocations", {stay = input.stay}))
    local transfer = post("cards", balance > 0 and "charges" or "refunds",
                          {reservation = id, amount = math.abs(balance)})
    local done = balance == 0 or run:try(transfer)
    run:call(to("reservation", id, {"settle", outstanding = done and 0 or balance}))  -- accounting follows up the rest
    if not revoked then run:wait("key_destroyed") end  -- sent by the front desk; the room stays blocked until then
    if input.stay ~= "" then run:call(to("room", input.room, {"vacate", stay = input.stay})) end
    return {key_destroyed = not revoked}
  end,
})

invariant("no_overbooking", {aggregate = "room_type", check = function(state)
  for _, hold in ipairs(state.holds) do
    if rooms_held(state, hold.first) > state.rooms then return "night " .. hold.first .. " is overbooked" end
  end
end})

invariant("closed_bills_are_final", {aggregate = "reservation", check = function(state, event, before)
  if before.status == "closed" and event[1] ~= "settled" then return event[1] .. " after the bill was closed" end
end})

invariant("live_reservations_hold_their_nights", {at_end = function(system)
  for id, booking in pairs(system:entities("reservation")) do
    local room_type = system:entities("room_type")[booking.room_type]
    local held = room_type and find_hold(room_type, id)
    if (booking.status == "confirmed" or booking.status == "inHouse") and not held then return id .. " has no room" end
    if (booking.status == "abandoned" or booking.settled) and held then return id .. " still holds nights" end
  end
end})

invariant("guests_pay_what_they_owe", {at_end = function(system)
  local paid, voided = {}, {}
  for _, effect in ipairs(system:effects("cards")) do
    local id, amount = effect.json.reservation, effect.json.amount or 0
    if effect.path == "/voids" then voided[id] = true
    elseif effect.path == "/refunds" then paid[id] = (paid[id] or 0) - amount
    else paid[id] = (paid[id] or 0) + amount end
  end
  for id, booking in pairs(system:entities("reservation")) do
    local net, owed = not voided[id] and paid[id] or 0, booking.settled and booking.total or booking.rate
    local with_staff = booking.status == "closed" and not booking.settled
    if not with_staff and net ~= owed and net ~= owed - booking.outstanding then
      return id .. " paid " .. net .. " but owes " .. owed
    end
  end
end})

invariant("only_the_occupant_has_a_key", {at_end = function(system)
  local valid, dead = {}, {}
  for _, effect in ipairs(system:effects("locks")) do
    if effect.path == "/keys" then valid[effect.json.stay] = effect.json.room else dead[effect.json.stay] = true end
  end
  for _, run in pairs(system:runs("close_out")) do
    if run.status == "completed" and run.output.key_destroyed then dead[run.input.stay] = true end
  end
  for stay, room in pairs(valid) do
    if not dead[stay] and system:state("room", room).stay ~= stay then return stay .. " still opens " .. room end
  end
  for id, booking in pairs(system:entities("reservation")) do
    if booking.status == "inHouse" and (valid[booking.stay] ~= booking.room or dead[booking.stay]) then
      return id .. " is in house without a key"
    end
  end
end})
