-- A semaphore that serves the highest priority first, and equal priorities in order. With one permit, it is a mutex.
-- Its run ends when nobody holds a permit, and the next signal starts it again.
local claim = {saga = "text", id = "text", priority = "integer"}

local function without(claims, released)
  local others = {}
  for _, other in ipairs(claims) do
    if other.saga ~= released.saga or other.id ~= released.id then table.insert(others, other) end
  end
  return others
end

saga("semaphore", {
  input = {permits = {"integer", min = 1}, holders = {list = claim}, waiting = {list = claim}},
  repeatable = true,
  run = function(run, state)
    local signal, sender = run:wait({"acquire", "release"})
    if signal == "acquire" then
      table.insert(state.waiting, sender)
      table.sort(state.waiting, function(a, b) return a.priority > b.priority end)
    else
      state.holders, state.waiting = without(state.holders, sender), without(state.waiting, sender)
    end

    while #state.holders < state.permits and #state.waiting > 0 do
      local first = table.remove(state.waiting, 1)
      local _, fault = run:try(signal_saga(first.saga, first.id, "granted"), {attempts = 70})
      if not fault or fault.code ~= "saga_over" then table.insert(state.holders, first) end
    end
    run:publish({holders = #state.holders, waiting = #state.waiting})
    if #state.holders > 0 then return run:continue_with(state) end
  end,
})

-- Runs `work` with a permit. A run that fails or is cancelled releases its permit, or its place in the queue.
local function with_permit(run, name, permits, priority, work)
  local saga, id = run.id:match("^(.-)%-(.*)$")
  local function send(signal)
    return to_saga("semaphore", name, {permits = permits},
                   {detached = true, signal = signal, payload = {saga = saga, id = id, priority = priority}})
  end
  run:call(send("acquire"), {compensate = send("release")})
  run:wait("granted")
  work()
  run:call(send("release"))
end

saga("print_job", {
  input = {room = "text", printers = "integer", priority = "integer"},
  run = function(run, input)
    with_permit(run, input.room, input.printers, input.priority, function()
      run:call(http("provider", "POST", {"prints", run.id}))
    end)
  end,
})
