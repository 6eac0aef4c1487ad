-- A client starts a report, at once or with a delay, and waits for it with `Prefer: wait`. If that takes too long, it
-- reads the result later, or sends `mail_me` and gets it by email.
saga("rendering", {
  input = {topic = "text", delay_seconds = "integer"},
  run = function(run, input)
    run:sleep(seconds(input.delay_seconds))
    return run:call(http("provider", "POST", {"reports"}, {json = {topic = input.topic}})).json
  end,
})

saga("mail", {
  input = {to = "text", text = "text"},
  run = function(run, input) run:call(http("provider", "POST", {"mails"}, {json = input}), {attempts = 50}) end,
})

saga("report", {
  input = {topic = "text", delay_seconds = {"integer", min = 0, max = 86400}},
  users_can_start = true, owner_can_read = true, owner_signals = {"mail_me"},
  run = function(run, input)
    local rendering = to_saga("rendering", run.id, input)
    local first = run:race({rendering}, {signals = {"mail_me"}})
    if first.fault then reject("report_failed", "the report could not be rendered") end
    if first.call then return first.result end

    run:respond({will_mail = true})
    local report = run:call(rendering)
    run:call(to_saga("mail", run.id, {to = run.owner, text = report.url}, {detached = true}))
    return report
  end,
})
