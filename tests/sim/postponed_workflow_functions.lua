aggregate("locker", {
  state = {held = "integer"},
  commands = {hold = {}, release = {}},
  events = {held = {}, released = {}},
  decide = function(_, command) return {command[1] == "hold" and "held" or "released"} end,
  evolve = function(state, event) state.held = state.held + (event[1] == "held" and 1 or -1) end,
})

saga("visit", {
  input = {locker = "text"},
  run = function(run, input)
    local release = to("locker", input.locker, {"release"})
    run:call(to("locker", input.locker, {"hold"}), {attempts = 100, compensate = release})
    run:sleep(seconds(1) / 10)
    run:call(to("locker", input.locker, {"hold"}), {attempts = 100, compensate = release})
  end,
})

invariant("held_at_most_twice", {
  aggregate = "locker",
  check = function(state) return state.held >= 0 and state.held <= 2, "a call or a compensation took effect twice" end,
})
