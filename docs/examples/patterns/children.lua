-- Converts all images of an album concurrently, each in its own child, and reports those that fail despite restarts.
saga("conversion", {
  input = {image = "text"},
  run = function(run, input) return run:call(http("provider", "POST", {"conversions", input.image})).json end,
})

saga("progress_notice", {
  run = function(run)
    run:sleep(minutes(10))
    run:call(http("provider", "POST", {"mails"}, {json = {still_converting = run.id}}))
  end,
})

saga("album", {
  input = {cover = "text", images = {list = "text", max = 100}},
  run = function(run, input)
    local function conversion(name, image, options)
      return to_saga("conversion", run.id .. "." .. name, {image = image}, options)
    end
    run:call(to_saga("progress_notice", run.id, {}, {wait = false, on_parent_end = "cancel"}))

    -- An album needs its cover, so an operator must look at a failure.
    local cover = run:call(conversion("cover", input.cover, {restarts = 1, on_failure = "escalate"}))

    local calls = {}
    for position, image in ipairs(input.images) do calls[position] = conversion(position, image, {restarts = 2}) end
    local results, faults = run:try_all(calls)

    local album = {cover = cover.url, urls = {}, failed = {}}
    for position, image in ipairs(input.images) do
      if faults[position] then table.insert(album.failed, image) end
      if results[position] then table.insert(album.urls, results[position].url) end
    end
    return album
  end,
})
