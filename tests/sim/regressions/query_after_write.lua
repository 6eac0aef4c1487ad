aggregate("meter", {
  state = {readings = "integer"},
  commands = {read = {}},
  events = {taken = {}},
  decide = function() return {"taken"} end,
  evolve = function(state) state.readings = state.readings + 1 end,
})

view("meters", {
  row = {meter = "text"},
  on = {["meter.taken"] = function(_, rows, meta) rows:put(meta.id, {meter = meta.id}) end},
  queries = {list_meters = {ask = function(_, rows) return rows:page({}) end}},
})

-- The meter `seen` counts the queries that showed the write before them.
saga("audit", {
  input = {left = "integer"},
  run = function(run, input)
    local id = "m" .. input.left
    run:call(to("meter", id, {"read"}), {attempts = 100})
    for _, row in ipairs(run:call(query("list_meters", {limit = 100}), {attempts = 100}).items) do
      if row.meter == id then run:call(to("meter", "seen", {"read"}), {attempts = 100}) end
    end
    run:sleep(seconds(0.5))
    if input.left > 1 then return run:continue_with{left = input.left - 1} end
  end,
})
