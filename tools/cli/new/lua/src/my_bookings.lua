-- A read model that lists a customer's bookings. The node rebuilds it when this code changes.
local function update(rows, id, changes)
  local row = rows:get({"id", id}) or {id = id}
  for field, value in pairs(changes) do row[field] = value end
  rows:put({"id", id}, row)
  rows:put({"customer", row.customer, id}, row)
end

view("bookings", {
  row = {id = "text", customer = "text", guests = "integer", status = "pending | confirmed | expired"},
  on = {
    ["booking.requested"] = function(event, rows, meta)
      update(rows, meta.id, {customer = event.customer, guests = event.guests})
    end,
    ["booking.edited"] = function(event, rows, meta) update(rows, meta.id, {guests = event.guests}) end,
    ["booking.confirmed"] = function(_, rows, meta) update(rows, meta.id, {status = "confirmed"}) end,
    ["booking.expired"] = function(_, rows, meta) update(rows, meta.id, {status = "expired"}) end,
  },
  queries = {
    my_bookings = {
      doc = "Lists the caller's bookings.",
      route = "/api/bookings",
      scope = "booking:read",
      ask = function(_, rows, caller) return rows:page({"customer", caller.principal}) end,
    },
  },
})
