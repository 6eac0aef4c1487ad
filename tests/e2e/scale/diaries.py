"""The Lua definitions of readers_test.py."""
DOMAIN = """
aggregate("diary", {
  state = {text = "text"}, commands = {write = {text = "text"}, close = {}},
  events = {wrote = {text = "text"}, closed = {deletes = true}},
  decide = function(state, command) return command[1] == "close" and {"closed"} or {"wrote", text = command.text} end,
  evolve = function(state, event) if event[1] == "wrote" then state.text = event.text end end})
view("diaries", {
  row = {id = "text", text = "text"}, handles_deletion = true,
  on = {["diary.wrote"] = function(event, rows, meta) rows:put({meta.id}, {id = meta.id, text = event.text}) end,
        ["diary.closed"] = function(event, rows, meta) rows:remove({meta.id}) end},
  queries = {list_diaries = {route = "/api/diaries", ask = function(query, rows) return rows:page({}) end}}})

saga("part", {input = {}, run = function(run) run:call(to("diary", "of-" .. run.id, {"write", text = "done"})) end})
saga("job", {input = {}, run = function(run) run:call(to_saga("part", run.id, {})) end})
saga("waiter", {input = {}, run = function(run)
  run:call(to_saga("part", run.id, {}))
  run:wait("go")
end})
"""
