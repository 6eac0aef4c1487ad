-- Two changes to a workflow whose runs are in progress. The first release had only version 1, without the patch.
saga("signup", {
  run = function(run)
    run:wait("applied")
    if run:patched("screening") then run:call(http("provider", "POST", {"screenings", run.id})) end
    run:wait("approved")
    return {version = 1}
  end,
})

-- New runs use this version. Those of version 1 finish on the definition above.
saga("signup", {
  version = 2,
  run = function(run)
    run:call(http("provider", "POST", {"screenings", run.id}))
    run:wait("approved")
    return {version = 2}
  end,
})
