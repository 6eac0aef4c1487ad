-- A booking of a table. Only its customer can read and change it.
--
-- Events are stored permanently. Once there is data, keep the existing fields, commands and events, and mark each
-- addition with `since`, as in `phone = {"text", nullable = true, since = 2}`.
local guests_max = 12

aggregate("booking", {
  doc = "A booking of a table. It expires unless its customer confirms it.",
  domain = "my_project",
  state = {
    customer = {"text", owner = true},
    guests = "integer",
    note = {"text", nullable = true},
    status = "pending | confirmed | expired",
  },
  commands = {
    request = {guests = {"integer", min = 1, max = guests_max}, note = {"text", max = 200, nullable = true}},
    edit = {  -- an omitted field is nil
      guests = {"integer", min = 1, max = guests_max, nullable = true},
      note = {"text", max = 200, nullable = true},
    },
    confirm = {internal = true},  -- only sagas can send these two
    expire = {internal = true},
  },
  events = {
    requested = {customer = "text", guests = "integer", note = {"text", nullable = true}},
    edited = {guests = {"integer", nullable = true}, note = {"text", nullable = true}},
    confirmed = {},
    expired = {},
  },
  access = {
    state = {route = "GET /api/bookings/{id}"},
    commands = {
      request = {route = "PUT /api/bookings/{id}", success = 201},
      edit = {route = "PATCH /api/bookings/{id}"},
    },
    grants = {customer = {"booking:read", "booking:write"}},
  },

  -- Turns a command into an event, or rejects it.
  decide = function(state, command, context)
    local action = command[1]
    if action == "request" then
      if context.version > 0 then reject("booking_exists", "this booking ID is already used") end
      return {"requested", customer = context.principal, guests = command.guests, note = command.note}
    end
    if context.version == 0 then reject("booking_unknown", "there is no such booking", {status = 404}) end
    if state.status ~= "pending" then reject("booking_closed", "the booking is already " .. state.status) end
    if action == "edit" then return {"edited", guests = command.guests, note = command.note} end
    return {action == "confirm" and "confirmed" or "expired"}
  end,

  -- Applies an event to the state.
  evolve = function(state, event)
    local kind = event[1]
    if kind == "requested" then
      state.customer, state.guests, state.note = event.customer, event.guests, event.note
    elseif kind == "edited" then
      state.guests, state.note = event.guests or state.guests, event.note or state.note
    else
      state.status = kind
    end
  end,
})

-- The simulator checks this after every event.
invariant("closed_bookings_do_not_change", {
  aggregate = "booking",
  check = function(_, event, before)
    if before.status ~= "pending" then return event[1] .. " followed " .. before.status end
  end,
})
