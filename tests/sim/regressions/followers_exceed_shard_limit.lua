saga("bake", {
  input = {},
  run = function(run) run:sleep(seconds(5)) end,
})

saga("guest", {
  input = {},
  run = function(run) run:call(to_saga("bake", "cake", {})) end,
})
