-- The read model names only `credited`, and the log has only `added` and `shaken`.
aggregate("jar", {
  state = {cents = "integer"},
  commands = {add = {}, shake = {}},
  events = {added = {}, shaken = {}, credited = {cents = "integer", since = 2}},
  upcast = {added = {to = "credited", convert = function() return {cents = 100} end}},
  decide = function(_, command) return {command[1] == "add" and "added" or "shaken"} end,
  evolve = function(state, event)
    if event[1] == "credited" then state.cents = state.cents + event.cents end
  end,
})

view("savings", {
  row = {cents = "integer"},
  on = {
    ["jar.credited"] = function(event, rows, meta)
      rows:put(meta.id, {cents = (rows:get(meta.id) or {cents = 0}).cents + event.cents})
    end,
  },
  queries = {list_savings = {ask = function(_, rows) return rows:page({}) end}},
})
