-- One run per machine. It handles one signal at a time, in order, and keeps its state in its input. Unlike an
-- aggregate, it can call services and sleep while it handles a message.
saga("machine", {
  input = {powered = "boolean", switches = "integer"},
  run = function(run, state)
    run:publish(state)
    local signal = run:wait({"on", "off", "retire"})
    if signal == "retire" then return state end

    if state.powered == (signal == "on") then
      run:reject_signal("no_change", "the machine is already " .. signal)
    elseif run:try(http("provider", "POST", {"machines", run.id, signal})) then
      state = {powered = signal == "on", switches = state.switches + 1}
      run:respond(state)
    else
      run:reject_signal("switch_failed", "the machine has not confirmed the switch")
    end
    return run:continue_with(state)
  end,
})
